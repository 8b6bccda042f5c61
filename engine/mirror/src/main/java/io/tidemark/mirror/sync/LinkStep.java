// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync;

import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_DRAINING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHING_OVER;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.v1.MirrorLink;

/** What a link's coordinator does next. It depends on the image alone, so any broker can continue after a crash. */
public enum LinkStep {
    /** Nothing, until the link changes. */
    IDLE,
    /** Synchronize topics, configs and group offsets. */
    FOLLOW,
    /** Make the source read-only, and begin the promotion once everything is copied. */
    DRAIN,
    /** Wait for the partition leaders to record their fork offsets. */
    AWAIT_PROMOTION,
    /** Make the source read-only after a failover. */
    FENCE,
    /** Turn the old source into a mirror. */
    REVERSE,
    /** Complete a switchover that does not reverse the link. */
    FINISH,
    /** Make the source writable again after an aborted switchover. */
    UNFENCE,
    /** Check that a fenced source has not lost its fence by starting from older data. */
    WATCH;

    /** The next step of a link. */
    public static LinkStep of(ClusterImage image, MirrorLink link) {
        return switch (link.getPhase()) {
            case MIRROR_PHASE_MIRRORING -> link.getSourceFenced() ? UNFENCE : link.getPaused() ? IDLE : FOLLOW;
            case MIRROR_PHASE_DRAINING -> DRAIN;
            case MIRROR_PHASE_SWITCHING_OVER ->
                Links.isPromoting(image, link) ? AWAIT_PROMOTION : afterSwitchover(link);
            case MIRROR_PHASE_FAILING_OVER -> needsFence(link) ? FENCE : AWAIT_PROMOTION;
            case MIRROR_PHASE_FAILED_OVER -> needsFence(link) ? FENCE : afterFence(link);
            case MIRROR_PHASE_SWITCHED_OVER, MIRROR_PHASE_FAILED_BACK -> afterFence(link);
            case MIRROR_PHASE_FAILING_BACK -> REVERSE;
            default -> IDLE;
        };
    }

    private static LinkStep afterSwitchover(MirrorLink link) {
        return Links.controlsSource(link) && !link.getOptions().getNoReverse() ? REVERSE : FINISH;
    }

    private static LinkStep afterFence(MirrorLink link) {
        return link.getFenceVersion() > 0 ? WATCH : IDLE;
    }

    private static boolean needsFence(MirrorLink link) {
        return Links.controlsSource(link)
                && !link.getSourceFenced()
                && !link.getOptions().getNoFence();
    }
}
