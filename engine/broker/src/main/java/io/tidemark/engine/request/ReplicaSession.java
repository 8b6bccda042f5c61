// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.log.PinnedBatches;
import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.replication.ReplicaLife;
import io.tidemark.engine.runtime.PartitionShard;
import io.tidemark.metadata.image.BrokerImage;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.ErrorCode;
import io.tidemark.v1.ReplicaFetchPartition;
import io.tidemark.v1.ReplicaFetchRequest;
import io.tidemark.v1.ReplicaFetchResponse;
import io.tidemark.v1.ReplicaFetchedPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * One follower's stream of fetches, at the leader. Every message proves its sender by the broker epoch and secret of its
 * registration (guards G16, G18). Responses from one iteration of a shard share messages. Thread-safe.
 */
public final class ReplicaSession {
    private static final int MESSAGE_BYTES = 1 << 20;

    private final RequestContext context;
    private final DataPath path;
    private final ReplicaRequests.Sink sink;
    private final FollowerFetch.Budget budget;
    private final Runnable flush = this::flush;
    private final Map<PartitionKey, FollowerFetch> open = new LinkedHashMap<>();
    private final ArrayDeque<Answer> answers = new ArrayDeque<>();
    private boolean closed;

    /** @param pinned the batches, unless they are in {@code partition} */
    record Answer(
            ReplicaFetchedPartition partition, @Nullable PinnedBatches pinned, MemoryPool.@Nullable Lease lease) {
        Answer(ReplicaFetchedPartition refusal) {
            this(refusal, null, null);
        }

        void release() {
            if (pinned != null) {
                pinned.close();
            }
            if (lease != null) {
                lease.release();
            }
        }
    }

    ReplicaSession(RequestContext context, DataPath path, ReplicaRequests.Sink sink) {
        this.context = context;
        this.path = path;
        this.sink = sink;
        this.budget =
                new FollowerFetch.Budget(path.memory().replicaSend(), context.peer(), context.peer() + " backlog");
    }

    /** Handles one message. A fetch replaces the open fetch of the same partition. */
    public synchronized void fetch(ReplicaFetchRequest request) {
        if (closed) {
            return;
        }
        Refusal denied = path.authorizer().check(context, Permission.CLUSTER_ACTION, Authorizer.CLUSTER);
        if (denied != null) {
            close();
            sink.denied(denied);
            return;
        }
        ErrorCode refusal = refusalOf(request);
        if (refusal == ErrorCode.ERROR_CODE_NOT_AUTHORIZED) {
            close();
            sink.forged("wrong replica secret for broker " + request.getReplicaId() + "'s registration");
            return;
        }
        ReplicaLife replica = new ReplicaLife(request.getReplicaId(), request.getBrokerEpoch());
        for (ReplicaFetchPartition wanted : request.getPartitionsList()) {
            PartitionKey key = ReplicaWire.keyOf(wanted);
            if (key == null) {
                answers.add(new Answer(FollowerFetch.refused(wanted, ErrorCode.ERROR_CODE_INVALID_REQUEST)));
            } else if (refusal != null) {
                answers.add(new Answer(FollowerFetch.refused(wanted, refusal)));
            } else {
                FollowerFetch fetch =
                        new FollowerFetch(key, wanted, replica, path.directory().shardFor(key), this, budget);
                FollowerFetch replaced = open.put(key, fetch);
                if (replaced != null) {
                    replaced.cancel();
                }
                fetch.start(request.getMaxWaitMs());
            }
        }
        flush();
    }

    /** Why the whole message is refused; null if it comes from the registered incarnation of its broker. */
    private @Nullable ErrorCode refusalOf(ReplicaFetchRequest request) {
        BrokerImage sender = path.image().get().brokers().get(request.getReplicaId());
        if (sender == null || request.getBrokerEpoch() > sender.brokerEpoch()) {
            // Its registration is newer than this node's image; it will retry.
            return ErrorCode.ERROR_CODE_UNKNOWN_LEADER_EPOCH;
        }
        if (request.getBrokerEpoch() < sender.brokerEpoch()) {
            return ErrorCode.ERROR_CODE_STALE_BROKER_EPOCH;
        }
        return isProven(sender, request) ? null : ErrorCode.ERROR_CODE_NOT_AUTHORIZED;
    }

    /** Whether the sender knows the secret that only the registered process can know (guard G16). */
    private static boolean isProven(BrokerImage sender, ReplicaFetchRequest request) {
        return sender.replicaSecret().equals(WireIds.fromWire(request.getReplicaSecret()));
    }

    boolean lends() {
        return sink.borrows();
    }

    /** Takes over a response and its memory on the shard's thread, and sends it at the end of the shard's iteration. */
    synchronized void answer(FollowerFetch fetch, PartitionShard shard, Answer answer) {
        if (open.remove(fetch.key(), fetch)) {
            answers.add(answer);
            shard.atRoundEnd(flush);
        } else {
            answer.release();
        }
    }

    private synchronized void flush() {
        while (!answers.isEmpty()) {
            ReplicaFetchResponse.Builder message = ReplicaFetchResponse.newBuilder();
            List<MemoryPool.Lease> leases = new ArrayList<>();
            Map<Integer, PinnedBatches> lent = new HashMap<>();
            int sizeBytes = 0;
            while (sizeBytes < MESSAGE_BYTES && !answers.isEmpty()) {
                Answer answer = answers.remove();
                if (answer.pinned != null) {
                    lent.put(message.getPartitionsCount(), answer.pinned);
                    sizeBytes += answer.pinned.sizeBytes();
                }
                message.addPartitions(answer.partition);
                sizeBytes += answer.partition.getSerializedSize();
                if (answer.lease != null) {
                    leases.add(answer.lease);
                }
            }
            LentResponse<ReplicaFetchResponse> response = new LentResponse<>(message.build(), lent, path.decoding());
            response.onEnd(() -> leases.forEach(MemoryPool.Lease::release));
            sink.send(response);
        }
    }

    /** Cancels every open fetch; the sink is not called again. */
    public synchronized void close() {
        closed = true;
        open.values().forEach(FollowerFetch::cancel);
        open.clear();
        answers.forEach(Answer::release);
        answers.clear();
    }
}
