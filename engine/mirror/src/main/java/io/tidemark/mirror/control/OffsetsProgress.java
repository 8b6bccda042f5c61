// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import com.google.protobuf.ByteString;
import io.tidemark.engine.runtime.coordinator.OffsetsTopic;
import io.tidemark.mirror.control.SourceOffsetsPartition.Pending;
import io.tidemark.v1.MirrorCutHold;
import io.tidemark.warning.Names;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides how far the source's group offsets let a cut move.
 *
 * @param partitions those of the offsets topic that can have a selected group, in order of their numbers
 * @param topics the ids that the link's topics have in the source
 * @param copiedMs how far the copies let the cut move
 */
record OffsetsProgress(Map<Integer, SourceOffsetsPartition> partitions, Set<ByteString> topics, long copiedMs) {
    /** A partition without a selected group is left behind once it holds back the cut by this much. */
    static final long BYPASS_MS = 5_000;

    /** The commit time up to which the offsets are known. */
    long untilMs() {
        long neededMs = neededUntilMs();
        return Math.min(neededMs, readUntilMs(partition -> !isBypassed(partition, neededMs)));
    }

    /** Why the offsets at {@link #untilMs} may be incomplete; empty if they are complete. */
    String problem() {
        long neededMs = neededUntilMs();
        List<Integer> bypassed = numbers(partition -> isBypassed(partition, neededMs));
        return bypassed.isEmpty()
                ? ""
                : "the source's " + named(bypassed) + " cannot be read, and may have gained a selected group since";
    }

    /** What keeps the cut before a time. */
    List<MirrorCutHold> holds(long timeMs) {
        long neededMs = neededUntilMs();
        List<MirrorCutHold> holds = new ArrayList<>();
        List<Integer> behind =
                numbers(partition -> partition.readUntilMs() < timeMs && !isBypassed(partition, neededMs));
        if (!behind.isEmpty()) {
            holds.add(
                    CutHolds.of(
                            named(behind),
                            "the source's group offsets have not been read up to now; check the leader and the in-sync replicas there"));
        }
        pending()
                .filter(open -> open.decidedUntilMs() < timeMs)
                .sorted(Comparator.comparingLong(Pending::sinceMs))
                .limit(CutHolds.LISTED_MAX)
                .forEach(open -> holds.add(CutHolds.of(
                        open.transactionalId(),
                        "its open transaction has pending offsets for group " + open.groupId()
                                + "; end it, or run `tidemark transaction abort` on the source")));
        return holds;
    }

    private long neededUntilMs() {
        long decidedMs = pending().mapToLong(Pending::decidedUntilMs).min().orElse(Long.MAX_VALUE);
        return Math.min(decidedMs, readUntilMs(partition -> !partition.isUnused(topics)));
    }

    /** The comparison is with the others and not with the clock, because all partitions stop when the source is lost. */
    private boolean isBypassed(SourceOffsetsPartition partition, long neededMs) {
        return partition.readUntilMs() < Math.min(copiedMs, neededMs) - BYPASS_MS && partition.isUnused(topics);
    }

    private long readUntilMs(Predicate<SourceOffsetsPartition> awaited) {
        return partitions.values().stream()
                .filter(awaited)
                .mapToLong(SourceOffsetsPartition::readUntilMs)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private Stream<Pending> pending() {
        return partitions.values().stream().flatMap(partition -> partition.pending(topics));
    }

    private List<Integer> numbers(Predicate<SourceOffsetsPartition> condition) {
        return partitions.entrySet().stream()
                .filter(each -> condition.test(each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static String named(List<Integer> numbers) {
        return OffsetsTopic.NAME + "-" + numbers.get(0) + Names.andMore(numbers.size() - 1);
    }
}
