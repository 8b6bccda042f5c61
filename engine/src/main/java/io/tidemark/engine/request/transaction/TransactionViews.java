// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request.transaction;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_TRANSACTIONAL_ID_NOT_FOUND;

import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.RequestContext;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.engine.runtime.TransactionHost;
import io.tidemark.engine.transaction.Participants;
import io.tidemark.engine.transaction.Results;
import io.tidemark.engine.transaction.Transactions;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.metadata.image.TopicImage;
import io.tidemark.v1.DescribeTransactionResponse;
import io.tidemark.v1.ListTransactionsRequest;
import io.tidemark.v1.ListTransactionsResponse;
import io.tidemark.v1.TopicPartitions;
import io.tidemark.v1.TransactionInfo;
import io.tidemark.v1.TransactionParticipant;
import io.tidemark.v1.TransactionRecord;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Turns the coordinators' state into listings and descriptions, without what the caller may not see. */
record TransactionViews(Supplier<ClusterImage> image, Authorizer authorizer, Clock clock) {
    ListTransactionsResponse listing(
            RequestContext context, ListTransactionsRequest request, TransactionHost.Read read) {
        Set<Long> producerIds = new HashSet<>(request.getProducerIdsList());
        Set<Integer> states = new HashSet<>(request.getStatesValueList());
        long nowMs = clock.wallMs();
        SortedMap<String, TransactionInfo> found = new TreeMap<>();
        for (Transactions each : read.states()) {
            each.byId().forEach((id, record) -> {
                if ((states.isEmpty() || states.contains(record.getStateValue()))
                        && (producerIds.isEmpty()
                                || producerIds.contains(record.getProducer().getProducerId()))
                        && (!request.hasMinDurationMs() || nowMs - record.getStartTimeMs() > request.getMinDurationMs())
                        && authorizer.allows(context, Permission.TRANSACTIONAL_ID_DESCRIBE, id)) {
                    found.put(id, Transactions.describe(id, record).build());
                }
            });
        }
        return ListTransactionsResponse.newBuilder()
                .setError(read.result().getError())
                .setErrorMessage(read.result().getErrorMessage())
                .addAllTransactions(found.values())
                .build();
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
