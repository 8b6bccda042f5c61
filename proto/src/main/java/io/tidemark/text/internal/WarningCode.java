// SPDX-License-Identifier: Apache-2.0
package io.tidemark.text.internal;

import static io.tidemark.v1.WarningSeverity.WARNING_SEVERITY_ERROR;
import static io.tidemark.v1.WarningSeverity.WARNING_SEVERITY_INFO;
import static io.tidemark.v1.WarningSeverity.WARNING_SEVERITY_LOSS;
import static io.tidemark.v1.WarningSeverity.WARNING_SEVERITY_WARNING;

import io.tidemark.v1.PlanWarning;
import io.tidemark.v1.WarningSeverity;
import java.util.Collection;
import java.util.List;

/**
 * The cause of a warning. Scripts match on these names, so never rename one. The comments are the manual's page of warning codes:
 * each gives the cause, and then any remedy.
 */
public enum WarningCode {
    // ## Failover
    /** Records that the source acknowledged after the given time may be missing. Write the time down, and reconcile from there. */
    RECORDS_NOT_COPIED(WARNING_SEVERITY_LOSS),
    /** Topics and partitions that the source has created since the last contact are missing. */
    NEW_TOPICS_NOT_COPIED(WARNING_SEVERITY_LOSS),
    /** The source is or was itself a mirror, and the recovery point does not count the delay of its link. */
    SOURCE_IS_MIRROR(WARNING_SEVERITY_LOSS),
    /**
     * A selected topic has no copy or lacks partitions, even if the source has deleted it since the recovery point. Restore it from
     * the source or a backup before you start its applications.
     */
    TOPICS_NOT_COPIED(WARNING_SEVERITY_ERROR),
    /** Users, quotas and ACLs were last copied at the given time. Repeat any later revocation. */
    ACCESS_OUTDATED(WARNING_SEVERITY_WARNING),
    /** The source accepts writes until this cluster can make it read-only. Stop or redirect its producers. */
    SOURCE_STILL_WRITABLE(WARNING_SEVERITY_WARNING),

    // ## Transactions in a switch
    /**
     * The failover is complete, and one of the errors below applies. Compare each application's input with its output before you
     * start it.
     */
    TRANSACTIONS_AT_RISK(WARNING_SEVERITY_ERROR),
    /** A partition was added with a backlog, has been stopped or paused with {@code --topic} for 5 s, or its progress is unknown. */
    TRANSACTION_COPY_BEHIND(WARNING_SEVERITY_ERROR),
    /** The source deleted or compacted records that the consistency point needs, as during a first copy or a resync. */
    TRANSACTION_RECORDS_REMOVED(WARNING_SEVERITY_ERROR),
    /**
     * A selected topic cannot be copied, or was created again on the source, as by a reset of a Streams application. A warning in a
     * switchover.
     */
    TRANSACTION_TOPIC_NOT_COPIED(WARNING_SEVERITY_ERROR),
    /** A resync has renamed the old copy, and has not created the new one yet. */
    TRANSACTION_RESYNC_PENDING(WARNING_SEVERITY_ERROR),
    /** Transactions committed while a clock was more than a day ahead. They are dropped, and later ones are kept. */
    TRANSACTION_MISDATED(WARNING_SEVERITY_ERROR),
    /**
     * The mirror may have deleted records that a dropped transaction read. It stops delaying the source's trims when a partition is
     * 5 minutes ahead of the first dropped transaction, or the disk is full.
     */
    TRANSACTION_INPUT_TRIMMED(WARNING_SEVERITY_ERROR),
    /**
     * The offsets of a selected group may not match the consistency point, so its application can skip or repeat input. A warning
     * if the only cause is a source that was a mirror, and the link has met no transaction.
     */
    TRANSACTION_OFFSETS_UNCERTAIN(WARNING_SEVERITY_ERROR),
    /** This cluster's feature level is too low to keep transactions whole. */
    TRANSACTION_LEVEL_TOO_LOW(WARNING_SEVERITY_ERROR),
    /** The last offsets of these groups could not be committed. Check them with {@code tidemark group describe}. */
    GROUP_OFFSETS_NOT_COMMITTED(WARNING_SEVERITY_ERROR),
    /** The link has a topic filter, as after {@code mirror split}, and a transaction may also have written to another topic. */
    TRANSACTION_TOPIC_NOT_SELECTED(WARNING_SEVERITY_WARNING),
    /** The link has a group filter or {@code --no-groups}, so the application of another group can skip or repeat input. */
    TRANSACTION_GROUP_NOT_SELECTED(WARNING_SEVERITY_WARNING),
    /** The copy has a gap for which the consistency point cannot account. */
    TRANSACTION_IN_GAP(WARNING_SEVERITY_WARNING),
    /** The source is Kafka, or is or was a mirror. Each partition may keep the committed records that it has copied. */
    TRANSACTION_SOURCE_INEXACT(WARNING_SEVERITY_WARNING),
    /** A switchover waits for the source's open transactions, and nobody can write meanwhile. Stop their producers first. */
    TRANSACTION_DELAYS_SWITCH(WARNING_SEVERITY_WARNING),

