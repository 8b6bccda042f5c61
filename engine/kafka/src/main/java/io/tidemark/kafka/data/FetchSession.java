// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.data;

import io.tidemark.engine.memory.MemoryPool;
import io.tidemark.engine.request.FetchRequests;
import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.security.FairShare;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The partitions of one incremental fetch session (KIP-227), and what the client knows of each.
 *
 * <p>A partition is either active or watched. A fetch reads only the active ones. One whose reader is at the high watermark is
 * watched by its shard until something changes, so a quiet partition costs a fetch nothing. One whose reader waits at the last
 * stable offset stays active.
 *
 * <p>For the connection's thread; only the end of a watch arrives from another.
 */
final class FetchSession {
    /** An entry, and its watch at the shard. */
    private static final int PARTITION_BYTES = 640;

    private static final int SESSION_BYTES = 512;

    private final boolean usesTopicIds;
    private final MemoryPool pool;
    private final MemoryPool.Lease lease;
    private final Watcher watcher;
    private final Map<Key, Entry> entries = new HashMap<>();
    private final Set<Entry> active = new TreeSet<>(Comparator.comparingLong(entry -> entry.turn));
    private final Set<Entry> woken = ConcurrentHashMap.newKeySet();
    private volatile Runnable onWake = () -> {};
    private long bytes = SESSION_BYTES;
    private long turns;
    private int nextEpoch = 1;
    private long imageIndex = -1;
    private String rack = "";

    /** Starts a watch, as {@link FetchRequests#watch} does. */
    @FunctionalInterface
    interface Watcher {
        FetchRequests.@Nullable Fetch watch(
                String topic, Uuid topicId, FetchPartition wanted, String rack, Runnable ended);
    }

    /** Comparable, so that colliding names cannot make look-ups linear. */
    private record Key(String topic, Uuid topicId, int partition) implements Comparable<Key> {
        private static final Comparator<Key> ORDER =
                Comparator.comparing(Key::topic).thenComparing(Key::topicId).thenComparingInt(Key::partition);

        long bytes() {
            return PARTITION_BYTES + 2L * topic.length();
        }

        boolean isOfTopic(String name, Uuid id) {
            return topic.equals(name) && topicId.equals(id);
        }

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    private static final class Entry {
        final Key key;
        FetchPartition wanted;
        /** The place in the order of reading. */
        long turn;

        long highWatermark = -1;
        long lastStableOffset = -1;
        long logStartOffset = -1;
        FetchRequests.@Nullable Fetch watch;

        Entry(Key key, FetchPartition wanted, long turn) {
            this.key = key;
            this.wanted = wanted;
            this.turn = turn;
        }
    }

    FetchSession(boolean usesTopicIds, MemoryPool pool, String owner, Watcher watcher) {
        this.usesTopicIds = usesTopicIds;
        this.pool = pool;
        this.lease = pool.lease(owner);
        this.watcher = watcher;
    }

    /** Checks an incremental request, and expects the next epoch if it is valid. */
    Errors advance(int epoch, boolean hasTopicIds) {
        if (epoch != nextEpoch) {
            return Errors.INVALID_FETCH_SESSION_EPOCH;
        } else if (hasTopicIds != usesTopicIds) {
            return Errors.FETCH_SESSION_TOPIC_ID_ERROR;
        }
        nextEpoch = epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
        return Errors.NONE;
    }

    /** Applies a request's changes. Returns false if there is no memory for them; the session must then be closed. */
    boolean update(FetchRequestData request, ClusterImage image) {
        for (FetchTopic topic : request.topics()) {
            topic.partitions()
                    .forEach(wanted -> put(new Key(topic.topic(), topic.topicId(), wanted.partition()), wanted));
        }
        if (request.sessionEpoch() != 0) {
            for (var topic : request.forgottenTopicsData()) {
                topic.partitions().forEach(partition -> remove(new Key(topic.topic(), topic.topicId(), partition)));
            }
        }
        // ACLs, topics and leader epochs may have changed.
        if (image.index() != imageIndex || !request.rackId().equals(rack)) {
            imageIndex = image.index();
            rack = request.rackId();
            activateAll();
        }
        return hold(bytes + 2L * rack.length());
    }

    /** Sessions grow only into the first half of the pool. The rest is for requests, which cannot be declined. */
    private boolean hold(long totalBytes) {
        long growth = totalBytes - lease.bytes();
        if (growth < 0) {
            lease.shrinkTo(totalBytes);
        }
        return growth <= 0
                || (pool.usedBytes() + growth <= pool.capacityBytes() / 2
                        && pool.isWithin(pool.capacityBytes() / 2, FairShare.EXEMPT)
                        && lease.tryHold(totalBytes));
    }

