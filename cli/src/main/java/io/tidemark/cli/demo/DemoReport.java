// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.terminal.Json;
import io.tidemark.cli.verify.DeliveryProof;
import io.tidemark.cli.verify.PacedWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a demo came to.
 *
 * @param failovers each kill and what followed, at least one
 * @param written the writer's counts
 * @param flushed the acknowledgements that reported an fsync on every replica that had the record
 * @param whileWriting what the reader saw that read along
 * @param afterwards what a reader saw that read everything at the end
 */
record DemoReport(
        List<Failover> failovers,
        PacedWriter.Totals written,
        long flushed,
        DeliveryProof.Verdict whileWriting,
        DeliveryProof.Verdict afterwards) {
    DemoReport {
        failovers = List.copyOf(failovers);
    }

    boolean isProven() {
        return written.failed() == 0
                && written.acknowledged() == written.sent()
                && flushed == written.acknowledged()
                && whileWriting.isProven()
                && afterwards.isProven();
    }

    boolean isMedianBelow(long limitMs) {
        return FailoverTimes.of(failovers).medianMs() < limitMs;
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(line(
                "records",
                number(written.acknowledged()) + " acknowledged, " + number(afterwards.distinct()) + " read back"));
        lines.add(line("on disk", number(flushed) + " fsynced before their acknowledgement"));
        lines.add(line("lost", number(afterwards.lost())));
        lines.add(line("duplicates", number(afterwards.duplicates())));
        lines.add(line("disorder", number(afterwards.outOfOrder()) + " out of order within their key"));
        if (afterwards.wrong() > 0) {
            lines.add(line("wrong", number(afterwards.wrong()) + " altered or misplaced"));
        }
        if (written.failed() > 0) {
            lines.add(line("refused", number(written.failed()) + " writes failed"));
        }
        failovers.forEach(failover -> lines.add(line("failover", failover.line())));
        if (failovers.size() > 1) {
            addTimes(lines, "all", failovers);
            addTimes(lines, "not quorum", victims(false));
            addTimes(lines, "quorum", victims(true));
        }
        if (!whileWriting.isProven()) {
            lines.add(line("fault", "the concurrent consumer read different records"));
            whileWriting.examples().forEach(example -> lines.add(line("", example)));
        }
        afterwards.examples().forEach(example -> lines.add(line("fault", example)));
        lines.add(
                isProven()
                        ? "PROVEN: every acknowledged line was on disk, and is there exactly once and in order per key."
                        : "NOT PROVEN: see above.");
        return lines;
    }

    /** The failovers whose victim did or did not lead the quorum. */
    private List<Failover> victims(boolean ledQuorum) {
        return failovers.stream()
                .filter(failover -> failover.ledQuorum() == ledQuorum)
                .toList();
    }

    private static void addTimes(List<String> lines, String label, List<Failover> some) {
        if (!some.isEmpty()) {
            lines.add(line(
                    label,
                    some.size() + " failover(s), " + FailoverTimes.of(some).line()));
        }
    }

    private static String line(String label, String text) {
        return String.format(Locale.ROOT, "%-12s%s", label, text);
    }

    private static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    private static FailoverTimes.@Nullable Result times(List<Failover> some) {
        return some.isEmpty() ? null : FailoverTimes.of(some).toJson();
    }

    Result toJson() {
        return new Result(
                isProven(),
                (int) written.acknowledged(),
                (int) written.failed(),
                afterwards.distinct(),
                afterwards.lost(),
                afterwards.duplicates(),
                afterwards.outOfOrder(),
                afterwards.wrong(),
                whileWriting.isProven(),
                FailoverTimes.of(failovers).medianMs(),
                failovers.get(0).nodeId(),
                failovers.get(0).ledQuorum(),
                failovers.get(0).isrWholeMs(),
                failovers.stream().map(Failover::toJson).toList(),
                times(victims(false)),
                times(victims(true)),
                Stream.concat(whileWriting.examples().stream(), afterwards.examples().stream())
                        .toList());
    }

    record Result(
            boolean proven,
            int records,
            int refused,
            long readBack,
            long losses,
            long duplicates,
            long outOfOrder,
            long wrong,
            boolean consumerProven,
            long failoverMs,
            int victim,
            boolean victimLedQuorum,
            long isrWholeMs,
            List<Failover.Result> failovers,
            @Json.OmitNull FailoverTimes.@Nullable Result victimNotQuorumLeader,
            @Json.OmitNull FailoverTimes.@Nullable Result victimQuorumLeader,
            List<String> faults) {}
}
