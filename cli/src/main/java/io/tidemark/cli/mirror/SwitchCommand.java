// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.PlanWarnings;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Units;
import io.tidemark.client.admin.MirrorAdmin;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorPlan;
import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.SwitchMirrorRequest;
import io.tidemark.warning.MirrorWarnings;
import io.tidemark.warning.Warnings;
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
            boolean transactionsAtRisk,
            List<PlanWarnings.Entry> findings,
            List<OffsetGap> offsetGaps) {}

    record OffsetGap(String topic, long size) {}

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
        MirrorPlan plan = mirrors.submit(request, Duration.ofMillis(timeoutMs));
        if (!output.isJson()) {
            MirrorText.plan(terminal, operation, plan);
        }
        if (!request.getExecute()) {
            if (output.isJson()) {
                terminal.json(report(operation, plan, MirrorWarnings.of(plan), null, null));
            }
            consent.isGiven(terminal, "start the " + operation + " of mirror " + name);
            return ExitCode.OK;
        }
        terminal.progress("Waiting for the " + operation + ". It continues if this command is interrupted.");
        MirrorDescription after = mirrors.awaitSwitch(name, request.getKind(), Duration.ofMillis(timeoutMs));
        terminal.clearProgress();
        long elapsedMs = (System.nanoTime() - startNanos) / 1_000_000;
        SwitchOutcome outcome = new SwitchOutcome(request.getKind(), plan, after);
        if (output.isJson()) {
            MirrorPlan complete = plan.toBuilder()
                    .addAllWarnings(Warnings.messages(outcome.ofReversal()))
                    .addAllWarnings(after.getLink().getReversalProblemsList())
                    .build();
            terminal.json(report(operation, complete, outcome.all(), LinkStatus.of(after), elapsedMs));
        } else {
            terminal.line("");
            terminal.line(
                    "Completed the " + operation + " of mirror " + name + " in " + MirrorText.seconds(elapsedMs) + ".");
            terminal.line(nextStep(after));
            PlanWarnings.print(terminal, outcome.ofReversal());
            if (!after.getLink().getTailsList().equals(plan.getTailsList())) {
                MirrorText.tails(terminal, LinkStatus.of(after).tails());
            }
        }
        PlanWarnings.print(terminal, outcome.ofResult());
        return PlanWarnings.exitCode(outcome.all());
    }

    private static Report report(
            String operation,
            MirrorPlan plan,
            List<PlanWarning> warnings,
            @Nullable LinkStatus after,
            @Nullable Long elapsedMs) {
        return new Report(
                operation,
                after != null,
                List.copyOf(plan.getStepsList()),
                List.copyOf(plan.getWarningsList()),
                LinkStatus.Tail.of(plan.getTailsList()),
                LinkStatus.of(plan.getMirror()),
                after,
                elapsedMs,
                plan.getTransactionsAtRisk(),
                PlanWarnings.entries(warnings),
                plan.getOffsetGapsList().stream()
                        .map(gap -> new OffsetGap(gap.getTopic(), gap.getSize()))
                        .toList());
    }
}
