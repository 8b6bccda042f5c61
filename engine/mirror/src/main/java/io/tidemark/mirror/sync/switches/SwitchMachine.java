// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync.switches;

import static io.tidemark.mirror.sync.switches.Next.after;
import static io.tidemark.mirror.sync.switches.Next.end;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHED_OVER;

import io.tidemark.metadata.image.ClusterImage;
import io.tidemark.mirror.sync.LinkStep;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.switches.SwitchRequest.Commit;
import io.tidemark.mirror.sync.switches.SwitchRequest.Done;
import io.tidemark.mirror.sync.switches.SwitchRequest.Follow;
import io.tidemark.mirror.sync.switches.SwitchRequest.SendRedirect;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.ReverseMirrorRequest;
import java.util.List;
import java.util.Map;

/**
 * One attempt at a part of a switch. It holds no progress that outlasts the attempt: that is in the metadata of the two clusters,
 * so any broker can begin a new attempt after a failure or a crash. One thread at a time.
 *
 * <pre>
 * phase           step     decided by       leads to
 * MIRRORING       (start)  Starting         DRAINING or FAILING_OVER
 *                 UNFENCE  SourceWatch      a writable source, after an abort
 * DRAINING        DRAIN    Draining         SWITCHING_OVER
 * SWITCHING_OVER  (forks)  Promoting        writable topics
 *                 REVERSE  Reversing        SWITCHED_OVER, as does FINISH without a reversal
 * FAILING_OVER    (forks)  Promoting        writable topics, and FAILED_OVER
 *                 FENCE    SourceWatch      a read-only source, also in FAILED_OVER
 * FAILED_OVER     (start)  Starting         FAILING_BACK
 * FAILING_BACK    REVERSE  Reversing        FAILED_BACK
 * after a switch  WATCH    SourceWatch      FAILED_OVER, if the source has lost its fence
 * </pre>
 *
 * <p>Every method throws {@code LinkException} if the attempt cannot continue.
 */
public final class SwitchMachine {
    /** The target's metadata and time at the last input. */
    private ClusterImage image;

    private long wallMs;

    /** For a broker of the target. */
    public SwitchMachine(ClusterImage image, long wallMs) {
        this.image = image;
        this.wallMs = wallMs;
    }

    /** Begins the switch that {@code SwitchDecision} has allowed for {@code link}. Without {@code executes}, it only checks. */
    public Next<Done> start(MirrorLink link, ChangeMirror decided, boolean executes) {
        return new Starting(this, link, decided, executes).begin();
    }

    /** Runs a step of the link's coordinator. It ends with what the switch waits for, which is empty if the step has nothing to report. */
    public Next<String> step(LinkStep step, MirrorLink link) {
        // First, so that no topic is fenced before its clients know whether to wait.
        return link.getSpec().hasRedirectClients() && Links.controlsSource(link)
                ? after(new SendRedirect(link), () -> begin(step, link))
                : begin(step, link);
    }

    private Next<String> begin(LinkStep step, MirrorLink link) {
        return switch (step) {
            case FOLLOW -> after(new Follow(link), () -> end(""));
            case DRAIN -> new Draining(this, link).begin();
            case FENCE -> new SourceWatch(this, link).fence();
            case UNFENCE -> new SourceWatch(this, link).unfence();
            case WATCH -> new SourceWatch(this, link).watch();
            case REVERSE -> new Reversing(this, link).begin();
            case FINISH -> replace(link, link.toBuilder().setPhase(MIRROR_PHASE_SWITCHED_OVER));
            case IDLE, AWAIT_PROMOTION -> end("");
        };
    }

    /** Whether {@link #promote} has anything to do. */
    public static boolean awaitsPromotion(ClusterImage image, int brokerId) {
        return Promoting.hasWork(image, brokerId);
    }

    /** Records the forks of the partitions that a broker leads, and completes the failovers that it coordinates. It needs no source. */
    public Next<Done> promote(int brokerId) {
        return new Promoting(this, brokerId).begin();
    }

    /** The request that would turn the source into a mirror, if its affected topics ended at {@code ends}. */
    public Next<ReverseMirrorRequest> preview(MirrorLink link, SwitchedTopics topics, Map<String, List<Long>> ends) {
        return new ReversalPlan<ReverseMirrorRequest>(this, link, topics, ends, Next::end).begin();
    }

    /** Continues after a request has succeeded, with the target's current metadata and time. */
    public <R, T> Next<T> onResponse(Next.Ask<R, T> asked, R response, ClusterImage image, long wallMs) {
        this.image = image;
        this.wallMs = wallMs;
        return asked.then().apply(response);
    }

    ClusterImage image() {
        return image;
    }

    long wallMs() {
        return wallMs;
    }

    /** Ends a step with a new state of the link. */
    static Next<String> replace(MirrorLink link, MirrorLink.Builder next) {
        return after(new Commit(Links.replace(link, next)), () -> end(""));
    }
}
