// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.queue;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_RECORD_STATE;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_UNSPECIFIED;
import static io.tidemark.v1.ShareAcknowledgeType.SHARE_ACKNOWLEDGE_TYPE_ACCEPT;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.stub.BlockingClientCall;
import io.tidemark.chaos.queue.Delivery.Job;
import io.tidemark.chaos.queue.Delivery.Outcome;
import io.tidemark.chaos.workload.NodeChannels;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ShareAcknowledgeType;
import io.tidemark.v1.ShareFetchRequest;
import io.tidemark.v1.ShareFetchResponse;
import io.tidemark.v1.ShareFetchedPartition;
import io.tidemark.v1.SharePartitionRequest;
import io.tidemark.v1.ShareServiceGrpc;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Fetches every partition from one node over a bare stream, also while that node is deposed. Unlike a client library, it knows the
 * leader epoch and the request behind each record. A leader does not check assignments, so it sends no heartbeats.
 */
final class WireMember extends Member {
    private static final long RESPONSE_LIMIT_S = 20;

    private final String address;
    private final ClientConfig config;
    private final ByteString topicId;
    private String memberId = "";
    private int sessionEpoch;

    WireMember(String name, long seed, String address, ClientConfig config, ByteString topicId) {
        super(name, seed);
        this.address = address;
        this.config = config;
        this.topicId = topicId;
    }

    @Override
    void live() throws InterruptedException {
        ManagedChannel channel = NodeChannels.open(address, config);
        memberId = UUID.randomUUID().toString();
        sessionEpoch = 0;
        try {
            var stream = ShareServiceGrpc.newBlockingV2Stub(channel).shareFetch();
            for (boolean isOpen = true; isOpen && isAlive(); ) {
                isOpen = fetch(stream);
            }
        } finally {
            channel.shutdownNow();
        }
    }

    /** Fetches once and acknowledges the records. Returns whether the session continues. */
    private boolean fetch(BlockingClientCall<ShareFetchRequest, ShareFetchResponse> stream)
            throws InterruptedException {
        ShareFetchRequest.Builder request = ShareFetchRequest.newBuilder()
                .setMaxWaitMs(500)
                .setMaxRecords(1 + random.nextInt(30))
                .setExactMaxRecords(random.nextBoolean())
                .setDecodeRecords(true);
        for (int number = 0; number < QueueWorkload.PARTITIONS; number++) {
            request.addPartitionsBuilder().setTopicId(topicId).setPartition(number);
        }
        long askedNanos = System.nanoTime();
        ShareFetchResponse fetched = exchange(stream, request);
        long receivedNanos = System.nanoTime();
        if (fetched == null) {
            return false;
        }
        work();
        Map<Job, ShareAcknowledgeType> verdicts = new LinkedHashMap<>();
        ShareFetchRequest.Builder acknowledgement = decide(fetched, verdicts);
        long sentNanos = System.nanoTime();
        boolean crashes = misbehaves(0.01);
        ShareFetchResponse answer = crashes ? null : exchange(stream, acknowledgement);
        long endNanos = System.nanoTime();
        // Without an answer, the leader may have seen the session end at any time.
        long heldUntilNanos = answer == null
                ? receivedNanos
                : Math.min(sentNanos, askedNanos + TimeUnit.MILLISECONDS.toNanos(QueueWorkload.LOCK_MS - 1));
        verdicts.forEach((job, verdict) -> deliveries.add(new Delivery(
                name,
                job,
                partitionOf(fetched, job).getLeaderEpoch(),
                askedNanos,
                receivedNanos,
                heldUntilNanos,
                crashes || verdict != SHARE_ACKNOWLEDGE_TYPE_ACCEPT ? Outcome.NOT_ACCEPTED : outcomeOf(answer, job),
                endNanos)));
        return answer != null;
    }

    private ShareFetchRequest.Builder decide(ShareFetchResponse fetched, Map<Job, ShareAcknowledgeType> verdicts) {
        ShareFetchRequest.Builder request = ShareFetchRequest.newBuilder().setOnlyAcknowledge(true);
        for (ShareFetchedPartition result : fetched.getPartitionsList()) {
            SharePartitionRequest.Builder partition =
                    request.addPartitionsBuilder().setTopicId(topicId).setPartition(result.getPartition());
            result.getRecordsList().forEach(record -> {
                ShareAcknowledgeType verdict = verdict();
                verdicts.put(new Job(result.getPartition(), record.getOffset()), verdict);
                partition
                        .addAcknowledgementsBuilder()
                        .setFirstOffset(record.getOffset())
                        .setEndOffset(record.getOffset() + 1)
                        .setType(verdict);
            });
        }
        return request;
    }

    private static Outcome outcomeOf(@Nullable ShareFetchResponse answer, Job job) {
        ErrorCode error = answer == null ? null : partitionOf(answer, job).getAcknowledgeError();
        if (error == ERROR_CODE_UNSPECIFIED) {
            return Outcome.ACCEPTED;
        }
        return error == ERROR_CODE_INVALID_RECORD_STATE ? Outcome.NOT_ACCEPTED : Outcome.MAYBE_ACCEPTED;
    }

    private static ShareFetchedPartition partitionOf(ShareFetchResponse response, Job job) {
        return response.getPartitionsList().stream()
                .filter(each -> each.getPartition() == job.partition())
                .findFirst()
                .orElseThrow();
    }

    /** Null if the session has ended. */
    private @Nullable ShareFetchResponse exchange(
            BlockingClientCall<ShareFetchRequest, ShareFetchResponse> stream, ShareFetchRequest.Builder request)
            throws InterruptedException {
        request.setGroupId(QueueWorkload.GROUP).setMemberId(memberId).setSessionEpoch(sessionEpoch++);
        try {
            ShareFetchResponse response = stream.write(request.build(), RESPONSE_LIMIT_S, TimeUnit.SECONDS)
                    ? stream.read(RESPONSE_LIMIT_S, TimeUnit.SECONDS)
                    : null;
            return response != null && response.getError() == ERROR_CODE_UNSPECIFIED ? response : null;
        } catch (StatusException | TimeoutException broken) {
            return null;
        }
    }
}
