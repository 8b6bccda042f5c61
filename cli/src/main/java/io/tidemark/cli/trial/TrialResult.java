// SPDX-License-Identifier: Apache-2.0
package io.tidemark.cli.trial;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * What a trial measured, and its JSON form.
 *
 * @param promotionMs from the failover command until every partition was promoted
 * @param recoveryTimeMs from that command until the group had read a new record from every partition
 * @param recoveryPointMs under load, the highest age of an acknowledged record that the target did not serve yet
 * @param reportedRecoveryPointMs what the link reported just before the failover; null if unknown
 * @param oldestLostMs the age of the oldest lost record at the time of that report; 0 if none was lost
 * @param rereadRecords records that the group processed on both clusters
 */
public record TrialResult(
        boolean passed,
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

    /** The report as text. */
    public List<String> lines() {
        return lines(String.format(
                Locale.ROOT,
                "%,d records match at their offsets, the group skipped none, and any loss is within the reported recovery point.",
                verifiedRecords));
    }

    /** The report as text, which ends with {@code proven} if the trial passed. */
    public List<String> lines(String proven) {
        List<String> lines = new ArrayList<>();
        lines.add(String.format(
                Locale.ROOT,
                "Recovery time:   %,d ms until the group read new writes (promotion: %,d ms)",
                recoveryTimeMs,
                promotionMs));
        lines.add(String.format(
                Locale.ROOT,
                "Recovery point:  at most %,d ms under load; reported at the failover: %s",
                recoveryPointMs,
                reportedRecoveryPointMs == null ? "unknown" : reportedRecoveryPointMs + " ms"));
        lines.add(String.format(
                Locale.ROOT,
                "Not mirrored:    %,d of %,d acknowledged records%s",
                lostRecords,
                acknowledgedRecords,
                lostRecords == 0 ? "" : "; the oldest was " + oldestLostMs + " ms old"));
        lines.add(String.format(Locale.ROOT, "Group:           read %,d records a second time", rereadRecords));
        violations.forEach(violation -> lines.add("FAILED: " + violation));
        if (passed) {
            lines.add("PASSED: " + proven);
        }
        return lines;
    }
}
