// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.control;

import io.tidemark.metadata.command.ClusterCommand.RecoveredLog;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/** Picks the reported log that holds the most: the highest last epoch, then the highest end offset, then the first. */
final class MostCompleteLog {
    private static final Comparator<RecoveredLog> ORDER =
            Comparator.comparingInt(RecoveredLog::lastEpoch).thenComparingLong(RecoveredLog::logEndOffset);

    private MostCompleteLog() {}

    /** The list must not be empty. */
    static <T> T of(List<T> reports, Function<T, RecoveredLog> logOf) {
        T best = reports.get(0);
        for (T report : reports) {
            best = ORDER.compare(logOf.apply(report), logOf.apply(best)) > 0 ? report : best;
        }
        // A log that retention emptied has no last epoch, but everything below its end was committed.
        for (T report : reports) {
            RecoveredLog log = logOf.apply(report);
            best = log.lastEpoch() < 0 && log.logEndOffset() > logOf.apply(best).logEndOffset() ? report : best;
        }
        return best;
    }
}
