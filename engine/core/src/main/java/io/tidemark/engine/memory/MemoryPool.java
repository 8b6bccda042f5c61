// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.memory;

import io.tidemark.security.FairShare;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A byte budget that owners, usually connections, share fairly. An owner's leases together stay within its share. Waiting
 * owners are served in turn, starting with the user that holds the least, and nobody overtakes one that waits for capacity.
 *
 * <p>Any legal batch has to pass, however small the pool. So an owner's only lease may exceed the share, and it needs no more
 * than half the capacity to be free. Usage therefore never exceeds the capacity, or half of it plus the largest lease.
 *
 * <p>A user can fill the pool with requests that it sends or reads slowly. While it does, the waiting leases of all others may
 * take a quarter of the capacity, even if that overdraws the pool.
 *
 * <p>The rules apply to the capacity that the node's common pool leaves at the moment. That is never zero, so an empty pool
 * always grants a lease, and a waiter depends only on the holders of its own pool.
 *
 * <p>Thread-safe.
 */
public final class MemoryPool {
    private static final int OVERDRAFT_FRACTION = 4;

    private final String name;
    private final Account account;
    private final int shares;
    private final Map<String, Long> heldByOwner = new HashMap<>();
    /** Iterates in the order of the owners' turns. */
    private final Map<String, Map<Lease, Wait>> waiting = new LinkedHashMap<>();

    private boolean hasUsers;
    private volatile boolean exhausted;
    /** The capacity at which the waiters were last refused, if the common pool had lowered it; otherwise 0. */
    private volatile long shortCapacity;

    private record Wait(long bytes, Runnable granted) {}

    /** A pool of which one owner may hold one of {@code shares} equal parts. */
    public MemoryPool(String name, long capacityBytes, int shares) {
        this(name, new Account(capacityBytes), shares);
    }

    MemoryPool(String name, Account account, int shares) {
        this.name = name;
        this.account = account;
        this.shares = shares;
    }

    /** The pool's label in metrics. */
    public String name() {
        return name;
    }

    /** The size of the budget. */
    public long capacityBytes() {
        return account.ceiling();
    }

    /** The most that one owner may hold in several leases. */
    public long shareBytes() {
        return account.ceiling() / shares;
    }

    /** The sum of all leases. */
    public synchronized long usedBytes() {
        return account.used();
    }

    /**
     * Whether an owner that is within its share waits for capacity. The common pool notifies nobody, so this first serves the
     * waiters for which it has room again. Connections ask at each of their periodic checks.
     */
    public boolean isExhausted() {
        if (shortCapacity != 0) {
            grantIfGrown().forEach(Runnable::run);
        }
        return exhausted;
    }

    private synchronized List<Runnable> grantIfGrown() {
        return account.capacity() > shortCapacity ? grant() : List.of();
    }

    /** An equal part of the capacity for every owner that holds or awaits memory, and for one more. */
    public synchronized long fairBytes() {
        return account.capacity() / Math.max(shares, heldByOwner.size() + waiting.size() + 1);
    }

    /** Whether a new lease of this owner would have to queue, whatever its size. */
    public synchronized boolean hasQueue(String owner) {
        return exhausted || waiting.containsKey(owner);
    }

    /** A lease of zero bytes. */
    public Lease lease(String owner) {
        return lease(owner, FairShare.EXEMPT);
    }

    /** A lease that {@link Lease#tryHold} also keeps within the {@link FairShare} of a user, unless it is the user's only one. */
    public Lease lease(String owner, String user) {
        return new Lease(owner, user);
    }

    /**
     * Whether the pool is filled to at most this size, and the user's leases are within its share of that. The largest other user
     * counts with at most three quarters of the size, since leases that skip this check can take it beyond.
     * The size shrinks with the capacity while the node's common pool is short.
     */
    public synchronized boolean isWithin(long limitBytes, String user) {
        long limit = (long) (limitBytes * ((double) account.capacity() / account.ceiling()));
        if (account.admits(user, 0, limit)) {
            return true;
        }
        long counted = account.used() - Math.max(0, account.largestExcept(user) - limit / 4 * 3);
        return user.equals(FairShare.EXEMPT) ? counted <= limit : FairShare.allows(account.held(user), counted, limit);
    }

    /** Grants what fits, and returns the callbacks to run outside the lock. */
    private List<Runnable> grant() {
        if (waiting.isEmpty() && !exhausted && shortCapacity == 0) {
            return List.of();
        }
        // Read first, so that growth during the decisions is noticed later.
        long capacity = account.capacity();
        List<Runnable> granted = new ArrayList<>();
        Map.Entry<Lease, Wait> next = nextInTurn();
        while (next != null && next.getKey().mayBeGranted(next.getValue().bytes())) {
            Lease lease = next.getKey();
            lease.set(next.getValue().bytes());
            granted.add(next.getValue().granted());
            lease.stopWaiting();
            Map<Lease, Wait> rest = waiting.remove(lease.owner);
            if (rest != null) {
                waiting.put(lease.owner, rest);
            }
            next = nextInTurn();
        }
        exhausted = next != null;
        shortCapacity = !waiting.isEmpty() && capacity < account.ceiling() ? capacity : 0;
        return granted;
    }

