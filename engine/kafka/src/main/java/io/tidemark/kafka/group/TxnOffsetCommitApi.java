// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.group;

import com.google.protobuf.ByteString;
import io.tidemark.engine.broker.BrokerContext;
import io.tidemark.engine.group.CommittedOffset;
import io.tidemark.engine.request.Authorizer;
import io.tidemark.engine.request.PartitionRef;
import io.tidemark.engine.request.Permission;
import io.tidemark.engine.request.Refusal;
import io.tidemark.engine.request.TopicAccess;
import io.tidemark.engine.request.group.KafkaGroupRequests;
import io.tidemark.engine.request.group.TransactionalCommits;
import io.tidemark.engine.runtime.Clock;
import io.tidemark.kafka.api.Entries;
import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.kafka.api.KafkaErrors;
import io.tidemark.kafka.api.TransactionCalls;
import io.tidemark.metadata.image.PartitionKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponsePartition;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData.TxnOffsetCommitResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/** TxnOffsetCommit. Thread-safe. */
final class TxnOffsetCommitApi {
    private static final int LOADING_VERSION = 2;
    private static final int ABORTABLE_VERSION = 4;
    private static final int ADDS_GROUP_VERSION = 5;

    private final TransactionalCommits commits;
    private final Authorizer authorizer;
    private final TopicAccess topics;
    private final Clock clock;

    TxnOffsetCommitApi(BrokerContext broker) {
        this.commits = broker.groups().transactional();
        this.authorizer = broker.dataPath().authorizer();
        this.topics = new TopicAccess(broker.dataPath().image(), authorizer);
        this.clock = broker.clock();
    }

    CompletableFuture<TxnOffsetCommitResponseData> commit(KafkaCall call, TxnOffsetCommitRequestData request) {
        TransactionalCommits.Sender sender = new TransactionalCommits.Sender(
                TransactionCalls.requireWrite(call, authorizer, request.transactionalId()),
                TransactionCalls.producer(request.producerId(), request.producerEpoch()),
                call.version() < ADDS_GROUP_VERSION);
        if (authorizer.check(call.context(), Permission.GROUP_READ, request.groupId()) != null) {
            throw Errors.GROUP_AUTHORIZATION_FAILED.exception();
        }
        List<TxnOffsetCommitResponsePartition> submitted = new ArrayList<>();
        SortedMap<PartitionKey, CommittedOffset> offsets = new TreeMap<>();
        TxnOffsetCommitResponseData response = resolve(call, request, submitted, offsets);
        if (submitted.isEmpty()) {
            return CompletableFuture.completedFuture(response);
        }
        var member = MemberFields.identity(
                request.memberId(), request.groupInstanceId(), request.generationIdOrMemberEpoch());
        return TransactionCalls.onceLoaded(
                        call,
                        () -> commits.commit(call.context(), sender, request.groupId(), member, offsets),
                        outcome -> Outcome.of(outcome.reply()).error() == Errors.COORDINATOR_LOAD_IN_PROGRESS)
                .thenApply(outcome -> {
                    Errors error = error(outcome, call.version());
                    if (error != Errors.NONE) {
                        short code = forClient(call, error).code();
                        submitted.forEach(result -> result.setErrorCode(code));
                    }
                    return response;
                });
    }

    /** Returns the response for a success, and collects the partitions that depend on the coordinators. */
    private TxnOffsetCommitResponseData resolve(
            KafkaCall call,
            TxnOffsetCommitRequestData request,
            List<TxnOffsetCommitResponsePartition> submitted,
            SortedMap<PartitionKey, CommittedOffset> offsets) {
        TxnOffsetCommitResponseData response = new TxnOffsetCommitResponseData();
        long wallMs = clock.wallMs();
        for (var topic : request.topics()) {
            TxnOffsetCommitResponseTopic results = new TxnOffsetCommitResponseTopic().setName(topic.name());
            response.topics().add(results);
            for (var partition : topic.partitions()) {
                TxnOffsetCommitResponsePartition result =
                        new TxnOffsetCommitResponsePartition().setPartitionIndex(partition.partitionIndex());
                results.partitions().add(result);
                TopicAccess.Resolved target = topics.resolve(
                        call.context(),
                        Permission.TOPIC_READ,
                        new PartitionRef(
                                Entries.boundedName(topic.name()), ByteString.EMPTY, partition.partitionIndex()));
                String metadata = Objects.requireNonNullElse(partition.committedMetadata(), "");
                if (target.key() == null) {
                    result.setErrorCode(KafkaErrors.of(target.error()).code());
                } else if (metadata.length() > KafkaGroupRequests.METADATA_MAX_CHARS) {
                    submitted.add(result.setErrorCode(Errors.OFFSET_METADATA_TOO_LARGE.code()));
                } else {
                    int leaderEpoch = Math.max(-1, partition.committedLeaderEpoch());
                    offsets.put(
                            target.key(),
                            new CommittedOffset(partition.committedOffset(), leaderEpoch, metadata, wallMs));
                    submitted.add(result);
                }
            }
        }
        return response;
    }

    /**
     * After a switch, this cluster knows no running producer. Kafka Streams replaces one that any other request reports as unknown,
     * but here it would shut down. It does survive the error of a rebalance.
     */
    private static Errors forClient(KafkaCall call, Errors error) {
        return error == Errors.INVALID_PRODUCER_ID_MAPPING
                        && call.context().clientId().contains("-StreamThread-")
                ? Errors.UNKNOWN_MEMBER_ID
                : error;
    }

    private static Errors error(TransactionalCommits.Outcome outcome, short version) {
        Refusal refusal = outcome.refusal();
        if (refusal != null) {
            return TransactionCalls.refusedGrant(refusal.error(), version >= ABORTABLE_VERSION);
        }
        Errors error = Outcome.of(outcome.reply()).error();
        return switch (error) {
            case GROUP_MAX_SIZE_REACHED, INVALID_REQUEST -> Errors.INVALID_COMMIT_OFFSET_SIZE;
            case COORDINATOR_LOAD_IN_PROGRESS -> version < LOADING_VERSION ? Errors.COORDINATOR_NOT_AVAILABLE : error;
            // Clients abort, and go back to their group's offsets. They take most other errors as fatal.
            case POLICY_VIOLATION -> Errors.ILLEGAL_GENERATION;
            default -> error;
        };
    }
}
