// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos.mirror;

import io.tidemark.chaos.mirror.MirrorHistory.Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The writes that both clusters acknowledged during one switch, and the invariants over them. Thread-safe. */
final class SwitchHistory {
    /** Whether a write went to the cluster that gives up the writes, or to the one that takes them. */
    enum Cluster {
        OLD,
        NEW
    }

    /** The times are those of {@link System#nanoTime}. */
    record Write(Cluster cluster, int partition, long offset, long id, long sentNs, long acknowledgedNs) {}

    private final List<Write> writes = new ArrayList<>();

    synchronized void acknowledged(Write write) {
        writes.add(write);
    }

    synchronized long count(Cluster cluster) {
        return writes.stream().filter(write -> write.cluster() == cluster).count();
    }

    /** A write that the old cluster accepted although it was sent after the new cluster had acknowledged one. */
    synchronized Optional<Write> secondWriter() {
        return writes.stream()
                .filter(write -> write.cluster() == Cluster.NEW)
                .min(Comparator.comparingLong(Write::acknowledgedNs))
                .flatMap(first -> writes.stream()
                        .filter(write -> write.cluster() == Cluster.OLD && write.sentNs() - first.acknowledgedNs() > 0)
                        .findFirst());
    }

    /**
     * A write that is not at its offset. Both arguments are by partition.
     *
     * @param logs the new cluster's records
     * @param tails the records that a failback has kept and listed on the old cluster
     */
    synchronized Optional<Write> lost(List<List<Entry>> logs, List<List<Entry>> tails) {
        return writes.stream()
                .filter(write -> !has(logs, write) && !(write.cluster() == Cluster.OLD && has(tails, write)))
                .findFirst();
    }

    private static boolean has(List<List<Entry>> logs, Write write) {
        List<Entry> log = logs.get(write.partition());
        int index =
                Collections.binarySearch(log, new Entry(write.offset(), 0, 0), Comparator.comparingLong(Entry::offset));
        return index >= 0 && log.get(index).id() == write.id();
    }
}
