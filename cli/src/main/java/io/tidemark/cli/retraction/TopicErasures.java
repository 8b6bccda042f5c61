// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.retraction;

import io.tidemark.cli.terminal.ClusterOptions;
import io.tidemark.cli.terminal.CommandException;
import io.tidemark.cli.terminal.ConsentOptions;
import io.tidemark.cli.terminal.ExitCode;
import io.tidemark.cli.terminal.OutputOptions;
import io.tidemark.cli.terminal.Session;
import io.tidemark.cli.terminal.Table;
import io.tidemark.cli.terminal.Terminal;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.admin.ErasureProof;
import io.tidemark.client.metadata.ClientConfig;
import io.tidemark.client.metadata.MonotonicClock;
import io.tidemark.repair.ErasureReports;
import io.tidemark.text.Durations;
import io.tidemark.text.Times;
import io.tidemark.v1.BackupStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark topic erasures}. */
@Command(
        name = "erasures",
        description =
                "List erasures, and for each known copy whether their bytes are gone. Exits with code 3 unless every copy is clean"
                        + " or dismissed.",
        footer = {"", "Examples:", "  tidemark topic erasures --wait", "  tidemark topic erasures orders -o json"})
public final class TopicErasures implements Callable<Integer> {
    private static final long POLL_MS = 500;

    private final Session session;

    @Parameters(
            paramLabel = "TOPIC",
            arity = "0..1",
            description = "Only those of this topic, with its copies and dead letters. Default: all.")
    private String topic = "";

    @Option(
            names = "--wait",
            description =
                    "First lift the rate limit of the replicas and standbys, and wait for them and the tier. A backup needs a prune.")
    private boolean waits;

    @Option(names = "--timeout", paramLabel = "DURATION", description = "How long to wait. Default: 1h.")
    private String timeout = "1h";

    @Option(
            names = "--dismiss",
            paramLabel = "COPY",
            description =
                    "Vouch that a pending copy which cannot confirm has none of the records erased so far. Needs --yes.")
    private @Nullable String dismissed;

    @Option(
            names = "--gone",
            description = "With --dismiss: that copy no longer exists, so later erasures do not wait for it either.")
    private boolean isGone;

    @Mixin
    private ConsentOptions consent = new ConsentOptions();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOptions output = new OutputOptions();

    private record Result(boolean clean, List<ErasureProof.Erasure> erasures) {}

    /** The command in a session. */
    public TopicErasures(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        if (isGone && dismissed == null) {
            throw CommandException.usage("--gone needs --dismiss COPY");
        }
        long deadlineMs = MonotonicClock.nowMs() + timeoutMs();
        ClientConfig config = cluster.clientConfig(Map.of());
        try (Admin admin = session.clients().admin(config)) {
            if (dismissed != null) {
                dismiss(admin, ErasureProof.of(admin).dismissals(topic, dismissed, isGone));
            }
            List<ErasureProof.Erasure> all = ErasureProof.of(admin).erasures(topic);
            if (all.isEmpty() && !topic.isEmpty()) {
                // Fails for a mistyped name, which must not pass as clean.
                var unused = admin.describeTopics(List.of(topic));
            }
            if (waits && isAdvancing(all)) {
                hurry(admin, ErasureProof.of(admin).hurries(topic));
            }
            while (waits && isAdvancing(all) && MonotonicClock.nowMs() < deadlineMs) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MS));
                all = ErasureProof.of(admin).erasures(topic);
            }
            boolean isClean = all.stream().allMatch(ErasureProof.Erasure::clean);
            print(isClean, all);
            return isClean ? ExitCode.OK : ExitCode.UNHEALTHY;
        }
    }

    private long timeoutMs() {
        try {
            return Durations.parseMillis(timeout, 0);
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("--timeout " + e.getMessage());
        }
    }

    private void dismiss(Admin admin, List<BackupStatus> reports) {
        if (reports.isEmpty()) {
            throw CommandException.failed("no copy " + dismissed + " is pending; 'tidemark topic erasures' lists them");
        } else if (dismissed != null && dismissed.startsWith("deleted-")) {
            throw CommandException.failed("a deleted topic cannot be dismissed; purge it");
        } else if (consent.isGiven(session.terminal(), "count " + dismissed + " as clean, without proof")) {
            admin.recordBackups(reports);
        }
    }

    private void hurry(Admin admin, List<BackupStatus> reports) {
        try {
            ErasureReports.record(admin, reports);
        } catch (TidemarkException refused) {
            session.terminal().warn("The copies keep their rate limit: " + refused.getMessage());
        }
    }

    private static boolean isAdvancing(List<ErasureProof.Erasure> all) {
        return all.stream().flatMap(erasure -> erasure.copies().stream()).anyMatch(ErasureProof.Copy::isAdvancing);
    }

    private void print(boolean isClean, List<ErasureProof.Erasure> all) {
        Terminal terminal = session.terminal();
        if (output.isJson()) {
            terminal.json(new Result(isClean, all));
            return;
        }
        Table erasures = new Table("ID", "TOPIC", "STATE", "RECORDS", "TIME", "AUTHOR", "REASON");
        Table copies = new Table("ID", "TOPIC", "COPY", "STATE", "WHY");
        for (ErasureProof.Erasure each : all) {
            erasures.row(
                    each.id(),
                    each.topic(),
                    each.clean() ? "clean" : "pending",
                    each.records(),
                    Times.format(each.timeMs()),
                    each.author(),
                    each.reason());
            each.copies()
                    .forEach(copy -> copies.row(each.id(), each.topic(), copy.name(), copy.state(), copy.reason()));
        }
        erasures.print(terminal);
        if (!all.isEmpty()) {
            terminal.line("");
            copies.print(terminal);
        }
    }
}
