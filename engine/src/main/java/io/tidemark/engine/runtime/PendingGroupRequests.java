// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.group.GroupSizes;
import io.tidemark.engine.group.KafkaGroupRequest;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Limits the number and size of a broker's unanswered group requests. Thread-safe. */
final class PendingGroupRequests {
    private static final int REQUESTS_MAX = 20_000;
    private static final int SMALL_REQUEST_BYTES = 512;

    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private final long limitBytes;

    PendingGroupRequests(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Returns null if the request is over a limit. Small requests ignore the size limit, so that heartbeats pass. */
    @Nullable
    Charge admit(GroupRequest request) {
        long sizeBytes = GroupSizes.of(request);
        Charge charge = new Charge(sizeBytes, request instanceof KafkaGroupRequest.Sync);
        boolean isOverBudget = bytes.getAndAdd(sizeBytes) > limitBytes && sizeBytes > SMALL_REQUEST_BYTES;
        if (requests.incrementAndGet() > REQUESTS_MAX || isOverBudget) {
            charge.onAnswered();
            return null;
        }
        return charge;
    }

    /** What one request holds. Used by one thread at a time. */
    final class Charge {
        private final boolean isSync;
        private long heldBytes;

        private Charge(long heldBytes, boolean isSync) {
            this.heldBytes = heldBytes;
            this.isSync = isSync;
        }

        /**
         * The coordinator has seen the request. A follower's SyncGroup now waits for the leader's, without its
         * assignments.
         */
        void onHandled() {
            if (isSync) {
                releaseBytes();
            }
        }

        void onAnswered() {
            releaseBytes();
            requests.decrementAndGet();
        }

        private void releaseBytes() {
            bytes.addAndGet(-heldBytes);
            heldBytes = 0;
        }
    }
}
