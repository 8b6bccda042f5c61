// SPDX-License-Identifier: Apache-2.0
package io.tidemark.warning;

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
    /** Topics and partitions that the source has created since the last contact are missing. For a changelog among them, delete {@code state.dir}. */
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
    /** The clients that the message names do not find this cluster by themselves, and may only seem idle. Restart them. */
    CLIENTS_NEED_RESTART(WARNING_SEVERITY_INFO),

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
    /** The link has met transactions, but has not stored its first consistency point, so a failover can tear them. */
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
    /** Retention or a trim on the old source deleted listed records before the failback. Restore them from a backup of that cluster. */
    UNMIRRORED_RECORDS_DELETED(WARNING_SEVERITY_WARNING),
    /** The reversed link replaces a durability config of the old source. To keep the value, set it here too. */
    DURABILITY_REPLACED(WARNING_SEVERITY_WARNING),
    /** The old source cannot read this cluster, or needs credentials for it. Check {@code --reverse-source} and its credentials. */
    REVERSED_LINK_UNREACHABLE(WARNING_SEVERITY_WARNING),
    /** The filter also selects this cluster's own topics, which a later switchover makes read-only here. */
    REVERSED_LINK_COPIES_MORE(WARNING_SEVERITY_WARNING),
    /** Only from a node that is not upgraded yet: the old source's feature level is too low for what the message names. Upgrade it first. */
    OLD_SOURCE_LEVEL_TOO_LOW(WARNING_SEVERITY_WARNING),
    /** A failback moves no writes. A switchover on the old source does. */
    WRITES_STAY_HERE(WARNING_SEVERITY_INFO),

    // ## Any switch or change of a link
    /** The link has no topic to move. Check its filters. A warning until the switch has run. */
    NO_TOPICS(WARNING_SEVERITY_ERROR),
    /** A topic, partition or group has a problem that {@code mirror describe} shows too. */
    LINK_PROBLEM(WARNING_SEVERITY_WARNING),
    /** A copy does not hide the same records as its source. [Follow the message](retractions.md#mirrors). */
    RETRACTIONS_DIFFER(WARNING_SEVERITY_WARNING),
    /** The source has something that the link leaves out. The subject is the kind of thing. */
    LEFT_OUT(WARNING_SEVERITY_WARNING),
    /** The link's failover has stored no list of what it left out. */
    LEFT_OUT_UNKNOWN(WARNING_SEVERITY_INFO),
    /** The writes to these topics stay on the source. Do not move a bootstrap name that their clients use. */
    TOPICS_STAY(WARNING_SEVERITY_WARNING),
    /** Both clusters take writes to topics with these names. After a switch, {@code mirror describe} shows it too. Unless it is intended, make one copy read-only. */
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
     * {@code at_least_once}, or after a run against a history that this cluster does not know, delete every {@code state.dir}. The
     * subjects start with the applications' groups.
     */
    STREAMS_STATE_REBUILT(WARNING_SEVERITY_INFO),
    /**
     * These compacted topics may fill tables of Kafka Streams that have no changelog, which it does not reliably rebuild. If so, delete
     * every {@code state.dir}.
     */
    STREAMS_TABLES_STALE(WARNING_SEVERITY_WARNING),
    /**
     * The old source, or the topic that a restore replaced, reached the offsets at which these partitions resume. No record is lost,
     * but a stored position may name another record. Delete every {@code state.dir}, check the groups in the message and external
     * offsets, and set {@code fork.offset.gap}.
     */
    OFFSET_GAP_TOO_SMALL(WARNING_SEVERITY_ERROR),
    /**
     * Readers of these topics get every new record, but the state that they keep elsewhere still includes the lost ones. The message
     * names the kinds of reader that stop at a lost position and need a restart.
     */
    EXTERNAL_STATE_STALE(WARNING_SEVERITY_INFO),
    /** An instance of Kafka Streams that uses both clusters restores its stores only in part. Follow the message. */
    STREAMS_USES_BOTH_CLUSTERS(WARNING_SEVERITY_WARNING),
    /** The link no longer selects the topic, whose copy stays read-only. */
    TOPIC_NO_LONGER_COPIED(WARNING_SEVERITY_WARNING),
    /** A copy that leaves its link without a switch shows all its records, even those of incomplete transactions. */
    COPY_LEAVES_LINK(WARNING_SEVERITY_WARNING),
    /** The warning was stored without a code. Read the message. */
    UNCLASSIFIED(WARNING_SEVERITY_WARNING),

    // ## Stopped copies
    /** The source no longer continues the copied log, as after an unclean election or a start from older data. The target may have the only copy of some records. {@code mirror resync} keeps it as {@code NAME.diverged.N} and copies the topic again. */
    SOURCE_TRUNCATED(WARNING_SEVERITY_ERROR),
    /** Deleted records are back on the source, usually after a start from older data. New records are still copied, but group offsets are not, and a switchover is refused. Resync the topic, or trim those offsets on the source. After a leader change, the source's retention does that. */
    SOURCE_STARTS_EARLIER(WARNING_SEVERITY_ERROR),
    /** The copy fell more than {@code delete.retention.ms} behind a compacted topic. Raise that setting on the source, then resync. */
    TOMBSTONES_EXPIRED(WARNING_SEVERITY_ERROR),
    /** The next batch is corrupt, or too large for the target. Fix the cause in the message, and copying resumes. A resync would stop at the same batch. */
    BATCH_REJECTED(WARNING_SEVERITY_ERROR),
    /** The source topic was deleted. Copying resumes if it is undeleted. */
    SOURCE_DELETED(WARNING_SEVERITY_ERROR),
    /** Another topic has the source topic's name, as after a restore. Resync to copy that one. */
    SOURCE_RECREATED(WARNING_SEVERITY_ERROR),

    // ## Records and topics in a restore
    /** With {@code --replace}, these topics lose what they got after the restored time. It stays readable in the renamed topics. */
    RECORDS_DISCARDED(WARNING_SEVERITY_LOSS),
    /** The original topics were deleted, so what they got after the restored time is in no renamed topic. A standby may have it. Within {@code delete.grace.ms}, {@code topic undelete} loses nothing. */
    RECORDS_DELETED_WITH_TOPIC(WARNING_SEVERITY_LOSS),
    /** The restored topic hides the records of this retraction, even if it was made after the restored time. */
    RETRACTION_RESTORED(WARNING_SEVERITY_INFO),
    /** A backup tool that knows no retractions had stopped copying these topics, as it does after a retraction. Repeat any retraction that the plan does not list. */
    RETRACTIONS_UNKNOWN(WARNING_SEVERITY_WARNING),
    /** This cluster lacks the original topics, so their retractions since the given time may be missing. Repeat those that the plan does not list. */
    RETRACTIONS_AS_OF(WARNING_SEVERITY_INFO),
    /** The topic would be compacted, but has retracted records and the cluster is below feature level 13, so it gets {@code cleanup.policy=delete}. Check its retention. */
    RETRACTION_ENDS_COMPACTION(WARNING_SEVERITY_WARNING),
    /** The backup lacks records or group offsets of that time, and you passed {@code --allow-gaps}. Transactions can be partial too. Choose another time. */
    BACKUP_INCOMPLETE(WARNING_SEVERITY_ERROR),
    /** A pack is missing or no index lists these offsets, and you passed {@code --allow-gaps}. Recover the object. */
    OFFSETS_LOST(WARNING_SEVERITY_ERROR),
    /** The cluster later [started from older data](backup-results.md#records-that-the-cluster-lost), before the backup had read these partitions up to the restored time. Choose a time that {@code backup list} shows. */
    LOST_IN_ROLLBACK(WARNING_SEVERITY_ERROR),
    /** The same after an unclean election. */
    LOST_IN_ELECTION(WARNING_SEVERITY_ERROR),
    /** The whole cluster was stopped at the restored time, or it started from older disks. Pass the {@code --to-time} that the message names. */
    CLUSTER_NOT_RUNNING(WARNING_SEVERITY_ERROR),
    /** A failback truncated the topic before the backup had reached the restored time. Read the records in {@code NAME.diverged.N}. */
    TRUNCATED_BY_FAILBACK(WARNING_SEVERITY_ERROR),
    /** The default time leaves out more than a minute of a topic's records. The message names the options that include them. */
    LATER_RECORDS_LEFT_OUT(WARNING_SEVERITY_ERROR),
    /** The records around the restored time have [approximate arrival times](../internals/imports.md), so the partition ends too early or too late. Choose another time, or pass {@code --to-offset}. */
    END_APPROXIMATE(WARNING_SEVERITY_ERROR),
    /** Records arrived or transactions committed while a clock was ahead, so they are left out or their input is skipped. Pass a later {@code --to-time}, as the message says. */
    CLOCK_WAS_AHEAD(WARNING_SEVERITY_ERROR),
    /** A {@code --topic} pattern matches nothing. Check {@code backup list}. */
    PATTERN_MATCHES_NOTHING(WARNING_SEVERITY_ERROR),
    /** The backup has the topic only at other times. A warning if it cannot have existed then, or had a name that you did not select. */
    TOPIC_NOT_IN_BACKUP(WARNING_SEVERITY_ERROR),
    /** The topic existed, but [no backup had read it](backup-results.md#topics-that-no-backup-has-read). The subjects are its names. */
    TOPIC_NEVER_READ(WARNING_SEVERITY_ERROR),
    /** A topic may have been created and deleted between two backups. Name each topic with {@code --topic}. A warning for a time at which the cluster did not record deletions yet. */
    TOPICS_UNKNOWN(WARNING_SEVERITY_ERROR),
    /** The topic was replaced between the two backups around the restored time. For the other one, choose an earlier or a later time. A warning if their writes show which was in use. */
    TOPIC_REPLACED(WARNING_SEVERITY_ERROR),
    /** The restored time is after a failover, so the topic has the records that the failover lost, and lacks those of the other site. Restore that site's backup. {@code --allow-mirror} makes it a warning. */
    WRITES_HAD_MOVED(WARNING_SEVERITY_ERROR),
    /** The backed-up cluster was a mirror, so records can be missing, transactions partial and group offsets older. Back up the link's source. {@code --allow-mirror} makes it a warning, and so does a promotion before the restored time. */
    BACKUP_OF_MIRROR(WARNING_SEVERITY_ERROR),
    /** A topic of this name was deleted and created again. The message gives the time that restores the earlier one. */
    EARLIER_TOPIC_LEFT_OUT(WARNING_SEVERITY_WARNING),

    // ## Transactions in a restore
    /** {@code --topic} or {@code --skip-groups} leaves out topics or group offsets that transactions write to, or that no backup has read. Restore all of them together. */
    PARTIAL_TOPICS_LEFT_OUT(WARNING_SEVERITY_ERROR),
    /** {@code --by record-time} or {@code --to-offset} selects single records of transactions. Use only {@code --to-time}. */
    PARTIAL_RECORDS_SELECTED(WARNING_SEVERITY_ERROR),
    /** The backup's filter left out a topic, or its user could not see every topic. Back up all topics, as a user with Describe on all of them. */
    PARTIAL_BACKUP_FILTERED(WARNING_SEVERITY_ERROR),
    /** The brokers' clocks differed by more than 250 ms in the backup's last 15 minutes, and the restored time is that close to its end. Pass the {@code --to-time} that the message names. */
    PARTIAL_CLOCKS_DIFFER(WARNING_SEVERITY_ERROR),
    /** A tool that does not track commits backed up the transactions. Upgrade the backup. */
    PARTIAL_OLD_BACKUP(WARNING_SEVERITY_ERROR),
    /** The cluster was rolled back while the backup had read only some partitions. Pass the {@code --to-time} that the message names. No option accepts it. */
    PARTIAL_AFTER_ROLLBACK(WARNING_SEVERITY_ERROR),
    /** Another error leaves out records, which can belong to transactions. */
    PARTIAL_RECORDS_MISSING(WARNING_SEVERITY_WARNING),

    // ## Groups in a restore
    /** Groups had not committed in a partition by the restored time, and get its first offset. */
    GROUP_STARTS_AT_BEGINNING(WARNING_SEVERITY_WARNING),
    /** The group had not committed in a partition by the restored time, and the restore cannot set its offset. [Give it a position](../operations/restore.md#groups-without-offsets). A warning with {@code --skip-groups}. */
    GROUP_WITHOUT_OFFSET(WARNING_SEVERITY_ERROR),
    /** The restore cannot name all groups that it leaves without offsets. An error only if ACLs hide groups from a restore with {@code --replace}. */
    GROUPS_UNKNOWN(WARNING_SEVERITY_ERROR),
    /** ACLs hid the group offsets from the backup, so consumers lose their positions. [Grant access](../operations/backup.md#a-secured-cluster), or pass {@code --skip-groups}. A warning if a drill only finds none. */
    NO_GROUP_OFFSETS(WARNING_SEVERITY_ERROR),
    /** Groups do not get their configs or share state, because the restoring user lacks AlterConfigs or the backup lacks them. Set them before the groups start. A warning for groups that get no offsets. */
    GROUP_CONFIGS_NOT_RESTORED(WARNING_SEVERITY_ERROR),
    /** A share group's dead-letter topic is neither in this cluster nor restored. Create it before the group starts, and with ACLs [confirm it](../guide/queues.md#failover-and-restore). A warning for groups that get no offsets. */
    DEAD_LETTER_TOPIC_MISSING(WARNING_SEVERITY_ERROR),
    /** With {@code --from-tier}, a group skips records that have expired. Restore the topic without that option. */
    GROUP_SKIPS_EXPIRED(WARNING_SEVERITY_ERROR),
    /** Groups have never committed in a partition of their topics that has records, as in the source. */
    GROUP_NEVER_COMMITTED(WARNING_SEVERITY_WARNING),
    /** These groups keep the configs that they have in this cluster. */
    GROUP_CONFIGS_KEPT(WARNING_SEVERITY_WARNING),
    /** Dead letters are written with the rights of the users who configured them, who need those rights here. */
    DEAD_LETTER_RIGHTS_NEEDED(WARNING_SEVERITY_WARNING),

    // ## The target of a restore
    /** A drill could not delete its scratch data or record its result, or its recovery point is in the future. */
    DRILL_INCOMPLETE(WARNING_SEVERITY_ERROR),
    /**
     * The ends of the replaced topics could not be read, as when a partition has no leader, so these offset gaps may be too small.
     * Unless those topics end below the first new offsets, delete every {@code state.dir} and check external offsets.
     */
    OFFSET_GAP_UNVERIFIED(WARNING_SEVERITY_ERROR),
    /** The topic's replication factor or configs differ from the backup's. */
    SETTINGS_DIFFER(WARNING_SEVERITY_WARNING),
    /** The topic was read-only, and is restored so. */
    RESTORED_READ_ONLY(WARNING_SEVERITY_WARNING),
    /** The topic was already restored to this point. Pass {@code --replace --again} to restore it again. */
    ALREADY_RESTORED(WARNING_SEVERITY_WARNING),
    /** The topic belongs to another unfinished restore. Delete it if that was abandoned. */
    OTHER_RESTORE_UNFINISHED(WARNING_SEVERITY_WARNING),
    /** A link has made topics of this cluster read-only, so the applications may run at the link's site. */
    SITE_NOT_ACTIVE(WARNING_SEVERITY_WARNING),
    /** The disks may be too small. With {@code --by record-time}, only an upper bound is known. */
    SPACE_MAY_NOT_SUFFICE(WARNING_SEVERITY_WARNING),
    /** A standby keeps the old records until you resync it. */
    STANDBY_NEEDS_RESYNC(WARNING_SEVERITY_WARNING),
    /** With {@code --from-tier}, these partitions begin later than in the backup, because of the old cluster's retention. */
    TIER_RECORDS_EXPIRED(WARNING_SEVERITY_WARNING),
    /** With {@code --from-tier}, records are still copied from the backup, for the reason given. */
    TIER_NOT_USED(WARNING_SEVERITY_WARNING),
    /** How much the restore takes over from the tier. */
    TIER_TAKEOVER(WARNING_SEVERITY_INFO),

    // ## Refusals of a restore
    /** Pass {@code --rename} to restore beside the topic, or {@code --replace} to rename it aside. */
    TOPIC_EXISTS(WARNING_SEVERITY_ERROR),
    /** The same restore has finished these topics, and clients may have written since. Pass {@code --again} to discard that too. */
    WRITTEN_SINCE_RESTORE(WARNING_SEVERITY_ERROR),
    /** Two topics would have the same name, or names that differ only in '.' and '_'. Pass {@code --rename}. */
    NAME_COLLISION(WARNING_SEVERITY_ERROR),
    /** The topic belongs to an unfinished restore with other contents. Resume that one, or delete the topic. */
    OTHER_RESTORE_HOLDS_NAME(WARNING_SEVERITY_ERROR),
    /** Restore on the link's source and resync, fail over first, or pass {@code --rename}. */
    TOPIC_IS_MIRROR(WARNING_SEVERITY_ERROR),
    /** A link keeps this name read-only here. Restore on the active site, or under a name that it does not select. */
    NAME_RESERVED_BY_LINK(WARNING_SEVERITY_ERROR),
    /** {@code --replication-factor} exceeds the number of brokers. */
    TOO_FEW_BROKERS(WARNING_SEVERITY_ERROR),
    /** Add space, select fewer topics or lower {@code --replication-factor}. */
    NOT_ENOUGH_SPACE(WARNING_SEVERITY_ERROR),
    /** {@code --from-tier} needs tiered storage, and a drill cannot use it. */
    TIER_UNAVAILABLE(WARNING_SEVERITY_ERROR),
    /** Stop the group's consumers, or pass {@code --skip-groups}. */
    GROUP_HAS_MEMBERS(WARNING_SEVERITY_ERROR),
    /** These groups have another type here than in the backup. Delete them, or pass {@code --skip-groups}. */
    GROUP_TYPE_DIFFERS(WARNING_SEVERITY_ERROR),
    /** {@code --rename} or {@code --to-offset} names a topic or partition that is not restored. */
    OPTION_NAMES_UNSELECTED(WARNING_SEVERITY_ERROR),
    /** The partition did not have the offset of {@code --to-offset} at the restored time. */
    END_OFFSET_OUT_OF_RANGE(WARNING_SEVERITY_ERROR),
    /** {@code --by record-time} can lose or revive keys of a compacted topic. Restore by arrival time, or pass {@code --force}. */
    COMPACTED_BY_RECORD_TIME(WARNING_SEVERITY_ERROR),
    /** The indexes list an offset twice or out of order. Choose an earlier time, or use a copy of the repository. */
    INDEXES_INCONSISTENT(WARNING_SEVERITY_ERROR),

    // ## Failures of a restore
    /** The location is empty or holds something else. Check {@code --repo}. */
    REPOSITORY_NOT_FOUND(WARNING_SEVERITY_ERROR),
    /** A later release wrote the repository. Restore with that release. */
    REPOSITORY_TOO_NEW(WARNING_SEVERITY_ERROR),
    /** The passphrase is missing, wrong, or given for an unencrypted repository. */
    WRONG_PASSPHRASE(WARNING_SEVERITY_ERROR),
    /** An object is missing or corrupt. Run {@code backup verify}, and choose another time or a copy of the repository. */
    REPOSITORY_CORRUPT(WARNING_SEVERITY_ERROR),
    /** The store has failed a request. The subject is the cause, such as {@code DENIED} or {@code UNAVAILABLE}. */
    STORE_FAILED(WARNING_SEVERITY_ERROR),
    /** The cluster has failed a request. The subject is its [error code](error-codes.md). */
    CLUSTER_FAILED(WARNING_SEVERITY_ERROR),
    /** The restored partition does not match the backup. Delete the topic, and restore again. */
    RESTORED_RECORDS_DIFFER(WARNING_SEVERITY_ERROR),
    /** With {@code --from-tier}, the partition's tier has changed since the plan. */
    TIER_CHANGED(WARNING_SEVERITY_ERROR),
    /** Something changed the group's offsets during the restore. Stop it, and resume. */
    GROUP_CHANGED(WARNING_SEVERITY_ERROR),
    /** The cluster has refused a group's configs. Correct the cause or set them yourself, and resume. */
    GROUP_CONFIGS_REJECTED(WARNING_SEVERITY_ERROR),
    /** Restore fewer topics at a time, or pass {@code --skip-groups}. */
    TOO_MANY_GROUP_OFFSETS(WARNING_SEVERITY_ERROR),
    /** The command was stopped. Repeat it to resume. */
    RESTORE_INTERRUPTED(WARNING_SEVERITY_ERROR),
    /** Any other failure. Read the message. */
    RESTORE_FAILED(WARNING_SEVERITY_ERROR),

    // ## What a backup lacks
    /** Records were deleted before the backup read them. Back up more often, or raise the topic's retention. */
    RECORDS_DELETED_UNREAD(WARNING_SEVERITY_ERROR),
    /** These topics were deleted before a backup had read them. */
    TOPICS_DELETED_UNREAD(WARNING_SEVERITY_ERROR),
    /** The backup of this topic ends before its deletion. Nothing shows whether it got records in between. */
    TOPIC_DELETED(WARNING_SEVERITY_WARNING),
    /** The partition no longer continues the copied log, as after a start from older data. It is copied again. */
    CLUSTER_LOST_RECORDS(WARNING_SEVERITY_ERROR),
    /** The cluster [may have lost records](backup-results.md#records-that-the-cluster-lost) before the backup read them. */
    CLUSTER_MAY_HAVE_LOST_RECORDS(WARNING_SEVERITY_ERROR),
    /** No topic matches the {@code --topic} pattern in the subject. A warning at the start of a continuous backup. */
    FILTER_MATCHES_NOTHING(WARNING_SEVERITY_ERROR),
    /** The user sees no topic, but ACLs may hide some. Grant Read on the topics to back up. */
    NO_TOPIC_VISIBLE(WARNING_SEVERITY_ERROR),
    /** The topic counts as deleted, but may have a new name that the user cannot see. Grant Read on that name. A warning if nothing shows that it still exists. */
    TOPIC_MAY_BE_HIDDEN(WARNING_SEVERITY_ERROR),
    /** Grant Read on {@code __consumer_offsets}, or pass {@code --allow-hidden-groups}. */
    GROUP_OFFSETS_HIDDEN(WARNING_SEVERITY_ERROR),
    /** Grant DescribeConfigs on all groups, or pass {@code --allow-hidden-groups}. */
    GROUP_CONFIGS_HIDDEN(WARNING_SEVERITY_ERROR),
    /** With {@code --include-users}, the cluster refused the export or is too old for it. */
    USERS_NOT_READ(WARNING_SEVERITY_ERROR),
    /** The same with {@code --include-quotas}. */
    QUOTAS_NOT_READ(WARNING_SEVERITY_ERROR),
    /** The filter leaves out these topics. */
    TOPICS_NOT_SELECTED(WARNING_SEVERITY_INFO),
    /** The cluster has topics that the user may not describe. */
    TOPICS_HIDDEN(WARNING_SEVERITY_INFO),
    /** These topics are backed up once their restore has finished. */
    TOPICS_BEING_RESTORED(WARNING_SEVERITY_INFO),
    /** The passwords of these users need {@code --include-users}. */
    PASSWORDS_NOT_INCLUDED(WARNING_SEVERITY_INFO),
    /** The passwords of administrators are never backed up. */
    ADMINISTRATORS_NOT_INCLUDED(WARNING_SEVERITY_INFO),
    /** These quotas need {@code --include-quotas}. */
    QUOTAS_NOT_INCLUDED(WARNING_SEVERITY_INFO),
    /** The backup could not find out what it leaves out. */
    EXCLUSIONS_UNKNOWN(WARNING_SEVERITY_INFO),
    /** A program's own {@code BackupSource} leaves something out. Read the message. */
    OTHER_EXCLUSION(WARNING_SEVERITY_INFO),

    // ## Retractions
    /** These fenced brokers have not confirmed the retraction. If one still runs, it can deliver the records until it has the metadata. Stop it. */
    RETRACTION_UNCONFIRMED(WARNING_SEVERITY_ERROR),
    /** A backup of these topics does not have the retraction yet, so a restore in another cluster can show the records. Run the backup, unless it runs with {@code --follow}. */
    RETRACTION_NOT_BACKED_UP(WARNING_SEVERITY_INFO),
    /** An open transaction or a silent leader keeps part of these partitions from being read, or selected records are still arriving. Run the command again later. */
    SELECTION_UNREAD(WARNING_SEVERITY_ERROR),
    /** Later records of these partitions have approximate arrival times, and may belong to the window. Check the offsets that the message lists, and select the bad ones with {@code --offsets}. */
    SELECTION_TIMES_APPROXIMATE(WARNING_SEVERITY_ERROR),
    /** The selected transactions may have other records. Select by time in all their topics, or pass {@code --allow-partial-transactions}. */
    SELECTION_SPLITS_TRANSACTIONS(WARNING_SEVERITY_WARNING),
    /** Restored, copied or compacted records may belong to transactions. Check the edges of the selection, and pass {@code --allow-partial-transactions}. */
    SELECTION_LACKS_COMMIT_TIMES(WARNING_SEVERITY_WARNING),
    /** Compaction may have removed earlier values or selected tombstones. Pass {@code --repo}, or publish the values again. */
    REVERT_VALUES_LOST(WARNING_SEVERITY_ERROR),
    /** An earlier value was not written. Raise the topic's {@code max.message.bytes}, and run the command again. */
    REVERT_VALUES_TOO_LARGE(WARNING_SEVERITY_ERROR),
    /** Keys also have records in other partitions. Pass {@code --allow-shared-keys}, and publish their good values again if readers merge partitions. */
    REVERT_KEYS_SHARED(WARNING_SEVERITY_ERROR),

    // ## A running backup
    /** A continuous backup has not caught up within {@code --timeout}. */
    BACKUP_BEHIND(WARNING_SEVERITY_WARNING),
    /** An open transaction holds up these partitions. {@code transaction list} shows it. */
    BACKUP_AWAITS_TRANSACTION(WARNING_SEVERITY_WARNING),
    /** The store or the cluster has failed a request, which the backup repeats. */
    BACKUP_RETRIES(WARNING_SEVERITY_WARNING),
    /** The backup waits to see whether the previous one is still running. */
    PREVIOUS_BACKUP_UNFINISHED(WARNING_SEVERITY_WARNING),
    /** The store cannot fence a second writer. Run one backup or prune at a time, and pass {@code --single-writer}. */
    NO_CONDITIONAL_WRITES(WARNING_SEVERITY_WARNING),
    /** The cluster was backed up to this location before. If that repository is not mounted, stop and mount it. */
    REPOSITORY_WAS_EMPTY(WARNING_SEVERITY_WARNING),
    /** The repository has less of these topics than an earlier backup reported. Unless it was repaired, it may be an older copy. */
    REPOSITORY_OUTDATED(WARNING_SEVERITY_WARNING),
    /** A failback truncated the partition. Earlier times remain restorable. */
    COPIED_AGAIN_AFTER_FAILBACK(WARNING_SEVERITY_WARNING),
    /** Tombstones may have expired unread. Back up more often than {@code delete.retention.ms}. */
    COPIED_AGAIN_FOR_TOMBSTONES(WARNING_SEVERITY_WARNING),
    /** A snapshot of the group offsets was not stored, so restores replay more of their log. */
    GROUP_SNAPSHOT_FAILED(WARNING_SEVERITY_WARNING),
    /** The cluster did not record the backup, so {@code doctor} may show an older one. */
    BACKUP_NOT_REPORTED(WARNING_SEVERITY_WARNING);

    private final WarningSeverity severity;

    WarningCode(WarningSeverity severity) {
        this.severity = severity;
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
