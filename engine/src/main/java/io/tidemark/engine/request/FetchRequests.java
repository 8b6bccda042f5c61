// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.request;

import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.v1.FetchRequest;
import io.tidemark.v1.FetchResponse;

/** Consumer fetches. A fetch that waits for records, memory or its quota holds no thread and no records. Thread-safe. */
public final class FetchRequests {
    private static final int MAX_WAIT_LIMIT_MS = 60_000;
    private static final Fetch REFUSED = () -> {};

    private final DataPath path;

    /** Holds no state of its own. */
    public FetchRequests(DataPath path) {
        this.path = path;
    }

    /** A fetch that holds memory. */
    public interface Fetch {
        /**
         * Returns the fetch's memory, and cancels it if it has not responded yet. The listener must call this once the
         * response has left the process, or the caller is gone. Further calls do nothing.
         */
        void close();
    }

    /** Starts a fetch; {@code out} may be called before this returns. */
    public Fetch fetch(RequestContext context, FetchRequest request, Responder<FetchResponse> out) {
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
        MemoryPool.Lease state = path.lease(path.memory().open(), context);
        Refusal refusal = path.admit(state, request.getPartitionsCount(), request.getSerializedSize());
        if (refusal != null) {
            out.fail(refusal);
            return REFUSED;
        }
        FetchCall call = new FetchCall(context, request, path, out);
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
