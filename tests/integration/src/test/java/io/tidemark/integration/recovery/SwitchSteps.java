// SPDX-License-Identifier: Apache-2.0
package io.tidemark.integration.recovery;

import static io.tidemark.v1.ErrorCode.ERROR_CODE_INVALID_REQUEST;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_DRAINING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_BACK;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_FAILED_OVER;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_MIRRORING;
import static io.tidemark.v1.MirrorPhase.MIRROR_PHASE_SWITCHED_OVER;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_NAME_CLASH;
import static io.tidemark.v1.MirrorProblemKind.MIRROR_PROBLEM_KIND_SOURCE_RECREATED;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_ABORT;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILBACK;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_FAILOVER;
import static io.tidemark.v1.MirrorSwitch.MIRROR_SWITCH_SWITCHOVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.TidemarkException;
import io.tidemark.v1.MirrorPhase;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.MirrorSwitchOptions;
import io.tidemark.v1.SwitchMirrorRequest;
import java.util.Set;
import java.util.stream.Collectors;

/** Switchovers, aborts, failovers and failbacks. A switch may stay in progress while other steps run. */
final class SwitchSteps {
    private final World world;
    private final LinkSteps links;
    private final MirrorCheck check;

    SwitchSteps(World world, LinkSteps links) {
        this.world = world;
        this.links = links;
        this.check = new MirrorCheck(world);
    }

    String run(Step step) {
        Link link = world.linkOf(world.name(step));
        if (step.kind() == Step.Kind.FAILOVER) {
            return failOver(link, step.seed());
        }
        if (!world.bothUp()) {
            return DataSteps.SKIPPED;
        }
        if (step.kind() == Step.Kind.ABORT && link.pending == MIRROR_SWITCH_SWITCHOVER) {
            begin(link, MIRROR_SWITCH_ABORT);
            return finish(link);
        }
        finish(link);
        String failback = failBack(link);
        if (step.kind() == Step.Kind.FAILBACK || !link.isSteady()) {
            return failback;
        }
        if (step.seed() % 4 != 0) {
            links.repair(link);
        }
        if (!begin(link, MIRROR_SWITCH_SWITCHOVER)) {
            return "refused";
        }
        if (step.kind() == Step.Kind.ABORT) {
            begin(link, MIRROR_SWITCH_ABORT);
        }
        return step.kind() == Step.Kind.BEGIN_SWITCHOVER ? "begun" : finish(link);
    }

    /** Begins the switch that a crash will interrupt. */
    String beginAny(Step step) {
        Link link = world.linkOf(world.name(step));
        MirrorSwitch kind = link.hasFailedOver()
                ? MIRROR_SWITCH_FAILBACK
                : step.seed() % 3 == 0 ? MIRROR_SWITCH_FAILOVER : MIRROR_SWITCH_SWITCHOVER;
        if (link.pending != null || !(link.isSteady() || canFailBack(link)) || step.seed() % 5 < 2) {
            return DataSteps.SKIPPED;
        }
        return begin(link, kind) ? kind.name().replace("MIRROR_SWITCH_", "") : "refused";
    }

    /** Completes all switches, including the fences after failovers. */
    void settle() {
        for (Link link : world.links) {
            finish(link);
            NotYet.await(() -> {
                if (link.isUnfenced() && !world.isKafka(link.source())) {
                    new Checks(world).run();
                    NotYet.unless(!link.isUnfenced(), link + " has not fenced its source");
                }
            });
        }
    }

    String failBack(Link link) {
        if (!canFailBack(link)) {
            return DataSteps.SKIPPED;
        }
        assertThat(begin(link, MIRROR_SWITCH_FAILBACK))
                .as("the failback is accepted")
                .isTrue();
        return finish(link);
    }

    private boolean canFailBack(Link link) {
        return link.row().getPhase() == MIRROR_PHASE_FAILED_OVER && !world.isKafka(link.source());
    }