    /** The first owner in turn, among those of the user that holds the least. */
    private Map.@Nullable Entry<Lease, Wait> nextInTurn() {
        Map.Entry<Lease, Wait> next = null;
        long leastBytes = Long.MAX_VALUE;
        for (Map<Lease, Wait> queue : waiting.values()) {
            Map.Entry<Lease, Wait> first = queue.entrySet().iterator().next();
            long heldBytes = account.held(first.getKey().user);
            if (heldBytes < leastBytes
                    && first.getKey().fitsShare(first.getValue().bytes())) {
                if (!hasUsers) {
                    return first;
                }
                next = first;
                leastBytes = heldBytes;
            }
        }
        return next;
    }

    /** A resizable claim on the pool. It can be used again after a release. */
    public final class Lease {
        private final String owner;
        private volatile String user;
        private long bytes;
        private volatile boolean overUserShare;

        private Lease(String owner, String user) {
            this.user = user;
            this.owner = owner;
        }

        /** Moves the lease to the user that has logged in on its connection. */
        public void chargeTo(String loggedIn) {
            if (!loggedIn.equals(user)) {
                synchronized (MemoryPool.this) {
                    account.attribute(user, -bytes);
                    user = loggedIn;
                    account.attribute(user, bytes);
                    hasUsers |= bytes > 0 && !user.equals(FairShare.EXEMPT);
                }
            }
        }

        /** The bytes that it holds. */
        public long bytes() {
            synchronized (MemoryPool.this) {
                return bytes;
            }
        }

        /** Grows to at least this size if that needs no waiting; otherwise changes nothing and returns false. */
        public boolean tryHold(long totalBytes) {
            synchronized (MemoryPool.this) {
                if (totalBytes <= bytes) {
                    return true;
                }
                overUserShare = !fitsUserShare(totalBytes);
                if (overUserShare
                        || exhausted
                        || waiting.containsKey(owner)
                        || !fitsShare(totalBytes)
                        || !fitsCapacity(totalBytes)) {
                    return false;
                }
                set(totalBytes);
                return true;
            }
        }

        /**
         * Releases what it holds, so that waiters cannot deadlock, and queues for this size.
         *
         * @param granted runs on this thread or on whichever frees the memory; it must take no lock, only hand work over
         */
        public void await(long totalBytes, Runnable granted) {
            List<Runnable> callbacks;
            synchronized (MemoryPool.this) {
                set(0);
                waiting.computeIfAbsent(owner, first -> new LinkedHashMap<>()).put(this, new Wait(totalBytes, granted));
                callbacks = grant();
            }
            callbacks.forEach(Runnable::run);
        }

        /** Stops waiting, and returns everything above this size to the pool. */
        public void shrinkTo(long totalBytes) {
            List<Runnable> callbacks;
            synchronized (MemoryPool.this) {
                stopWaiting();
                set(Math.min(bytes, totalBytes));
                callbacks = grant();
            }
            callbacks.forEach(Runnable::run);
        }

        /** Stops waiting, and returns everything. */
        public void release() {
            shrinkTo(0);
        }

        private void stopWaiting() {
            Map<Lease, Wait> queue = waiting.get(owner);
            if (queue != null && queue.remove(this) != null && queue.isEmpty()) {
                waiting.remove(owner);
            }
        }

        private boolean fitsShare(long totalBytes) {
            long others = heldByOwner.getOrDefault(owner, 0L) - bytes;
            return others == 0 || others + totalBytes <= account.capacity() / shares;
        }

        /** The user whose share made the last {@link #tryHold} fail; null if none did. */
        public @Nullable String refusedUser() {
            return overUserShare ? user : null;
        }

        private boolean fitsUserShare(long totalBytes) {
            return account.held(user) == bytes || account.isWithinShare(user, totalBytes - bytes, account.capacity());
        }

        private boolean mayBeGranted(long totalBytes) {
            return fitsCapacity(totalBytes) || (hasUsers && fitsOverdraft(totalBytes));
        }

        private boolean fitsOverdraft(long totalBytes) {
            return account.used() - account.largestExcept(user) - bytes + totalBytes
                    <= account.capacity() / OVERDRAFT_FRACTION;
        }

        private boolean fitsCapacity(long totalBytes) {
            long capacity = account.capacity();
            return account.used() - bytes + Math.min(totalBytes, capacity - capacity / 2) <= capacity;
        }

        private void set(long totalBytes) {
            long change = totalBytes - bytes;
            if (change != 0) {
                bytes = totalBytes;
                account.add(user, change);
                heldByOwner.merge(owner, change, (held, more) -> held + more == 0 ? null : held + more);
                hasUsers |= !user.equals(FairShare.EXEMPT);
            }
        }
    }
}
