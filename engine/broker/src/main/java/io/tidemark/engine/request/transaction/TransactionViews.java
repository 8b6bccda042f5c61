// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.transaction;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_TRANSACTIONAL_ID_NOT_FOUND;

import com.google.protobuf.CodedOutputStream;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.coordinator.TransactionHost;
import io.tidemark.engine.transaction.Participants;
import io.tidemark.engine.transaction.Results;
import io.tidemark.engine.transaction.Transactions;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.DescribeTransactionResponse;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ListTransactionsRequest;
import io.tidemark.v1.ListTransactionsResponse;
import io.tidemark.v1.TopicPartitions;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionRecord;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Turns the coordinators' state into listings and descriptions, without what the caller may not see. */
record TransactionViews(Supplier<ClusterImage> image, Authorizer authorizer, Clock clock) {
    /** Half of gRPC's default limit on a response. */
    static final int LISTING_MAX_BYTES = 2 << 20;

    private static final ListTransactionsResponse TOO_LARGE = ListTransactionsResponse.newBuilder()
            .setError(ErrorCode.ERROR_CODE_INVALID_REQUEST)
            .setErrorMessage("the listing is larger than 2 MiB; set page_size, or filter by state")
            .build();

    ListTransactionsResponse listing(
            RequestContext context, ListTransactionsRequest request, TransactionHost.Read read) {
        int pageSize = request.getPageSize() > 0 ? request.getPageSize() : Integer.MAX_VALUE;
        ListTransactionsResponse.Builder response = ListTransactionsResponse.newBuilder()
                .setError(read.result().getError())
                .setErrorMessage(read.result().getErrorMessage());
        long sizeBytes = 0;
        for (TransactionInfo each : matching(context, request, read)) {
            sizeBytes += CodedOutputStream.computeMessageSize(ListTransactionsResponse.TRANSACTIONS_FIELD_NUMBER, each);
            if (sizeBytes > LISTING_MAX_BYTES || response.getTransactionsCount() == pageSize) {
                return request.getPageSize() > 0 ? response.setHasMore(true).build() : TOO_LARGE;
            }
            response.addTransactions(each);
        }
        return response.build();
    }

    /** In order of their ids. The state is immutable, so nothing is copied or checked before the iteration. */
    Iterable<TransactionInfo> matching(
            RequestContext context, ListTransactionsRequest request, TransactionHost.Read read) {
        if (read.states().isEmpty()) {
            return List.of();
        }
        Set<Long> producerIds = new HashSet<>(request.getProducerIdsList());
        Set<Integer> states = new HashSet<>(request.getStatesValueList());
        long nowMs = clock.wallMs();
        Predicate<Map.Entry<String, TransactionRecord>> isWanted = entry -> {
            TransactionRecord record = entry.getValue();
            return (states.isEmpty() || states.contains(record.getStateValue()))
                    && (producerIds.isEmpty()
                            || producerIds.contains(record.getProducer().getProducerId()))
                    && (!request.hasMinDurationMs() || nowMs - record.getStartTimeMs() > request.getMinDurationMs())
                    && authorizer.allows(context, Permission.TRANSACTIONAL_ID_DESCRIBE, entry.getKey());
        };
        return () -> inOrder(read.states(), request.getAfterTransactionalId())
                .filter(isWanted)
                .map(entry ->
                        Transactions.describe(entry.getKey(), entry.getValue()).build())
                .iterator();
    }

    private static Stream<Map.Entry<String, TransactionRecord>> inOrder(List<Transactions> states, String after) {
        record Cursor(Map.Entry<String, TransactionRecord> at, Iterator<Map.Entry<String, TransactionRecord>> rest) {}
        PriorityQueue<Cursor> cursors =
                new PriorityQueue<>(Comparator.comparing(cursor -> cursor.at().getKey()));
        Consumer<Iterator<Map.Entry<String, TransactionRecord>>> advance = rest -> {
            if (rest.hasNext()) {
                cursors.add(new Cursor(rest.next(), rest));
            }
        };
        states.forEach(each ->
                advance.accept(each.byId().tailMap(after, false).entrySet().iterator()));
        return Stream.iterate(cursors.poll(), Objects::nonNull, last -> {
                    advance.accept(last.rest());
                    return cursors.poll();
                })
                .map(Cursor::at);
    }

    DescribeTransactionResponse.Builder description(RequestContext context, String id, TransactionHost.Read read) {
        DescribeTransactionResponse.Builder response = DescribeTransactionResponse.newBuilder();
        if (!Results.isOk(read.result())) {
            return response.setError(read.result().getError())
                    .setErrorMessage(read.result().getErrorMessage());
        }
        TransactionRecord record = read.states().get(0).byId().get(id);
        if (record == null) {
            return response.setError(ERROR_CODE_TRANSACTIONAL_ID_NOT_FOUND)
                    .setErrorMessage("no transactional id \"" + id + "\"");
        }
        TransactionInfo.Builder info = Transactions.describe(id, record);
        SortedMap<String, TopicPartitions.Builder> byName = new TreeMap<>();
        for (TransactionParticipant participant : record.getParticipantsList()) {
            PartitionKey key = Participants.partition(participant);
            TopicImage topic = key == null ? null : image.get().topics().get(key.topicId());
            if (key == null && authorizer.allows(context, Permission.GROUP_DESCRIBE, participant.getGroupId())) {
                info.addGroups(participant.getGroupId());
            } else if (topic != null && authorizer.allows(context, Permission.TOPIC_DESCRIBE, topic.name())) {
                byName.computeIfAbsent(topic.name(), name -> TopicPartitions.newBuilder()
                                .setTopic(name)
                                .setTopicId(participant.getTopicId()))
                        .addPartitions(participant.getPartition());
            }
        }
        for (TopicPartitions.Builder topic : byName.values()) {
            List<Integer> sorted = topic.getPartitionsList().stream().sorted().toList();
            info.addPartitions(topic.clearPartitions().addAllPartitions(sorted));
        }
        return response.setTransaction(info);
    }
}
