// SPDX-License-Identifier: Apache-2.0
package io.tidemark.kafka.listener;

import io.tidemark.kafka.api.KafkaCall;
import io.tidemark.metadata.image.PartitionKey;
import java.util.HashMap;
import java.util.Map;

/** What a connection has shown of the origin of the positions that it commits after a failover. Only for the connection's thread. */
final class Committer implements KafkaCall.ConnectionState {
    /** The default {@code max.poll.interval.ms}. By then a consumer has finished the records that it got from the other cluster. */
    static final long POLL_INTERVAL_MS = 300_000;

    private static final int PARTITIONS_MAX = 1_024;
    private static final Progress CHECKED = new Progress(Long.MIN_VALUE, 0);

    private final Map<PartitionKey, Progress> partitions = new HashMap<>();
    private boolean hasCommitted;
    private boolean startedHere;

    /** Whether the connection has asked for metadata, a coordinator or a group's description. */
    boolean hasLookedUp;

    private record Progress(long firstMs, long lastOffset) {}

    static Committer of(KafkaCall call) {
        return call.connectionState(Committer.class, Committer::new);
    }

    /** A consumer that reads its group's offsets before it commits any takes its positions from this cluster. */
    void onOffsetsRead() {
        startedHere |= !hasCommitted;
    }

    void onCommit() {
        hasCommitted = true;
    }

    /** Records a commit, and returns whether the client has started here, has gone back to the fork, or has polled since it came. */
    boolean readsHere(PartitionKey key, long offset, long nowMs) {
        Progress before = partitions.get(key);
        put(key, new Progress(before == null ? nowMs : before.firstMs, offset));
        return startedHere
                || (before != null
                        && (offset < before.lastOffset
                                || (offset > before.lastOffset && nowMs - before.firstMs >= POLL_INTERVAL_MS)));
    }

    /** The connection's further commits in this partition are positions of this cluster. */
    void onChecked(PartitionKey key) {
        put(key, CHECKED);
    }

    boolean isChecked(PartitionKey key) {
        return CHECKED.equals(partitions.get(key));
    }

    private void put(PartitionKey key, Progress progress) {
        if (partitions.size() < PARTITIONS_MAX || partitions.containsKey(key)) {
            partitions.put(key, progress);
        }
    }

    @Override
    public void close() {}
}
