// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.restore.plan;

import io.tidemark.backup.catalog.Catalog;
import io.tidemark.backup.catalog.MissedTopic;
import io.tidemark.backup.catalog.PossibleLoss;
import io.tidemark.backup.catalog.Window;
import io.tidemark.backup.restore.plan.SourceSelection.Source;
import io.tidemark.text.Times;
import io.tidemark.warning.WarningCode;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;

/** Nothing tells a cluster that was stopped from one that ran and then started from older disks, unless a backup read it meanwhile. */
final class Stops {
    private Stops() {}

    /** Reports a time of which the cluster has no record. {@code lastPoint} finds the last restorable one outside some windows. */
    static void report(
            Catalog catalog,
            List<Source> sources,
            long timeMs,
            Function<List<Window>, OptionalLong> lastPoint,
            PlanFindings findings) {
        List<String> topics = sources.stream()
                .filter(source -> isInDoubt(source, timeMs))
                .map(source -> source.settings().name())
                .toList();
        if (topics.isEmpty()) {
            return;
        }
        List<Window> stops = catalog.missed().stream()
                .filter(missed -> missed.cause() == MissedTopic.Cause.STOPPED)
                .map(MissedTopic::times)
                .toList();
        stops.stream().filter(times -> times.contains(timeMs)).findFirst().ifPresent(times -> {
            List<Window> excluded = new ArrayList<>(stops);
            excluded.add(new Window(timeMs, Long.MAX_VALUE));
            findings.add(WarningCode.CLUSTER_NOT_RUNNING.of(topics, describe(times, lastPoint.apply(excluded))));
        });
    }

    /** A known rollback is reported with its partitions. A topic that the listings show as a mirror may have taken writes between them. */
    private static boolean isInDoubt(Source source, long timeMs) {
        return source.timelines().stream()
                .flatMap(timeline -> PossibleLoss.of(timeline).stream())
                .noneMatch(loss -> loss.cause() == PossibleLoss.Cause.ROLLBACK
                        && loss.times().contains(timeMs));
    }

    private static String describe(Window times, OptionalLong exactMs) {
        return "The cluster has no record of running between " + Times.format(times.firstMs() - 1)
                + " and its start at "
                + Times.format(times.lastMs() + 1) + ". If it was started from older disks, the restore lacks what was"
                + " written in between. If it was only stopped, nothing is missing. "
                + (exactMs.isPresent()
                        ? "The nearest exact point is --to-time " + Times.format(exactMs.getAsLong()) + "."
                        : "No earlier point is exact.");
    }
}
