// SPDX-License-Identifier: Apache-2.0
package io.tidemark.backup.run;

import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.WarningSeverity;
import io.tidemark.warning.WarningCode;
import io.tidemark.warning.Warnings;
import java.util.stream.Stream;

/** Receives a backup's events on the thread that runs it. */
public interface BackupListener {
    /** The location was empty, and now holds a new repository. A directory is given as an absolute path. */
    default void onCreated(String location) {}

    /** Called after every read and every commit. */
    default void onProgress(BackupProgress progress) {}

    /**
     * A warning, omission or exclusion, with its code and subjects. One with the severity error means that the backup lacks something.
     * By default, its message goes to one of the three methods below.
     */
    default void onFinding(PlanWarning finding) {
        boolean isGap = Stream.of(
                        WarningCode.RECORDS_DELETED_UNREAD,
                        WarningCode.TOPICS_DELETED_UNREAD,
                        WarningCode.CLUSTER_LOST_RECORDS,
                        WarningCode.CLUSTER_MAY_HAVE_LOST_RECORDS)
                .anyMatch(code -> code.isCodeOf(finding));
        if (finding.getSeverity() == WarningSeverity.WARNING_SEVERITY_INFO) {
            onExclusion(finding.getMessage());
        } else if (Warnings.isError(finding) && !isGap) {
            onOmission(finding.getMessage());
        } else {
            onWarning(finding.getMessage());
        }
    }

    /** Something needs the operator's attention. The backup continues. */
    default void onWarning(String message) {}

    /** The cluster has something that this backup is not meant to hold, or cannot see. Reported when a run starts. */
    default void onExclusion(String message) {}

    /** Something that was asked for is not backed up. The backup continues. */
    default void onOmission(String message) {
        onWarning(message);
    }
}
