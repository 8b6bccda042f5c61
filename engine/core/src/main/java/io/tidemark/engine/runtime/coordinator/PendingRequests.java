// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.coordinator;

import io.tidemark.engine.group.GroupRequest;
import io.tidemark.engine.group.GroupSizes;
import io.tidemark.engine.group.KafkaGroupRequest;
import io.tidemark.engine.memory.Account;
import org.jspecify.annotations.Nullable;

/** Limits the number and size of the unanswered requests to a broker's coordinators, and keeps each user within its share. Thread-safe. */
public final class PendingRequests {
    public static final int REQUESTS_MAX = 20_000;
    private static final int SMALL_REQUEST_BYTES = 512;

    private final Account count = new Account(REQUESTS_MAX);
    private final Account bytes;

    public PendingRequests(long limitBytes) {
        this(new Account(limitBytes));
    }

    public PendingRequests(Account bytes) {
        this.bytes = bytes;
    }

    /** Returns null if the request is over a limit. Small requests ignore the size limit, so that heartbeats pass. */
    public @Nullable Charge admit(String user, GroupRequest request) {
        return admit(user, GroupSizes.of(request), request instanceof KafkaGroupRequest.Sync);
    }

    public synchronized @Nullable Charge admit(String user, long sizeBytes, boolean isSync) {
        if (!count.admitsOrIsFirst(user, 1) || (sizeBytes > SMALL_REQUEST_BYTES && !fits(user, sizeBytes))) {
            return null;
        }
        count.add(user, 1);
        bytes.add(user, sizeBytes);
        return new Charge(user, sizeBytes, isSync);
    }

    /** While there is any room, a user's only request passes whatever its size. */
    private boolean fits(String user, long sizeBytes) {
        long capacity = bytes.capacity();
        return bytes.used() < capacity && (bytes.held(user) == 0 || bytes.isWithinShare(user, sizeBytes, capacity));
    }

    /** What one request holds. Used by one thread at a time. */
    public final class Charge {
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
        public void onHandled() {
            if (isSync) {
                release(0);
            }
        }

        public void onAnswered() {
            release(1);
        }

        private void release(int requests) {
            count.add(user, -requests);
            bytes.add(user, -heldBytes);
            heldBytes = 0;
        }
    }
}
