// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime;

import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.group.GroupSizes;
import io.tidemark.engine.group.KafkaGroupRequest;
import io.tidemark.security.FairShare;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Limits the number and size of the unanswered requests to a broker's coordinators, and keeps each user within its share. Thread-safe. */
final class PendingRequests {
    static final int REQUESTS_MAX = 20_000;
    private static final int SMALL_REQUEST_BYTES = 512;

    private final Map<String, Held> byUser = new HashMap<>();
    private final long limitBytes;
    private Held all = Held.NONE;

    private record Held(int requests, long bytes) {
        static final Held NONE = new Held(0, 0);

        Held plus(Held more) {
            return new Held(requests + more.requests, bytes + more.bytes);
        }
    }

    PendingRequests(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /** Returns null if the request is over a limit. Small requests ignore the size limit, so that heartbeats pass. */
    @Nullable
    Charge admit(String user, GroupRequest request) {
        return admit(user, GroupSizes.of(request), request instanceof KafkaGroupRequest.Sync);
    }

    @Nullable
    Charge admit(String user, long sizeBytes, boolean isSync) {
        synchronized (this) {
            boolean isLarge = sizeBytes > SMALL_REQUEST_BYTES;
            if (all.requests() >= REQUESTS_MAX
                    || (isLarge && all.bytes() > limitBytes)
                    || !fitsShare(user, isLarge ? sizeBytes : 0)) {
                return null;
            }
            add(user, new Held(1, sizeBytes));
        }
        return new Charge(user, sizeBytes, isSync);
    }

    /** A user's only request passes whatever its size. */
    private boolean fitsShare(String user, long largeBytes) {
        Held own = byUser.get(user);
        if (own == null || user.equals(FairShare.EXEMPT)) {
            return true;
        }
        return FairShare.allows(own.requests() + 1L, all.requests() + 1L, REQUESTS_MAX)
                && (largeBytes == 0
                        || own.bytes() == 0
                        || FairShare.allows(own.bytes() + largeBytes, all.bytes() + largeBytes, limitBytes));
    }

    private synchronized void add(String user, Held change) {
        all = all.plus(change);
        byUser.merge(user, change, Held::plus);
        byUser.remove(user, Held.NONE);
    }

    /** What one request holds. Used by one thread at a time. */
    final class Charge {
        private final String user;
        private final boolean isSync;
        private long heldBytes;

        private Charge(String user, long heldBytes, boolean isSync) {
            this.user = user;
            this.heldBytes = heldBytes;
            this.isSync = isSync;
        }

        /**
         * The coordinator has seen the request. A follower's SyncGroup now waits for the leader's, without its
         * assignments.
         */
        void onHandled() {
            if (isSync) {
                release(0);
            }
        }

        void onAnswered() {
            release(1);
        }

        private void release(int requests) {
            add(user, new Held(-requests, -heldBytes));
            heldBytes = 0;
        }
    }
}