    private void put(Key key, FetchPartition wanted) {
        // Unknown tagged fields are not charged.
        wanted.unknownTaggedFields().clear();
        Entry entry = entries.get(key);
        if (entry == null) {
            entry = new Entry(key, wanted, turns++);
            entries.put(key, entry);
            bytes += key.bytes();
        }
        entry.wanted = wanted;
        activate(entry);
    }

    private void remove(Key key) {
        Entry entry = entries.remove(key);
        if (entry != null) {
            unwatch(entry);
            active.remove(entry);
            bytes -= key.bytes();
        }
    }

    boolean isEmpty() {
        return entries.isEmpty();
    }

    void activateAll() {
        entries.values().forEach(this::activate);
    }

    private void activate(Entry entry) {
        unwatch(entry);
        active.add(entry);
    }

    private static void unwatch(Entry entry) {
        if (entry.watch != null) {
            entry.watch.close();
            entry.watch = null;
        }
    }

    /** Sets what runs, on any thread, when a watch has ended. */
    void onWake(Runnable action) {
        onWake = action;
    }

    /** Activates the partitions whose watches have ended, and returns whether there were any. */
    boolean activateWoken() {
        boolean any = false;
        for (Iterator<Entry> all = woken.iterator(); all.hasNext(); ) {
            Entry entry = all.next();
            all.remove();
            if (entry.watch != null) {
                activate(entry);
                any = true;
            }
        }
        return any;
    }

    /** The active partitions, in their order. There is one unless the session is empty, so that the engine's fetch waits. */
    List<FetchTopic> activeTopics() {
        if (active.isEmpty() && !entries.isEmpty()) {
            activate(entries.values().iterator().next());
        }
        List<FetchTopic> topics = new ArrayList<>();
        FetchTopic last = null;
        for (Entry entry : active) {
            if (last == null || !entry.key.isOfTopic(last.topic(), last.topicId())) {
                last = new FetchTopic().setTopic(entry.key.topic()).setTopicId(entry.key.topicId());
                topics.add(last);
            }
            last.partitions().add(entry.wanted);
        }
        return topics;
    }

    /**
     * Records the response for {@link #activeTopics}. An incremental one loses the partitions that have not changed. Watches
     * begin only then, because some clients create a session for each fetch.
     */
    void onResponse(FetchResponseData response, boolean incremental) {
        for (FetchableTopicResponse topic : response.responses()) {
            List<PartitionData> changed = new ArrayList<>();
            for (PartitionData result : topic.partitions()) {
                Entry entry = entries.get(new Key(topic.topic(), topic.topicId(), result.partitionIndex()));
                if (entry == null || onResult(entry, result, incremental) || !incremental) {
                    changed.add(result);
                }
            }
            topic.setPartitions(changed);
        }
        response.responses().removeIf(topic -> topic.partitions().isEmpty());
    }

    /** Returns whether the client needs the result. */
    private boolean onResult(Entry entry, PartitionData result, boolean incremental) {
        boolean failed = result.errorCode() != Errors.NONE.code();
        boolean hasRecords = result.records().sizeInBytes() > 0;
        boolean isIdle = !failed && !hasRecords && result.preferredReadReplica() < 0;
        boolean moved = result.highWatermark() != entry.highWatermark
                || result.lastStableOffset() != entry.lastStableOffset
                || result.logStartOffset() != entry.logStartOffset;
        entry.highWatermark = failed ? -1 : result.highWatermark();
        entry.lastStableOffset = result.lastStableOffset();
        entry.logStartOffset = result.logStartOffset();
        if (incremental && hasRecords) {
            // The others come first next time, so that a size limit cannot starve them.
            active.remove(entry);
            entry.turn = turns++;
            active.add(entry);
        } else if (incremental && isIdle && result.highWatermark() == entry.wanted.fetchOffset() && active.size() > 1) {
            watch(entry);
        }
        return moved || !isIdle;
    }

    private void watch(Entry entry) {
        entry.watch = watcher.watch(entry.key.topic(), entry.key.topicId(), entry.wanted, rack, () -> {
            woken.add(entry);
            onWake.run();
        });
        if (entry.watch != null) {
            active.remove(entry);
        }
    }

    void close() {
        entries.values().forEach(FetchSession::unwatch);
        entries.clear();
        active.clear();
        lease.release();
    }
}
