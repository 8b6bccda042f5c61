// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.runtime.tier;

import io.tidemark.engine.log.TimestampedOffset;
import io.tidemark.engine.runtime.tier.LoadedBlocks.Loaded;
import io.tidemark.engine.runtime.tier.LoadedBlocks.Place;
import io.tidemark.engine.runtime.tier.LoadedBlocks.Use;
import io.tidemark.engine.tier.TierBlock;
import io.tidemark.engine.tier.TierException;
import io.tidemark.engine.tier.TierTimes;
import io.tidemark.engine.tier.TierTree;
import io.tidemark.metadata.image.PartitionKey;
import io.tidemark.v1.TierContent;
import io.tidemark.v1.TierExtent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Loads blocks for all readers of a broker, within one budget. A load takes its memory before it starts, and the user with the
 * fewest running loads goes next. Reading ahead uses only what nobody waits for. No method blocks. Thread-safe.
 */
public final class BlockCache {
    private static final int LOADS_MAX = 4_096;
    private static final int AHEAD_BLOCKS_MAX = 16;

    /** A search decompresses batches, beyond the budget. */
    private static final int SEARCHES_MAX = 2;

    /** After this time, a load counts as an outage for its readers, though it continues. */
    private static final long OVERDUE_MS = 10_000;

    /** How long the readers of a failed load get its error before the store is asked again. */
    private static final long RETRY_MS = 1_000;

    private static final long TICK_MS = 100;

    private final TierTree tree;
    private final Executor threads;
    private final long capacityBytes;
    private final int blockBytes;
    private final LongSupplier monotonicMs;
    private final LoadedBlocks loaded = new LoadedBlocks();
    private final Map<Place, BlockLoad> loads = new HashMap<>();
    private final Set<Load> queued = new LinkedHashSet<>();
    private final List<Load> running = new ArrayList<>();
    private long nextTickMs = Long.MIN_VALUE;

    /**
     * The partition that a reader wants.
     *
     * @param localStartOffset reading ahead stops here
     * @param wake runs on any thread when a load of the partition has ended
     */
    public record Reader(
            PartitionKey key,
            int leaderEpoch,
            TierContent content,
            long localStartOffset,
            String user,
            Runnable wake) {}

    /** A search of the indexes and of some blocks. It may be started several times. */
    @FunctionalInterface
    public interface Search {
        @Nullable
        TimestampedOffset run(TierTree tree, TierTimes.Blocks blocks) throws TierException;
    }

    BlockCache(TierTree tree, Executor threads, long capacityBytes, int blockBytes, LongSupplier monotonicMs) {
        this.tree = tree;
        this.threads = threads;
        this.capacityBytes = capacityBytes;
        this.blockBytes = blockBytes;
        this.monotonicMs = monotonicMs;
    }

    synchronized long usedBytes() {
        return loaded.usedBytes() + heldBytes();
    }

    /** The block that holds the offset; null while it is being loaded. */
    public synchronized @Nullable TierBlock read(Reader reader, long offset, int maxBytes) throws TierException {
        long nowMs = monotonicMs.getAsLong();
        Place place = new Place(reader.key, reader.leaderEpoch, offset);
        Loaded hit = loaded.at(place);
        if (hit != null) {
            TierExtent extent = hit.block.extent();
            double part = (double) (extent.getEndOffset() - offset) / (extent.getEndOffset() - extent.getBaseOffset());
            hit.onRead(part * extent.getSizeBytes() <= maxBytes, nowMs);
            readAhead(reader, place, hit);
            dispatch();
            return hit.block;
        }
        BlockLoad load = loads.get(place);
        if (load == null || load.isOutdated(reader, nowMs)) {
            requireRoom();
            load = new BlockLoad(reader, place);
            loads.put(place, load);
            queued.add(load);
            dispatch();
        } else if (load.isAhead) {
            load.isAhead = false;
            dispatch();
        }
        load.askedMs = nowMs;
        load.throwIfFailed(nowMs);
        return null;
    }

