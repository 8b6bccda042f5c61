// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.mirror;

import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.Printable;
import io.tidemark.cli.terminal.Session;
import io.tidemark.v1.MirrorDescription;
import io.tidemark.v1.MirrorProblemKind;
import io.tidemark.v1.MirrorSpec;
import io.tidemark.v1.MirrorSwitch;
import io.tidemark.v1.MirrorSwitchOptions;
import io.tidemark.v1.SwitchMirrorRequest;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The commands that change which cluster's log is authoritative. */
final class Switches {
    private static final String PLAN = " Prints the plan; pass --yes to execute it.";
    private static final String REVERSE_SOURCE =
            "This cluster's nodes, as the other cluster reaches them. Default: their advertised addresses.";

    private Switches() {}

    private static boolean movesAll(MirrorSpec spec) {
        return spec.getExcludeTopicsCount() == 0
                && (spec.getTopicsCount() == 0 || spec.getTopicsList().contains(".*"));
    }

    /** What the operator must do about applications, with any reason why some are not redirected. */
    private static String clientsStep(MirrorDescription after, String redirected) {
        List<String> obstacles = after.getReport().getProblemsList().stream()
                .filter(problem -> problem.getKind() == MirrorProblemKind.MIRROR_PROBLEM_KIND_REDIRECT)
                .map(problem -> "\n" + Printable.inline(problem.getSubject() + ": " + problem.getMessage()))
                .toList();
        return after.getLink().getSpec().getRedirectClients() && obstacles.isEmpty()
                ? redirected
                        + "\nRestart those that use neither Kafka's Java client, librdkafka, franz-go nor Tidemark's client."
                        + " They can wait without an error, as kafka-python does."
                : "Restart producers and consumers with this cluster's addresses." + String.join("", obstacles);
    }

    @Command(
            name = "switchover",
            description = "Move writes to this cluster without loss, and reverse the link. Needs both clusters." + PLAN)
    static final class Switchover extends SwitchCommand {
        @Option(names = "--no-reverse", description = "Do not mirror back to the source. Implied for a Kafka source.")
        private boolean noReverse;

        @Option(names = "--reverse-source", paramLabel = "HOST:PORT[,...]", description = REVERSE_SOURCE)
        private String reverseSource = "";

        Switchover(Session session) {
            super(session);
        }

        @Override
        SwitchMirrorRequest.Builder request() {
            if (noReverse && !reverseSource.isEmpty()) {
                throw CommandException.usage("--no-reverse cannot be combined with --reverse-source");
            }
            return SwitchMirrorRequest.newBuilder()
                    .setKind(MirrorSwitch.MIRROR_SWITCH_SWITCHOVER)
                    .setOptions(MirrorSwitchOptions.newBuilder()
                            .setNoReverse(noReverse)
                            .setReverseSource(reverseSource));
        }

        @Override
        String nextStep(MirrorDescription after) {
            return clientsStep(after, "The old source sends running producers and consumers here.");
        }
    }

    @Command(
            name = "abort",
            description = "End a switchover that is still draining, and make the source writable again." + PLAN)
    static final class Abort extends SwitchCommand {
        Abort(Session session) {
            super(session);
        }

        @Override
        SwitchMirrorRequest.Builder request() {
            return SwitchMirrorRequest.newBuilder().setKind(MirrorSwitch.MIRROR_SWITCH_ABORT);
        }

        @Override
        String nextStep(MirrorDescription after) {
            return "Writes stay on the source, and this cluster continues to mirror it.";
        }
    }

    @Command(
            name = "failover",
            description =
                    "Make the mirror topics writable without the source. Records that were not copied yet remain only on the source."
                            + PLAN)
    static final class Failover extends SwitchCommand {
        @Option(
                names = "--no-fence",
                description =
                        "Leave the source writable. By default its topics become read-only as soon as it is reachable.")
        private boolean noFence;

        Failover(Session session) {
            super(session);
        }

        @Override
        SwitchMirrorRequest.Builder request() {
            return SwitchMirrorRequest.newBuilder()
                    .setKind(MirrorSwitch.MIRROR_SWITCH_FAILOVER)
                    .setOptions(MirrorSwitchOptions.newBuilder().setNoFence(noFence));
        }

        @Override
        String nextStep(MirrorDescription after) {
            return clientsStep(
                            after,
                            "Move the bootstrap name to this cluster"
                                    + (movesAll(after.getLink().getSpec())
                                            ? ""
                                            : ", unless clients of other topics use it")
                                    + ". Running producers and consumers follow it, except those that the plan names.")
                    + (after.getLink().getSourceFenced()
                            ? ""
                            : "\nThe old source is not fenced: keep producers away from it. It may still accept writes.");
        }
    }

    @Command(
            name = "failback",
            description =
                    "After a failover, make the old source a mirror of this cluster. Its unmirrored records stay readable in renamed topics."
                            + PLAN)
    static final class Failback extends SwitchCommand {
        @Option(names = "--reverse-source", paramLabel = "HOST:PORT[,...]", description = REVERSE_SOURCE)
        private String reverseSource = "";

        @Option(
                names = "--incremental",
                description = "Copy only the records after the fork. The old source saves its unmirrored records and"
                        + " truncates each topic whose earlier records are verified to be common.")
        private boolean incremental;

        Failback(Session session) {
            super(session);
        }

        @Override
        SwitchMirrorRequest.Builder request() {
            return SwitchMirrorRequest.newBuilder()
                    .setKind(MirrorSwitch.MIRROR_SWITCH_FAILBACK)
                    .setOptions(MirrorSwitchOptions.newBuilder()
                            .setReverseSource(reverseSource)
                            .setIncremental(incremental));
        }

        @Override
        String nextStep(MirrorDescription after) {
            // The configured name may lead to this cluster by now.
            List<String> brokers = after.getLink().getSourceBrokersList();
            return "Writes stay on this cluster. To move them back once the old source has caught up, run:\n  tidemark mirror switchover "
                    + name + " --bootstrap-server "
                    + (brokers.isEmpty() ? after.getLink().getSpec().getSource() : String.join(",", brokers));
        }
    }

    @Command(
            name = "resync",
            description = "Keep stopped mirror topics under new names, and copy them again from the start." + PLAN)
    static final class Resync extends SwitchCommand {
        @Option(
                names = "--topic",
                paramLabel = "NAME",
                description = "A mirror topic; may be repeated. Default: all that have stopped.")
        private List<String> topics = new ArrayList<>();

        Resync(Session session) {
            super(session);
        }

        @Override
        SwitchMirrorRequest.Builder request() {
            return SwitchMirrorRequest.newBuilder()
                    .setKind(MirrorSwitch.MIRROR_SWITCH_RESYNC)
                    .addAllTopics(topics);
        }

        @Override
        String nextStep(MirrorDescription after) {
            return after.getLink().getPaused()
                    ? "The mirror is paused, so nothing is copied until you run 'tidemark mirror resume " + name + "'."
                    : "Copying continues in the background. Check it with 'tidemark mirror describe " + name + "'.";
        }
    }
}