    // ## Switchover
    /**
     * The old source took writes that were not moved, because it reserves no names and got a topic too late. Read them there, as
     * after a failback.
     */
    RECORDS_LEFT_ON_SOURCE(WARNING_SEVERITY_ERROR),
    /** A Kafka source cannot be made read-only. Stop its producers first. */
    SOURCE_CANNOT_BE_FENCED(WARNING_SEVERITY_WARNING),
    /** Offsets that consumers commit during the switchover are not copied. Stop them first, or accept that they repeat records. */
    LATE_COMMITS_NOT_COPIED(WARNING_SEVERITY_WARNING),
    /** The link's throttle prolongs the time in which nobody can write. */
    THROTTLE_DELAYS_SWITCH(WARNING_SEVERITY_WARNING),
    /** With {@code --redirect-clients}, producers and consumers could keep running. */
    CLIENTS_NOT_REDIRECTED(WARNING_SEVERITY_INFO),

    // ## Failback and the reversed link
    /** The old source has changes of users, quotas or ACLs that never reached this cluster. Repeat them here. */
    ACCESS_DIFFERS(WARNING_SEVERITY_ERROR),
    /** The reversed link did not copy these topics when the switch ended. Check {@code mirror describe} on the old source. */
    TOPICS_WITHOUT_STANDBY(WARNING_SEVERITY_ERROR),
    /** The reversed link does not undo the old source's changes of access, unless you pass {@code --overwrite-access}. */
    ACCESS_WITHHELD(WARNING_SEVERITY_WARNING),
    /** The reversed link undoes changes of access that only the old source has. */
    ACCESS_OVERWRITTEN(WARNING_SEVERITY_WARNING),
    /** The reversed link copies this cluster's users, quotas or ACLs to the old source. */
    ACCESS_COPIED_BACK(WARNING_SEVERITY_INFO),
    /**
     * The old source reached the offsets at which these partitions resumed. No record is lost, but a stored position may name another
     * record. Delete every {@code state.dir}, check external offsets, and raise {@code fork.offset.gap}.
     */
    OFFSET_GAP_TOO_SMALL(WARNING_SEVERITY_ERROR),
    /** An incremental failback truncates topics, which older clients do not notice. Stop the old source's consumers first. */
    CONSUMERS_MISS_TRUNCATION(WARNING_SEVERITY_WARNING),
    /** Groups on the old source keep offsets of dropped transactions, or return to the consistency point. Follow the message. */
    OLD_SOURCE_GROUPS_DIFFER(WARNING_SEVERITY_WARNING),
    /** The old source keeps these topics as {@code NAME.diverged.N} and copies them in full, so it needs the space twice. */
    COPIED_IN_FULL(WARNING_SEVERITY_WARNING),
    /** These topics of the old source were never copied, and are kept there as {@code NAME.diverged.N}. */
    TOPICS_ONLY_ON_OLD_SOURCE(WARNING_SEVERITY_WARNING),
    /** The list of unmirrored records is incomplete, or has some that both clusters have. Compare before you replay or delete. */
    UNMIRRORED_LIST_INEXACT(WARNING_SEVERITY_WARNING),
    /** The reversed link replaces a durability config of the old source. To keep the value, set it here too. */
    DURABILITY_REPLACED(WARNING_SEVERITY_WARNING),
    /** The old source cannot read this cluster, or needs credentials for it. Check {@code --reverse-source} and its credentials. */
    REVERSED_LINK_UNREACHABLE(WARNING_SEVERITY_WARNING),
    /** The filter also selects this cluster's own topics, which a later switchover makes read-only here. */
    REVERSED_LINK_COPIES_MORE(WARNING_SEVERITY_WARNING),
    /** The old source's feature level is too low for what the message names. Upgrade it first. */
    OLD_SOURCE_LEVEL_TOO_LOW(WARNING_SEVERITY_WARNING),
    /** A failback moves no writes. A switchover on the old source does. */
    WRITES_STAY_HERE(WARNING_SEVERITY_INFO),

