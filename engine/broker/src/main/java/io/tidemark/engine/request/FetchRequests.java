// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.v1.FetchPartition;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;
import io.tidemark.v1.Isolation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Consumer fetches. A fetch that waits for records, memory or its quota holds no thread and no records. Thread-safe. */
public final class FetchRequests {
    private static final int MAX_WAIT_LIMIT_MS = 60_000;
    private static final Fetch REFUSED = () -> {};

    private final DataPath path;
    private final OlderCopiers older;

    /** Null for the broker's own reads. */
    private final @Nullable TrafficCounting traffic;

    /** For the fetches of one listener. */
    public FetchRequests(DataPath path) {
        this(path, new TrafficCounting(path));
    }

    private FetchRequests(DataPath path, @Nullable TrafficCounting traffic) {
        this.path = path;
        this.older = new OlderCopiers(path.image());
        this.traffic = traffic;
    }

    /** For reads whose records do not go to a client as they are, and therefore do not count as a topic's traffic. */
    public static FetchRequests ofBroker(DataPath path) {
        return new FetchRequests(path, null);
    }

    /** A fetch that holds memory. */
    public interface Fetch {
        /**
         * Returns the fetch's memory, and cancels it if it has not responded yet. The listener must call this once the
         * response has left the process, or the caller is gone. Further calls do nothing.
         */
        void close();
    }

    /**
     * Waits, without reading, until a fetch of the partition may have a different result: a record is committed at the fetch
     * offset, the log start moves, or the fetch would fail. It can also end without a change. The caller accounts for its memory.
     *
     * @param rack as in a fetch
     * @param ended runs at most once, on any thread and possibly before this returns; it must not block or throw
     * @return null if the partition cannot be watched now
     */
    public @Nullable Fetch watch(
            RequestContext context, FetchPartition wanted, String rack, Isolation isolation, Runnable ended) {
        FetchRequest options = FetchRequest.newBuilder().setIsolation(isolation).build();
        PartitionRead read =
                new PartitionRead(context, wanted, path.topics(), options, mode(rack, false, false), older);
        if (read.isFinal()) {
            return null;
        }
        PartitionWatch watch = new PartitionWatch(path.directory().shardFor(read.key()), read.key(), ended);
        return watch.start(read) ? watch : null;
    }

    private static @Nullable String isolationFault(FetchRequest request) {
        if (request.getIsolation() == Isolation.UNRECOGNIZED) {
            return "isolation must be READ_COMMITTED or READ_UNCOMMITTED";
        }
        if (request.getTransfer() && request.getIsolation() == Isolation.ISOLATION_READ_UNCOMMITTED) {
            return "transfer cannot be combined with READ_UNCOMMITTED";
        }
        return request.getRawBatches() && request.getDecodeRecords()
                ? "raw_batches cannot be combined with decode_records"
                : null;
    }

    /** Starts a fetch; {@code out} may be called before this returns. */
    public Fetch fetch(RequestContext context, FetchRequest request, Responder<FetchResponse> out) {
        return copy(context, request, false, out);
    }

    /**
     * As {@link #fetch}, for a caller that repeats its fetch anyway. A partition whose records must first be loaded from tiered storage
     * returns none, instead of delaying the response.
     */
    public Fetch poll(RequestContext context, FetchRequest request, Responder<FetchResponse> out) {
        return copy(context, request, true, out);
    }

    private Fetch copy(RequestContext context, FetchRequest request, boolean polls, Responder<FetchResponse> out) {
        return start(context, request, mode(request.getRack(), false, polls), new Responder<>() {
            @Override
            public void respond(LentResponse<FetchResponse> response) {
                out.respond(response.message());
            }

            @Override
            public void fail(String reason, Refusal refusal) {
                out.fail(reason, refusal);
            }
        });
    }

    /**
     * As {@link #fetch}, but large batches are not copied. {@link Fetch#close} releases the request layer's hold on them. With
     * {@code raw_batches}, every lent batch has records.
     */
    public Fetch borrow(RequestContext context, FetchRequest request, Responder<LentResponse<FetchResponse>> out) {
        return start(context, request, mode(request.getRack(), true, false), out);
    }

    /**
     * As {@link #borrow}, for a tool that compares replicas. The replica on this broker responds with its committed records, whether
     * or not it is the leader, and whatever the request's rack.
     *
     * @param brokerId this broker's id
     */
    public Fetch inspect(
            RequestContext context, FetchRequest request, int brokerId, Responder<LentResponse<FetchResponse>> out) {
        return start(context, request, new FetchMode(true, false, List.of(brokerId), true), out);
    }

    private FetchMode mode(String rack, boolean lends, boolean polls) {
        return new FetchMode(lends, polls, path.topics().brokersIn(rack), false);
    }

    private Fetch start(
            RequestContext context, FetchRequest request, FetchMode mode, Responder<LentResponse<FetchResponse>> out) {
        if (request.getMaxWaitMs() < 0 || request.getMaxWaitMs() > MAX_WAIT_LIMIT_MS) {
            out.fail("INVALID_MAX_WAIT", Refusal.invalid("max_wait_ms must be 0 to " + MAX_WAIT_LIMIT_MS));
            return REFUSED;
        }
        if (request.getMinBytes() < 0 || request.getMaxBytes() < 0) {
            out.fail("INVALID_BYTES", Refusal.invalid("min_bytes and max_bytes must not be negative"));
            return REFUSED;
        }
        if (request.getTransfer()
                && (request.getDecodeRecords() || !request.getRack().isEmpty())) {
            out.fail("INVALID_TRANSFER", Refusal.invalid("transfer cannot be combined with decode_records or rack"));
            return REFUSED;
        }
        String fault = isolationFault(request);
        if (fault != null) {
            out.fail("INVALID_ISOLATION", Refusal.invalid(fault));
            return REFUSED;
        }
        MemoryPool.Lease state = path.lease(path.memory().open(), context);
        Refusal refusal = path.admit(state, request.getPartitionsCount(), request.getSerializedSize());
        if (refusal != null) {
            out.fail(refusal);
            return REFUSED;
        }
        FetchCall call = new FetchCall(context, request, path, mode, older, traffic == null ? out : traffic.fetch(out));
        ByteRateQuota quota = path.quotas().fetch();
        int delayMs = Math.min(quota.throttleMs(context), ByteRateQuota.DELAY_MAX_MS);
        if (delayMs == 0) {
            call.start(0);
        } else {
            quota.runAt(context, quota.nowMs() + delayMs, state.bytes(), () -> call.start(delayMs));
        }
        return () -> {
            call.close();
            state.release();
        };
    }
}
