// SPDX-License-Identifier: Apache-2.0
package io.tidemark.chaos;

import io.tidemark.chaos.runner.Run;
import io.tidemark.chaos.runner.RunResult;
import io.tidemark.chaos.security.SecurityWorkload;
import io.tidemark.chaos.transaction.TransactionWorkload;
import io.tidemark.simulator.invariant.RunInvariant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Selects the violations that are black-box evidence of a bad build. Violations of a {@link RunInvariant} always count,
 * because they are based on the reports of clients, state pages and files. Liveness violations count only if no node exited
 * by itself. Otherwise that exit caused the stall, and the exit came from the node's internal checks.
 */
final class ExternalEvidence {
    /** The liveness properties: the timeouts that {@link ChaosRun} detects while it waits, and the time-bound invariants. */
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

    /** Returns the violated properties that count as evidence, in the order of the result; empty if there are none. */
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
