// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

import io.tidemark.v1.LogFork;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.OffsetGap;
import io.tidemark.wire.OffsetGaps;
import org.jspecify.annotations.Nullable;

/** Finds the promotions that may have lost records which clients had read. A switchover loses none. */
public final class Failovers {
    private Failovers() {}

    /** The last promotion of a topic, its time in epoch milliseconds, and the gap that it left. */
    public record Failover(LogFork fork, long timeMs, OffsetGap gap) {
        /** Whether a position in the partition's lost records lies in a gap, and therefore skips no new record. */
        public boolean hasGap(int partition) {
            return OffsetGaps.resumeOffset(gap, partition) >= 0;
        }
    }

    /** Null unless the topic's last promotion was a failover in this cluster. It is cheap enough for every request. */
    public static @Nullable Failover of(ClusterImage image, @Nullable TopicImage topic) {
        if (topic == null || topic.status().getForksCount() == 0) {
            return null;
        }
        long timeMs = topic.status().getFailedOverMs();
        if (timeMs == 0) {
            // Below the feature level, only the link knows.
            MirrorLink link = MirrorLinks.linkOf(image, topic);
            timeMs = link != null && hasFailedOver(link) ? link.getPromotedMs() : 0;
        }
        return timeMs == 0
                ? null
                : new Failover(
                        topic.status().getForks(topic.status().getForksCount() - 1),
                        timeMs,
                        OffsetGaps.ofLastFork(topic.status()).orElse(OffsetGap.getDefaultInstance()));
    }

    /** Whether the link has promoted its topics without draining its source. */
    public static boolean hasFailedOver(MirrorLink link) {
        return switch (link.getPhase()) {
            case MIRROR_PHASE_FAILING_OVER,
                    MIRROR_PHASE_FAILED_OVER,
                    MIRROR_PHASE_FAILING_BACK,
                    MIRROR_PHASE_FAILED_BACK -> true;
            default -> false;
        };
    }
}
