// SPDX-License-Identifier: Apache-2.0
package io.tidemark.mirror.sync.switches;

import static io.tidemark.mirror.sync.switches.Next.ask;
import static io.tidemark.mirror.sync.switches.Next.end;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILING_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHED_OVER;

import io.tidemark.mirror.sync.Drain;
import io.tidemark.mirror.sync.Reversal;
import io.tidemark.mirror.sync.switches.SwitchRequest.AwaitReversal;
import io.tidemark.mirror.sync.switches.SwitchRequest.FindCounterpart;
import io.tidemark.mirror.sync.switches.SwitchRequest.ReadSealedEnds;
import io.tidemark.mirror.sync.switches.SwitchRequest.Reverse;
import io.tidemark.mirror.sync.switches.SwitchRequest.ReviewAccess;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.ReverseMirrorRequest;

/** The last step of a switchover or failback: it turns the old source into a mirror of this cluster. */
final class Reversing {
    private final SwitchMachine machine;
    private final MirrorLink link;
    private final SourceFences source;

    Reversing(SwitchMachine machine, MirrorLink link) {
        this.machine = machine;
        this.link = link;
        this.source = new SourceFences(machine, link);
    }

    Next<String> begin() {
        return source.fenceNames(() -> source.list(
                topics -> ask(new FindCounterpart(link), other -> other.filter(found -> Reversal.isReverseOf(
                                found, link, machine.image().clusterId()))
                        .map(reversed -> finish(reversed, link.getFenceVersion()))
                        .orElseGet(() -> fence(topics)))));
    }

    private Next<String> fence(SwitchedTopics topics) {
        topics.requireOriginals();
        return source.fence(
                topics.affected(),
                wereClosed -> wereClosed
                        ? source.version(topics, version -> plan(topics, version))
                        : end("the old source to become read-only and follow the reversed link"));
    }

    private Next<String> plan(SwitchedTopics topics, long fenceVersion) {
        return ask(new ReadSealedEnds(topics.affected()), ends -> {
            String unsealed = Drain.unsealed(ends);
            return unsealed.isEmpty()
                    ? new ReversalPlan<>(machine, link, topics, ends, planned -> reverse(planned, fenceVersion)).begin()
                    : end(unsealed);
        });
    }

    private Next<String> reverse(ReverseMirrorRequest planned, long fenceVersion) {
        return ask(
                new ReviewAccess(link, planned),
                reviewed -> source.ifUnchanged(
                        () -> ask(new Reverse(reviewed), reversed -> finish(reversed, fenceVersion))));
    }

    private Next<String> finish(MirrorLink reversed, long fenceVersion) {
        MirrorPhase done =
                link.getPhase() == MIRROR_PHASE_FAILING_BACK ? MIRROR_PHASE_FAILED_BACK : MIRROR_PHASE_SWITCHED_OVER;
        return ask(
                new AwaitReversal(link, reversed),
                problems -> SwitchMachine.replace(
                        link,
                        link.toBuilder()
                                .setPhase(done)
                                .clearPromotedAccess()
                                .setSourceFenced(true)
                                .setFenceVersion(fenceVersion)
                                .addAllReversalProblems(problems)
                                .addAllTails(reversed.getTailsList())
                                .clearFindings()
                                .addAllFindings(reversed.getFindingsList())
                                .addAllFullCopies(reversed.getFullCopiesList())));
    }
}
