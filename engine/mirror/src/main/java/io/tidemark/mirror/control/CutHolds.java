// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.control;

import io.tidemark.mirror.sync.Cuts;
import io.tidemark.mirror.sync.TopicSync;
import io.tidemark.v1.MirrorCutHold;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPartitionStatus;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Names what holds back a link's cut. */
final class CutHolds {
    /** A cut that moves freely is less than this far behind the clock. */
    static final long NOTICE_MS = 2_000;

    /** Limits the holds of each kind. */
    static final int LISTED_MAX = 5;

    private static final int TEXT_MAX_CHARS = 500;

    private CutHolds() {}

    static MirrorCutHold of(String subject, String message) {
        return MirrorCutHold.newBuilder()
                .setSubject(shorten(subject))
                .setMessage(shorten(message))
                .build();
    }

    /** The copies that are furthest behind, and those that make the cut skip a range of times. */
    static List<MirrorCutHold> ofCopies(MirrorDescription mirror, long cutMs, long wallMs) {
        Stream<MirrorCutHold> behind = Cuts.awaited(mirror, wallMs)
                .filter(copy -> copy.getCopiedUntilMs() < wallMs - NOTICE_MS)
                .sorted(Comparator.comparingLong(MirrorPartitionStatus::getCopiedUntilMs))
                .map(copy -> of(
                        label(copy), copy.getMessage().isEmpty() ? "its copy has not caught up" : copy.getMessage()));
        Stream<MirrorCutHold> torn = Cuts.awaited(mirror, wallMs)
                .filter(copy -> copy.getTornCuts().getBeforeMs() > cutMs)
                .map(
                        copy -> of(
                                label(copy),
                                "the source deleted or compacted records that the consistency point needs; it advances once all partitions have caught up"));
        return Stream.concat(behind.limit(LISTED_MAX), torn.limit(LISTED_MAX)).toList();
    }

    /** The selected topics whose copy, or one of its partitions, has yet to be created. */
    static List<MirrorCutHold> ofUncopied(TopicSync sync) {
        return Stream.of(
                        sync.missing().keySet().stream(),
                        sync.resumable().stream().map(topic -> topic.name()),
                        sync.followed().stream()
                                .filter(TopicSync.Pair::lacksPartitions)
                                .map(pair -> pair.local().name()))
                .flatMap(names -> names)
                .limit(LISTED_MAX)
                .map(name -> of(name, "the mirror has not begun to copy all its partitions"))
                .toList();
    }

    private static String label(MirrorPartitionStatus copy) {
        return copy.getTopic() + "-" + copy.getPartition();
    }

    private static String shorten(String text) {
        return text.substring(0, Math.min(text.length(), TEXT_MAX_CHARS));
    }
}
