// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync.switches;

import static io.tidemark.mirror.sync.switches.Next.after;
import static io.tidemark.mirror.sync.switches.Next.ask;
import static io.tidemark.mirror.sync.switches.Next.end;
import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_UPDATE_VERSION;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_DRAINING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_OVER;

import io.tidemark.metadata.image.MirrorCuts;
import io.tidemark.metadata.image.MirrorLinks;
import io.tidemark.mirror.sync.LinkException;
import io.tidemark.mirror.sync.Links;
import io.tidemark.mirror.sync.PromotedAccess;
import io.tidemark.mirror.sync.switches.SwitchRequest.CheckSource;
import io.tidemark.mirror.sync.switches.SwitchRequest.Commit;
import io.tidemark.mirror.sync.switches.SwitchRequest.CommitCutOffsets;
import io.tidemark.mirror.sync.switches.SwitchRequest.Done;
import io.tidemark.v1.ChangeMirror;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;

/** Writes the first phase of a switch. A failover stops the cut before it promotes. */
final class Starting {
    private final SwitchMachine machine;
    private final MirrorLink link;
    private final ChangeMirror.Builder change;
    private final boolean executes;

    Starting(SwitchMachine machine, MirrorLink link, ChangeMirror decided, boolean executes) {
        this.machine = machine;
        this.link = link;
        this.change = decided.toBuilder();
        this.executes = executes;
    }

    Next<Done> begin() {
        MirrorPhase next = change.getLink().getPhase();
        if (next != link.getPhase() && (next == MIRROR_PHASE_DRAINING || next == MIRROR_PHASE_FAILING_BACK)) {
            return ask(new CheckSource(change.getLink()), checked -> commit(change.setLink(checked)));
        }
        if (change.getLink().getAborted() && !link.getAborted()) {
            change.getLinkBuilder().setAbortedMs(machine.wallMs());
        }
        if (next == MIRROR_PHASE_FAILING_OVER && change.getLink().getPromotedMs() == 0) {
            change.getLinkBuilder().setPromotedMs(machine.wallMs());
        }
        if (next == MIRROR_PHASE_FAILING_OVER && MirrorLinks.isFollowing(link)) {
            PromotedAccess.record(machine.image(), change.getLinkBuilder());
            if (executes && MirrorCuts.isNeeded(machine.image(), link.getSpec().getName())) {
                return pause();
            }
        }
        return commit(change);
    }

    /** A paused link's cut stands still, so that the groups can be given its offsets. */
    private Next<Done> pause() {
        // A new version would make an earlier attempt fail, which may still be waiting for a group coordinator.
        ChangeMirror.Builder pause = link.getPaused()
                ? Links.change(link)
                : Links.change(link).setLink(link.toBuilder().setPaused(true));
        return after(new Commit(pause), this::onPaused);
    }

    private Next<Done> onPaused() {
        MirrorLink paused =
                machine.image().rows(MirrorLinks.TABLE).get(link.getSpec().getName());
        if (paused == null
                || !paused.equals(link.toBuilder()
                        .setPaused(true)
                        .setVersion(paused.getVersion())
                        .build())) {
            throw new LinkException(ERROR_CODE_INVALID_UPDATE_VERSION, "the mirror was changed concurrently; retry");
        }
        return ask(
                new CommitCutOffsets(paused, change.getLink()),
                promoted -> commit(change.setLink(promoted).setExpectedVersion(paused.getVersion())));
    }

    private Next<Done> commit(ChangeMirror.Builder complete) {
        return executes ? ask(new Commit(complete), Next::end) : end(Done.DONE);
    }
}
