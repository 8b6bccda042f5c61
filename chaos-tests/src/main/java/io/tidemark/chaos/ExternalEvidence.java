// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos;

import io.tidemark.chaos.invariant.RunInvariant;
import io.tidemark.chaos.runner.internal.Run;
import io.tidemark.chaos.runner.internal.RunResult;
import io.tidemark.chaos.security.SecurityWorkload;
import io.tidemark.chaos.transaction.TransactionWorkload;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * What of a run shows from outside that a build is bad. Properties of {@link RunInvariant} do, whatever else happened: they are
 * judged by what clients, state pages and files reported. That the cluster did not get on in time does too, but only while every
 * node went on: where one ended itself that is what kept it from getting on, and it did so because it had checked itself.
 */
final class ExternalEvidence {
    /** What {@link ChaosRun} itself sees while it waits, and properties of the run that say how long it may take. */
    static final Set<String> LIVENESS = Set.of(
            "ClientsGoOn",
            "ClusterHealsInTime",
            "NodesLeaveInGoodOrder",
            "NodesTellWhoHoldsWhat",
            "WholeAgainAfterHealing",
            "WholeBeforeAFault",
            "WholeClusterAnswersInTime",
            "WholeClusterTakesWrites",
            "WritesFlowAtFirst");

    /** Every log is readable after healing and scrubbing, regardless of what corrupted it. */
    static final String LOGS_CAN_BE_READ = "LogsCanBeRead";

    /** Judged from the files of the stopped nodes. */
    static final String COMPACTION_KEEPS_LATEST_VALUES = "CompactionKeepsLatestValues";

    /** Judged from a restore of the backup that ran beside the workload. */
    static final String RESTORE_EQUALS_HISTORY = "RestoreEqualsHistory";

    private static final Set<String> SAFETY = safety();

    private ExternalEvidence() {}

    private static Set<String> safety() {
        Set<String> names =
                new TreeSet<>(Set.of(LOGS_CAN_BE_READ, COMPACTION_KEEPS_LATEST_VALUES, RESTORE_EQUALS_HISTORY));
        names.addAll(List.of(SecurityWorkload.ACLS_ARE_ENFORCED, SecurityWorkload.CERTIFICATES_ARE_RELOADED));
        names.add(TransactionWorkload.TRANSACTIONS_ARE_ISOLATED);
        RunInvariant.all().forEach(invariant -> names.add(invariant.name()));
        return Set.copyOf(names);
    }

    /** Names of the properties that show it, in the order of the result; empty when none does. */
    static List<String> of(RunResult result) {
        if (!result.word().equals(RunResult.ANOMALIES)) {
            return List.of();
        }
        boolean hasLiveness = !result.reasons().contains(Run.NODES_GO_ON);
        return result.reasons().stream()
                .filter(reason -> LIVENESS.contains(reason) ? hasLiveness : SAFETY.contains(reason))
                .toList();
    }
}