    // ## Any switch or change of a link
    /** The link has no topic to move. Check its filters. A warning until the switch has run. */
    NO_TOPICS(WARNING_SEVERITY_ERROR),
    /** A topic, partition or group has a problem that {@code mirror describe} shows too. */
    LINK_PROBLEM(WARNING_SEVERITY_WARNING),
    /** The source has something that the link leaves out. The subject is the kind of thing. */
    LEFT_OUT(WARNING_SEVERITY_WARNING),
    /** This cluster's feature level is too low to list what the link leaves out. */
    LEFT_OUT_UNKNOWN(WARNING_SEVERITY_INFO),
    /** The writes to these topics stay on the source. Do not move a bootstrap name that their clients use. */
    TOPICS_STAY(WARNING_SEVERITY_WARNING),
    /** Both clusters take writes to topics with these names. */
    TOPICS_WRITABLE_TWICE(WARNING_SEVERITY_WARNING),
    /** A failover before a resync has caught up promotes incomplete topics. */
    RESYNC_INCOMPLETE(WARNING_SEVERITY_WARNING),
    /**
     * These changelogs get no offset gap, so the local stores of Kafka Streams can be ahead of them, after a restore too. Delete every
     * {@code state.dir}.
     */
    STREAMS_STATE_STALE(WARNING_SEVERITY_WARNING),
    /**
     * These changelogs get an offset gap, so Kafka Streams with {@code exactly_once_v2} rebuilds its stores by itself. With
     * {@code at_least_once}, delete every {@code state.dir}. A restore also names the applications' groups.
     */
    STREAMS_STATE_REBUILT(WARNING_SEVERITY_INFO),
    /**
     * These compacted topics may fill tables of Kafka Streams that have no changelog, which it does not reliably rebuild. If so, delete
     * every {@code state.dir}.
     */
    STREAMS_TABLES_STALE(WARNING_SEVERITY_WARNING),
    /** Readers of these topics get every new record, but the state that they keep elsewhere still includes the lost ones. */
    EXTERNAL_STATE_STALE(WARNING_SEVERITY_INFO),
    /** An instance of Kafka Streams that uses both clusters restores its stores only in part. Follow the message. */
    STREAMS_USES_BOTH_CLUSTERS(WARNING_SEVERITY_WARNING),
    /** The link no longer selects the topic, whose copy stays read-only. */
    TOPIC_NO_LONGER_COPIED(WARNING_SEVERITY_WARNING),
    /** A copy that leaves its link without a switch shows all its records, even those of incomplete transactions. */
    COPY_LEAVES_LINK(WARNING_SEVERITY_WARNING),
    /** The warning comes from release 0.4.0 or older, or was stored below feature level 12. Read the message. */
    UNCLASSIFIED(WARNING_SEVERITY_WARNING);

    private final WarningSeverity severity;

    WarningCode(WarningSeverity severity) {
        this.severity = severity;
    }

    /** The severity of its warnings, unless {@link Warnings#accepted} lowers it. */
    public WarningSeverity severity() {
        return severity;
    }

    /** A warning about the operation as a whole. */
    public PlanWarning of(String message) {
        return of(List.of(), message);
    }

    /** A warning about one topic, partition or group. */
    public PlanWarning of(String subject, String message) {
        return of(List.of(subject), message);
    }

    /** A warning about several topics, partitions or groups. */
    public PlanWarning of(Collection<String> subjects, String message) {
        return PlanWarning.newBuilder()
                .setCode(name())
                .setSeverity(severity)
                .addAllSubjects(subjects)
                .setMessage(message)
                .build();
    }

    /** Whether a warning has this code. */
    public boolean isCodeOf(PlanWarning warning) {
        return warning.getCode().equals(name());
    }
}