    private String failOver(Link link, int seed) {
        if (!world.isUp(link.target)) {
            return DataSteps.SKIPPED;
        }
        if (link.pending == MIRROR_SWITCH_FAILOVER) {
            return finish(link);
        }
        if (world.bothUp() && (link.pending != MIRROR_SWITCH_SWITCHOVER || seed % 2 == 0)) {
            finish(link);
            failBack(link);
        }
        boolean possible = link.pending == null ? link.isSteady() : link.pending != MIRROR_SWITCH_FAILBACK;
        if (!possible) {
            return DataSteps.SKIPPED;
        }
        if (!begin(link, MIRROR_SWITCH_FAILOVER)) {
            assertThat(link.pending)
                    .as("the switch that completed before the failover")
                    .isNotNull();
            return "too late";
        }
        world.tally.add(world.links.size() > 1 ? "failover of a split link" : "failover of a whole link");
        return finish(link) + (world.bothUp() ? "" : " without the source");
    }

    /** Returns false if the cluster refuses the switch. */
    private boolean begin(Link link, MirrorSwitch kind) {
        long beforeMs = System.currentTimeMillis();
        MirrorPlan plan;
        try {
            plan = LinkSteps.retrying(() -> world.mirrors(link)
                    .submit(SwitchMirrorRequest.newBuilder()
                            .setName(link.name)
                            .setKind(kind)
                            .setOptions(MirrorSwitchOptions.newBuilder()
                                    .setIncremental(kind == MIRROR_SWITCH_FAILBACK && world.seed % 3 > 0))
                            .setExecute(true)
                            .build()));
        } catch (TidemarkException e) {
            if (e.code() != ERROR_CODE_INVALID_REQUEST) {
                throw e;
            }
            world.note(String.valueOf(e.getMessage()));
            return false;
        }
        if (link.pending == null) {
            link.writableAtStart = world.model(link.source()).topics.values().stream()
                    .filter(topic -> topic.listing().isWritable())
                    .collect(Collectors.toMap(Topic::id, topic -> topic.logs().size()));
        }
        link.pending = kind;
        link.plan = plan.getMirror();
        link.plannedMs = beforeMs;
        return true;
    }

    /** Waits for the switch in progress, and checks what it reports. Only a failover can complete without the source. */
    private String finish(Link link) {
        MirrorSwitch kind = link.pending;
        if (kind == null) {
            return DataSteps.SKIPPED;
        }
        MirrorPhase phase = NotYet.get(() -> poll(link));
        new Checks(world).run();
        link.pending = null;
        switch (phase) {
            case MIRROR_PHASE_MIRRORING -> check.checkAbort(link);
            case MIRROR_PHASE_FAILED_OVER -> {
                check.checkFailover(link);
                check.checkRecoveryPoints(link, link.plan, link.plannedMs);
            }
            case MIRROR_PHASE_SWITCHED_OVER -> check.checkSwitchover(link);
            default -> assertThat(kind).isEqualTo(MIRROR_SWITCH_FAILBACK);
        }
        if (phase != MIRROR_PHASE_MIRRORING && phase != MIRROR_PHASE_FAILED_OVER && !world.isKafka(link.source())) {
            check.checkReversal(link);
            link.row().getFullCopiesList().forEach(world::note);
            link.target = link.source();
            link.sinceMs = System.currentTimeMillis();
            new Checks(world).run();
            assertThat(link.isSteady()).as("the reversed link is mirroring").isTrue();
        }
        String outcome =
                phase == MIRROR_PHASE_MIRRORING ? "ABORTED" : phase.name().replace("MIRROR_PHASE_", "");
        world.tally.add(outcome);
        world.note(link.name + " " + outcome);
        return outcome;
    }

    /** Aborts a drain that reports why it cannot end, as an operator would. */
    private MirrorPhase poll(Link link) {
        link.description = world.mirrors(link).describe(link.name);
        MirrorPhase phase = link.row().getPhase();
        boolean stuck = !link.stopped().isEmpty()
                || link.description.getReport().getProblemsList().stream()
                        .anyMatch(problem -> link.reports(problem.getSubject(), MIRROR_PROBLEM_KIND_SOURCE_RECREATED)
                                || link.reports(problem.getSubject(), MIRROR_PROBLEM_KIND_NAME_CLASH));
        if (phase == MIRROR_PHASE_DRAINING && stuck) {
            begin(link, MIRROR_SWITCH_ABORT);
        }
        boolean complete = phase == MIRROR_PHASE_MIRRORING
                ? !link.row().getSourceFenced()
                : Set.of(MIRROR_PHASE_SWITCHED_OVER, MIRROR_PHASE_FAILED_OVER, MIRROR_PHASE_FAILED_BACK)
                        .contains(phase);
        NotYet.unless(complete, link.name + " is in " + phase);
        return phase;
    }
}
