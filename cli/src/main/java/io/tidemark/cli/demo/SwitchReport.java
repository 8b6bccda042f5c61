// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.demo;

import io.tidemark.cli.trial.TrialResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What the mirror demo measured, and its JSON form.
 *
 * @param switchoverPauseMs the longest wait for an acknowledgement around the switchover
 * @param promotionMs from the failover command until every partition was promoted
 * @param recoveryTimeMs from that command until the group had read a new record from every partition
 * @param recoveryPointMs the highest recovery point that the link had under load, before the site was lost
 * @param reportedRecoveryPointMs what the link reported just before the failover; null if unknown
 * @param oldestLostMs the age of the oldest lost record at the time of that report; 0 if none was lost
 * @param lostRecords the acknowledged records that only the lost site has
 * @param rereadRecords how often the group processed a record again
 */
record SwitchReport(
        boolean passed,
        long switchoverPauseMs,
        long promotionMs,
        long recoveryTimeMs,
        long recoveryPointMs,
        @Nullable Long reportedRecoveryPointMs,
        long oldestLostMs,
        long acknowledgedRecords,
        long lostRecords,
        long verifiedRecords,
        long rereadRecords,
        List<String> violations) {

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(Locale.ROOT, "Switchover:      no write waited longer than %,d ms", switchoverPauseMs));
        TrialResult failover = new TrialResult(
                passed,
                promotionMs,
                recoveryTimeMs,
                recoveryPointMs,
                reportedRecoveryPointMs,
                oldestLostMs,
                acknowledgedRecords,
                lostRecords,
                verifiedRecords,
                rereadRecords,
                violations);
        lines.addAll(failover.lines(String.format(
                Locale.ROOT,
                "without a restart, %,d records are stored once and in order, the group skipped none, and the failback lists every unmirrored one.",
                verifiedRecords)));
        return lines;
    }
}