    /** Completes with the search's result, or with a {@link TierException}, within the overdue time. */
    public synchronized CompletableFuture<Optional<TimestampedOffset>> search(String user, Search search)
            throws TierException {
        requireRoom();
        SearchLoad load = new SearchLoad(user, search);
        queued.add(load);
        dispatch();
        return load.result;
    }

    private void requireRoom() throws TierException {
        if (queued.size() >= LOADS_MAX) {
            throw TierException.unavailable(LOADS_MAX + " reads are waiting for the store; retry with back-off", null);
        }
    }

    private void readAhead(Reader reader, Place place, Loaded hit) {
        Iterator<Long> offsets = hit.following.iterator();
        long depth = Math.min(AHEAD_BLOCKS_MAX, capacityBytes / blockBytes / 2);
        for (int i = 0; i < depth && offsets.hasNext() && queued.size() < AHEAD_BLOCKS_MAX; i++) {
            Place next = place.at(offsets.next());
            Loaded known = loaded.at(next);
            if (next.offset() >= Math.min(reader.localStartOffset, reader.content.getEndOffset())) {
                return;
            } else if (known != null) {
                offsets = known.following.iterator();
            } else if (!loads.containsKey(next)) {
                BlockLoad load = new BlockLoad(reader, next);
                load.isAhead = true;
                loads.put(next, load);
                queued.add(load);
            }
        }
    }

    /** Fails overdue searches, and forgets what nobody has asked for lately. */
    void tick() {
        List<SearchLoad> overdue = new ArrayList<>();
        synchronized (this) {
            long nowMs = monotonicMs.getAsLong();
            if (nowMs < nextTickMs) {
                return;
            }
            nextTickMs = nowMs + TICK_MS;
            Stream.concat(queued.stream(), running.stream()).forEach(load -> {
                if (load instanceof SearchLoad search && nowMs - search.createdMs > OVERDUE_MS) {
                    overdue.add(search);
                }
            });
            queued.removeIf(load -> load.isAbandoned(nowMs));
            loads.values().removeIf(load -> load.isAbandoned(nowMs) && !running.contains(load));
            loaded.dropIdle(nowMs);
            dispatch();
        }
        overdue.forEach(search -> search.result.completeExceptionally(overdue()));
    }

    private static TierException overdue() {
        return TierException.unavailable("a read has not ended within " + OVERDUE_MS / 1000 + " s; retry", null);
    }

    private long heldBytes() {
        return running.stream().mapToLong(load -> load.bytes).sum();
    }

    private void dispatch() {
        while (running.size() < TierSetup.READ_THREADS) {
            Load next = nextInTurn();
            if (next == null || !makeRoom(next, heldBytes())) {
                return;
            }
            queued.remove(next);
            running.add(next);
            try {
                threads.execute(() -> run(next));
            } catch (RejectedExecutionException stopping) {
                // The partitions reject their waiting reads as they close.
                running.remove(next);
                queued.add(next);
                return;
            }
        }
    }

    private @Nullable Load nextInTurn() {
        if (queued.isEmpty()) {
            return null;
        }
        Map<String, Long> byUser =
                running.stream().collect(Collectors.groupingBy(load -> load.user, Collectors.counting()));
        boolean maySearch =
                running.stream().filter(SearchLoad.class::isInstance).count() < SEARCHES_MAX;
        return queued.stream()
                .filter(load -> maySearch || !(load instanceof SearchLoad))
                .min(Comparator.comparing((Load load) -> load.isAhead)
                        .thenComparingLong(load -> byUser.getOrDefault(load.user, 0L)))
                .orElse(null);
    }

    /** Any legal batch has to pass, so a block that exceeds the budget may have all of it. */
    private boolean makeRoom(Load load, long othersBytes) {
        long limitBytes = capacityBytes - othersBytes - Math.min(load.bytes, capacityBytes);
        return loaded.shrinkTo(limitBytes, load.isAhead ? Use.FINISHED : Use.BEGUN, monotonicMs.getAsLong());
    }

