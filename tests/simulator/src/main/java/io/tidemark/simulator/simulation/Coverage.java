// SPDX-License-Identifier: Apache-2.0
package io.tidemark.simulator.simulation;

import io.tidemark.engine.replication.Effect;
import io.tidemark.engine.replication.ReplicaError;
import io.tidemark.metadata.control.TopicConfigs;
import io.tidemark.simulator.simulation.faults.Fault;
import io.tidemark.simulator.simulation.faults.Maintenance;
import io.tidemark.simulator.simulation.invariants.LeaselessAcks;
import io.tidemark.simulator.simulation.invariants.Rollbacks;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;

/** The coverage points that a campaign of a thousand seeds must reach for a pass to be meaningful. */
final class Coverage {
    private static final List<String> ELECTIONS = List.of(
            "in-sync replica",
            "eligible leader replica",
            "last known leader",
            "longest log of those that report",
            "preferred replica",
            "unclean",
            "nobody");

    /** The controller's responses to an ISR proposal. A proposal cannot have a future epoch, because images follow the log. */
    private static final List<String> PROPOSALS = List.of(
            "UNSPECIFIED",
            "FENCED_LEADER_EPOCH",
            "INVALID_UPDATE_VERSION",
            "INELIGIBLE_REPLICA",
            "NEW_LEADER_ELECTED",
            "UNKNOWN_TOPIC_OR_PARTITION");

    private static final List<String> PRODUCE = List.of(
            "UNSPECIFIED",
            "UNKNOWN_TOPIC_OR_PARTITION",
            "INCONSISTENT_TOPIC_ID",
            "NOT_LEADER_OR_FOLLOWER",
            "LEADER_NOT_AVAILABLE",
            "FENCED_LEADER_EPOCH",
            "UNKNOWN_LEADER_EPOCH",
            "NOT_ENOUGH_REPLICAS",
            "NOT_ENOUGH_REPLICAS_AFTER_APPEND",
            "REQUEST_TIMED_OUT",
            "OUT_OF_ORDER_SEQUENCE",
            "UNKNOWN_PRODUCER_ID",
            "INVALID_PRODUCER_EPOCH",
            "OVERLOADED",
            "LOG_OFFLINE",
            "DISK_FULL");

    private static final List<String> MOVES = List.of(
            "UNSPECIFIED",
            "NO_REASSIGNMENT_IN_PROGRESS",
            "ELIGIBLE_LEADERS_NOT_AVAILABLE",
            "UNKNOWN_TOPIC_OR_PARTITION");

    private static final List<String> EVENTS = List.of(
            "effect CompleteProduce of a duplicate",
            "command AlterConfigs ERROR_CODE_INVALID_REQUEST",
            "command AlterPartitions ERROR_CODE_STALE_BROKER_EPOCH",
            "command RegisterBroker ERROR_CODE_DUPLICATE_BROKER_REGISTRATION",
            LeaselessAcks.QUORUM_DOWN,
            LeaselessAcks.DEPOSED,
            Rollbacks.PASSED_OVER,
            "isr expands",
            "isr shrinks",
            "a replica becomes eligible to lead",
            "a replica becomes a last known one",
            "power cut loses a suffix",
            "recovery finds damage",
            "append fails",
            "append refused by a full disk",
            "cut refused by a full disk",
            "epoch refused by a full disk",
            "clean shutdown",
            "disk forgets",
            "log deleted",
            "log fails to close",
            "records deleted",
            "import committed",
            "end sealed",
            "idle partition reported complete",
            "follower copies a compacted batch",
            "follower copies again after missed tombstones",
            "controller takes over",
            "controller hands over",
            "demotion STALLED",
            "demotion UNREACHABLE",
            "demotion PROBATION",
            "demotion lifted",
            "command lost with a change of controller",
            "command survives a change of controller",
            "report of recovered logs ERROR_CODE_UNSPECIFIED",
            "message arrives after its connection broke",
            "message arrives twice",
            "image replaced as a whole",
            "history judged",
            "latest rejected OFFSET_NOT_AVAILABLE",
            "time rejected OFFSET_NOT_AVAILABLE");

    /** The coverage points that a few hundred seeds with transactions must reach. */
    static final List<String> OF_TRANSACTIONS = List.of(
            "transactional history judged",
            "transaction v1 commit INVALID_PRODUCER_EPOCH",
            "transaction v2 commit INVALID_PRODUCER_EPOCH",
            "transaction v1 commit PRODUCER_FENCED",
            "transaction v2 commit PRODUCER_FENCED",
            "transaction v1 commit REQUEST_TIMED_OUT",
            "transaction v2 commit REQUEST_TIMED_OUT",
            "transaction v1 write INVALID_PRODUCER_EPOCH",
            "transaction v2 write INVALID_PRODUCER_EPOCH",
            "transaction v2 commit offset INVALID_PRODUCER_EPOCH",
            "transaction v2 fetch offset COORDINATOR_LOADING",
            "transaction v2 repeated commit",
            "all transactions end after their state was lost",
            "operator's abort UNSPECIFIED",
            "request arrives after it was repeated",
            "late copy of a GRANT",
            "late copy of a MARKER",
            "late copy of a LOOKUP",
            "raw stable read at a leader",
            "raw stable read at a follower",
            "filtered stable read at a leader",
            "filtered stable read at a follower",
            "deletion rejected OFFSET_NOT_AVAILABLE",
            "follower copies again after missed tombstones",
            "append refused by a full disk");

    private Coverage() {}

    /** Returns the points for every effect, replica error, kind of election and fault, and for other rare events. */
    static List<String> ofAnyCampaign() {
        List<String> all = new ArrayList<>(EVENTS);
        for (Class<?> effect : Effect.class.getPermittedSubclasses()) {
            if (effect != Effect.RequestGrant.class) {
                all.add("effect " + effect.getSimpleName());
            }
        }
        for (ReplicaError error : ReplicaError.values()) {
            // CORRUPT_BATCH needs a read of real files, since simulated logs are never corrupted in place.
            // DUPLICATE_SEQUENCE needs producer state that was stored without digests.
            // INVALID_PRODUCER_ID_MAPPING needs a mirror with more producers than any simulation has.
            if (error != ReplicaError.CORRUPT_BATCH
                    && error != ReplicaError.INVALID_TRANSACTION_STATE
                    && error != ReplicaError.INVALID_PRODUCER_ID_MAPPING
                    && error != ReplicaError.DUPLICATE_SEQUENCE) {
                all.add("error " + error);
            }
        }
        for (Fault.Kind fault : Fault.Kind.values()) {
            all.add("fault " + fault);
        }
        TopicConfigs.keys().forEach(key -> all.add("config " + key.name()));
        // Only the plans of SelfRepair have the later tasks.
        for (Maintenance.Task task : EnumSet.range(Maintenance.Task.UNDELETE, Maintenance.Task.THROTTLED_MOVE)) {
            all.add("maintenance " + task);
        }
        ELECTIONS.forEach(election -> all.add("election: " + election));
        PROPOSALS.forEach(error -> all.add("outcome AlterPartitions ERROR_CODE_" + error));
        PRODUCE.forEach(error -> all.add("produce answered ERROR_CODE_" + error));
        MOVES.forEach(error -> all.add("outcome ReassignPartitions ERROR_CODE_" + error));
        return List.copyOf(all);
    }
}
