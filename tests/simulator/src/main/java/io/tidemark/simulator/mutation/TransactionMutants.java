// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.mutation;

import java.util.List;

/** The guards of transactions, each disabled. The simulator's runs with transactions must detect every one. */
public final class TransactionMutants {
    static final String GUARD = "transactions";

    private static final Change YES = new Change.Returns(true);
    private static final Change NO = new Change.Returns(false);

    private TransactionMutants() {}

    /** All of them. */
    public static List<Mutant> all() {
        return List.of(
                mutant("writes-without-a-grant", "replication.LeaderTransactions", "hasGrant", YES),
                mutant("numbers-unchecked-in-partitions", "replication.LeaderTransactions", "isAboveLastMarker", YES),
                mutant(
                        "numbers-unchecked-in-groups",
                        "group.TransactionalOffsets",
                        "add",
                        new Change.CallReturns("lastMarkerNumber", -1L)),
                // With acks=1, the coordinator acts on a decision that a failover can take back.
                mutant(
                        "markers-before-the-decision",
                        "runtime.coordinator.CoordinatorLog",
                        "append",
                        new Change.ReplacesInt(-1, 1)),
                mutant("delayed-end-runs-at-once", "transaction.TransactionCoordinator", "mayBeDelayed", NO),
                mutant(
                        "floor-ignores-grants",
                        "transaction.FloorOffsets",
                        "onGranted",
                        new Change.CallReturns("endOffset", Long.MAX_VALUE)),
                mutant("end-keeps-the-epoch", "transaction.TransactionRules", "raisesEpoch", NO),
                mutant(
                        "timeouts-ignored",
                        "transaction.OpenTransactions",
                        "timedOut",
                        new Change.Returns(Change.EMPTY_LIST)),
                mutant(
                        "fetch-past-the-stable-offset",
                        "replication.ReplicaLog",
                        "readableEnd",
                        new Change.Jump(0, true)),
                mutant(
                        "compaction-past-the-stable-offset",
                        "runtime.PartitionHost",
                        "compact",
                        new Change.CallReturns("compactableEndOffset", Long.MAX_VALUE)),
                mutant("trim-past-the-stable-offset", "replication.LeaderTrims", "cutsOpenTransaction", NO),
                mutant(
                        "snapshot-without-transactions",
                        "runtime.replica.SavedTransactions",
                        "sizeBytes",
                        new Change.Returns(0)),
                // The marker index is part of the producer state.
                mutant(
                        "index-kept-after-truncation",
                        "replication.ReplicaLog",
                        "truncated",
                        new Change.KeepsField("producers")),
                mutant(
                        "markers-kept-after-truncation",
                        "replication.ReplicaTransactions",
                        "onCut",
                        new Change.Returns(null)),
                mutant("marker-expiry-unmarked", "log.Compactor", "expiredMarker", new Change.ReplacesInt(1, 0)),
                mutant("orphans-stay-open", "runtime.coordinator.OrphanCheck", "tick", new Change.Returns(null)),
                mutant("aborted-records-served", "runtime.Outcomes", "isAborted", NO),
                mutant("pending-offsets-ignored", "group.Group", "isPending", NO));
    }

    private static Mutant mutant(String name, String className, String method, Change change) {
        return new Mutant("txn-" + name, GUARD, List.of(new Site("io.tidemark.engine." + className, method, change)));
    }
}