    /** Whether a running load has the memory for a block. If not, it has to start over when that is free. */
    private synchronized boolean grow(Load load, long bytes) {
        long heldBefore = load.bytes;
        if (bytes <= heldBefore) {
            return true;
        }
        long othersBytes = heldBytes() - heldBefore;
        load.bytes = bytes;
        boolean fits = makeRoom(load, othersBytes);
        if (!fits) {
            running.remove(load);
            load.isShortOfMemory = true;
        }
        return fits;
    }

    private void run(Load load) {
        TierException failure = null;
        try {
            load.run();
        } catch (TierException failed) {
            failure = failed;
        } catch (RuntimeException fault) {
            failure = TierException.unavailable("failed to read an object: " + fault, fault);
        }
        boolean hasEnded;
        synchronized (this) {
            running.remove(load);
            hasEnded = !load.isShortOfMemory;
            load.isShortOfMemory = false;
            if (hasEnded) {
                load.end(failure);
            } else {
                queued.add(load);
            }
            dispatch();
        }
        if (hasEnded) {
            load.notifyReaders(failure);
        }
    }

    private abstract class Load {
        final String user;
        final long createdMs = monotonicMs.getAsLong();
        long askedMs = createdMs;

        long bytes = LoadedBlocks.estimate(blockBytes);

        boolean isAhead;
        boolean isShortOfMemory;

        Load(String user) {
            this.user = user;
        }

        /** On a read thread. */
        abstract void run() throws TierException;

        /** Under the lock. */
        void end(@Nullable TierException failure) {}

        /** Outside the lock. */
        abstract void notifyReaders(@Nullable TierException failure);

        final boolean isAbandoned(long nowMs) {
            return nowMs - askedMs > (isAhead ? RETRY_MS : OVERDUE_MS);
        }

        final TierBlock block(TierExtent extent) throws TierException {
            if (!grow(this, LoadedBlocks.estimate(extent.getLength()))) {
                throw TierException.unavailable("no memory for a block", null);
            }
            return tree.block(extent);
        }
    }

    private final class BlockLoad extends Load {
        private final Reader reader;
        private final Place place;
        private List<Long> following = List.of();
        private @Nullable TierBlock block;
        private @Nullable TierException failure;
        private long failedMs;
        private boolean isReported;

        BlockLoad(Reader reader, Place place) {
            super(reader.user);
            this.reader = reader;
            this.place = place;
        }

        @Override
        void run() throws TierException {
            List<TierExtent> blocks = tree.blocksFrom(reader.content, place.offset());
            following = blocks.stream()
                    .limit(AHEAD_BLOCKS_MAX)
                    .map(TierExtent::getEndOffset)
                    .toList();
            block = block(blocks.get(0));
        }

        @Override
        void end(@Nullable TierException failed) {
            failure = failed;
            failedMs = monotonicMs.getAsLong();
            askedMs = failedMs;
            if (block != null) {
                loads.remove(place);
                loaded.put(place, new Loaded(block, following, isAhead ? Use.AHEAD : Use.AWAITED, failedMs));
            }
        }

        @Override
        void notifyReaders(@Nullable TierException failed) {
            reader.wake.run();
        }

        /** A failure under an earlier root says nothing about the reader's. */
        boolean isOutdated(Reader next, long nowMs) {
            return (isReported && nowMs - failedMs > RETRY_MS)
                    || (failure != null
                            && failure.kind() != TierException.Kind.UNAVAILABLE
                            && !reader.content.getRootKey().equals(next.content.getRootKey()));
        }

        void throwIfFailed(long nowMs) throws TierException {
            if (failure != null) {
                isReported = true;
                throw failure;
            }
            if (nowMs - createdMs > OVERDUE_MS) {
                throw overdue();
            }
        }
    }

    private final class SearchLoad extends Load {
        final CompletableFuture<Optional<TimestampedOffset>> result = new CompletableFuture<>();
        private final Search search;
        private @Nullable TimestampedOffset found;

        SearchLoad(String user, Search search) {
            super(user);
            this.search = search;
        }

        @Override
        void run() throws TierException {
            found = search.run(tree, this::block);
        }

        @Override
        void notifyReaders(@Nullable TierException failure) {
            if (failure == null) {
                result.complete(Optional.ofNullable(found));
            } else {
                result.completeExceptionally(failure);
            }
        }
    }
}
