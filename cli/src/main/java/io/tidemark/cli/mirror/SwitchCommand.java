// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.text.internal.AccessNotices;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorLink;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.SwitchMirrorRequest;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Prints the plan of a switch and, with {@code --yes}, starts it and waits for the brokers to complete it. */
abstract class SwitchCommand extends LinkCommand {
    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = Units.SecondsAsMillis.class,
            description =
                    "How long to wait. The brokers continue afterwards; repeat the command to wait again. Default: 5m.")
    private long timeoutMs = 300_000;

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    SwitchCommand(Session session) {
        super(session);
    }

    /** {@code after} and {@code elapsedMs} are null unless the switch was executed. */
    record Report(
            String operation,
            boolean executed,
            List<String> steps,
            List<String> warnings,
            List<LinkStatus.Tail> tails,
            LinkStatus before,
            @Nullable LinkStatus after,
            @Nullable Long elapsedMs,
            boolean transactionsAtRisk) {}

    /** The kind of switch and its options. */
    abstract SwitchMirrorRequest.Builder request();

    /** What the operator should do after the switch. */
    abstract String nextStep(MirrorDescription after);

    @Override
    final int run(MirrorAdmin mirrors) {
        if (timeoutMs < 0 || timeoutMs > Duration.ofDays(30).toMillis()) {
            throw CommandException.usage("--timeout must be 0 to 30d");
        }
        SwitchMirrorRequest request =
                request().setName(name).setExecute(consent.isConfirmed()).build();
        String operation = MirrorText.label(request.getKind(), "MIRROR_SWITCH_");
        long startNanos = System.nanoTime();
        MirrorPlan plan = mirrors.submit(request);
        if (!output.isJson()) {
            MirrorText.plan(terminal, operation, plan);
        }
        if (!request.getExecute()) {
            if (output.isJson()) {
                terminal.json(report(operation, plan, null, null));
            }
            consent.isGiven(terminal, "start the " + operation + " of mirror " + name);
            return ExitCode.OK;
        }
        terminal.progress("Waiting for the " + operation + ". It continues if this command is interrupted.");
        MirrorDescription after = mirrors.awaitSwitch(name, request.getKind(), Duration.ofMillis(timeoutMs));
        terminal.clearProgress();
        long elapsedMs = (System.nanoTime() - startNanos) / 1_000_000;
        List<String> fullCopies = after.getLink().getFullCopiesList().stream()
                .filter(line -> !plan.getWarningsList().contains(line))
                .toList();
        if (output.isJson()) {
            terminal.json(report(
                    operation,
                    plan.toBuilder()
                            .addAllWarnings(fullCopies)
                            .addAllWarnings(after.getLink().getReversalProblemsList())
                            .build(),
                    LinkStatus.of(after),
                    elapsedMs));
        } else {
            terminal.line("");
            terminal.line(
                    "Completed the " + operation + " of mirror " + name + " in " + MirrorText.seconds(elapsedMs) + ".");
            terminal.line(nextStep(after));
            fullCopies.forEach(terminal::warn);
            if (!after.getLink().getTailsList().equals(plan.getTailsList())) {
                MirrorText.tails(terminal, LinkStatus.of(after).tails());
            }
        }
        int exitCode = exitCode(request.getKind(), plan, after.getLink());
        return movedNothing(request.getKind(), after) ? ExitCode.UNHEALTHY : exitCode;
    }

    /** Warns if a switch that should move writes had no topic. */
    private boolean movedNothing(MirrorSwitch kind, MirrorDescription after) {
        boolean nothing = (kind == MirrorSwitch.MIRROR_SWITCH_FAILOVER || kind == MirrorSwitch.MIRROR_SWITCH_SWITCHOVER)
                && after.getTopicsCount() == 0;
        if (nothing) {
            terminal.warn(
                    "The mirror has no topic here, so no records or group offsets have moved. Check its filters with 'tidemark mirror describe "
                            + name + "'.");
        }
        return nothing;
    }

    /** Says what a completed switch has left out. */
    private int exitCode(MirrorSwitch kind, MirrorPlan plan, MirrorLink link) {
        boolean leftTopics = kind == MirrorSwitch.MIRROR_SWITCH_FAILOVER && link.getUncopiedTopicsCount() > 0;
        if (leftTopics) {
            terminal.warn("The failover did not move these selected topics, or not all their partitions: "
                    + String.join(", ", link.getUncopiedTopicsList())
                    + ". Restore them from the source or a backup before you start their applications.");
        }
        if (kind == MirrorSwitch.MIRROR_SWITCH_FAILOVER && link.getUncommittedGroupsCount() > 0) {
            terminal.warn("The last offsets of these groups, and perhaps of others, were not committed: "
                    + String.join(", ", link.getUncommittedGroupsList())
                    + ". Check them with 'tidemark group describe' before you start their applications.");
            return ExitCode.UNHEALTHY;
        }
        if (plan.getTransactionsAtRisk()) {
            terminal.warn("The topics accept writes, but transactions are at risk; see the plan's warnings."
                    + " Reconcile your applications' input and output before you start them.");
            return ExitCode.UNHEALTHY;
        }
        boolean leftRecords = kind == MirrorSwitch.MIRROR_SWITCH_SWITCHOVER && link.getTailsCount() > 0;
        if (leftRecords) {
            terminal.warn("The old source took writes during the switchover. The listed records were not moved.");
        }
        if (link.getReversalProblemsCount() > 0) {
            terminal.warn("When the switch ended, the reversed link did not copy these topics, so they had no standby."
                    + " Check 'tidemark mirror describe " + name + "' on the old source.");
            link.getReversalProblemsList().forEach(terminal::warn);
        }
        boolean accessDiffers =
                (kind == MirrorSwitch.MIRROR_SWITCH_FAILBACK || kind == MirrorSwitch.MIRROR_SWITCH_SWITCHOVER)
                        && AccessNotices.areAmong(link.getFullCopiesList());
        if (accessDiffers) {
            terminal.warn("This cluster lacks the listed changes of users, quotas or ACLs. Repeat them here.");
        }
        return leftTopics || leftRecords || accessDiffers || link.getReversalProblemsCount() > 0
                ? ExitCode.UNHEALTHY
                : ExitCode.OK;
    }

    private static Report report(
            String operation, MirrorPlan plan, @Nullable LinkStatus after, @Nullable Long elapsedMs) {
        return new Report(
                operation,
                after != null,
                List.copyOf(plan.getStepsList()),
                List.copyOf(plan.getWarningsList()),
                LinkStatus.Tail.of(plan.getTailsList()),
                LinkStatus.of(plan.getMirror()),
                after,
                elapsedMs,
                plan.getTransactionsAtRisk());
    }
}
