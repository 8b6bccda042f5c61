// SPDX-License-Identifier: Apache-2.0
package io.tidemark.diagnostics;

/** The kind of a finding. Names are stable, so programs should match on them and not on messages. */
public enum FindingCode {
    /** The metadata quorum has no leader. */
    QUORUM_NO_LEADER(Severity.ERROR),
    /** Fewer than a majority of the voters are live. */
    QUORUM_MAJORITY_LOST(Severity.ERROR),
    /** The quorum has too few voters to tolerate a failure. */
    QUORUM_NOT_REDUNDANT(Severity.WARNING),
    /** The quorum has an even number of voters. */
    QUORUM_EVEN_SIZE(Severity.WARNING),
    /** How many voter failures the quorum tolerates. */
    QUORUM_FAULT_TOLERANCE(Severity.INFO),
    /** A voter is down, unreachable or not storing new metadata. */
    VOTER_NOT_REPLICATING(Severity.WARNING),
    /** A broker is registered but neither leads nor is in sync. */
    BROKER_FENCED(Severity.WARNING),
    /** A broker sends heartbeats, but its storage is stalled or full, or other brokers cannot reach it. */
    BROKER_DEMOTED(Severity.WARNING),
    /** An unfenced broker did not respond to the check. */
    BROKER_UNREACHABLE(Severity.WARNING),
    /** Less than 5% of a broker's disk is free for records. */
    BROKER_DISK_LOW(Severity.WARNING),
    /** The brokers' clocks differ by more than a second. */
    CLOCK_SKEW(Severity.WARNING),
    /** A partition has no leader. */
    PARTITION_OFFLINE(Severity.ERROR),
    /** A partition has too few in-sync replicas, or has them in too few racks, to accept writes with acks=all. */
    PARTITION_UNDER_MIN_ISR(Severity.ERROR),
    /** A replica of a partition is out of sync. */
    PARTITION_UNDER_REPLICATED(Severity.WARNING),
    /** A partition has had an unclean leader election, or its only replica may have lost records in a restart. */
    PARTITION_UNCLEAN_ELECTION(Severity.WARNING),
    /** A topic has a partition with one replica. */
    TOPIC_SINGLE_REPLICA(Severity.WARNING),
    /** A replicated topic can acknowledge a record that only one replica has. */
    TOPIC_MIN_ISR_ONE(Severity.WARNING),
    /** A topic needs every replica to accept writes with acks=all. */
    TOPIC_MIN_ISR_ALL(Severity.WARNING),
    /** All replicas of a partition are in one rack although the cluster has several. */
    TOPIC_SINGLE_RACK(Severity.WARNING),
    /** A topic allows unclean leader elections. */
    TOPIC_UNCLEAN_ELECTION_ENABLED(Severity.WARNING),
    /** A producer wrote with acks=0, or with acks=1 to an unflushed topic, in the last hour. */
    TOPIC_WRITTEN_WITHOUT_ACKS_ALL(Severity.WARNING),
    /** Which failures a topic tolerates. */
    TOPIC_FAULT_TOLERANCE(Severity.INFO),
    /** No topic has a recent backup, or a continuous backup has stopped, in a cluster that other machines can reach. */
    CLUSTER_NOT_BACKED_UP(Severity.ERROR),
    /** No other cluster mirrors this one, so a lost site has to be restored from the backup. */
    CLUSTER_NOT_MIRRORED(Severity.INFO),
    /** No backup of a topic is recorded, or the last one is too old. */
    TOPIC_NO_RECENT_BACKUP(Severity.WARNING),
    /** The time up to which a topic is backed up. */
    TOPIC_BACKED_UP(Severity.INFO),
    /** A topic is backed up, but the offsets of the cluster's consumer groups are not, or the caller cannot see whether they are. */
    TOPIC_BACKUP_LACKS_GROUPS(Severity.WARNING),
    /** The last restore drill of a topic failed. */
    TOPIC_RESTORE_DRILL_FAILED(Severity.WARNING),
    /** When the last restore drill of a topic passed, and how long it took. */
    TOPIC_RESTORE_DRILL_PASSED(Severity.INFO),
    /** A restore into a topic is running or was interrupted. */
    TOPIC_RESTORE_UNFINISHED(Severity.WARNING),
    /** A topic accepts writes while its retention and compaction are on hold. */
    TOPIC_CLEANUP_HELD(Severity.WARNING),
    /** No other cluster has reported that it mirrors a topic, which either lacks a recent backup or is in a cluster with mirrors. */
    TOPIC_NOT_MIRRORED(Severity.WARNING),
    /** A topic's mirror is not copying, or is more than five minutes behind. */
    TOPIC_MIRROR_BEHIND(Severity.WARNING),
    /** A topic has a current copy outside the cluster that it is written to. */
    TOPIC_SURVIVES_SITE_LOSS(Severity.INFO),
    /** The broker to stop has a replica of an offline partition. */
    STOP_BLOCKS_RECOVERY(Severity.ERROR),
    /** The broker to stop is a partition's only in-sync replica. */
    STOP_TAKES_PARTITION_OFFLINE(Severity.ERROR),
    /** Stopping the broker would take a partition below min.insync.replicas or min.insync.racks. */
    STOP_BREAKS_MIN_ISR(Severity.ERROR),
    /** The quorum would have no live majority after the broker stops. */
    STOP_LOSES_QUORUM(Severity.ERROR),
    /** The quorum is down, so the reported state of brokers and partitions is the last known one. */
    METADATA_STALE(Severity.WARNING),
    /** The last leader-loss or failover drill that covered a topic failed. */
    TOPIC_DRILL_FAILED(Severity.WARNING),
    /** A certificate that a node uses or trusts expires within 30 days. */
    CERTIFICATE_EXPIRING(Severity.WARNING),
    /** A certificate that a node uses or trusts has expired. */
    CERTIFICATE_EXPIRED(Severity.ERROR),
    /** A node rejected its changed certificate files and still uses the previous ones. */
    CERTIFICATE_RELOAD_FAILED(Severity.WARNING),
    /** A node listens beyond loopback without TLS or without ACLs. */
    NODE_UNSECURED(Severity.WARNING),
    /** A node has a certificate but still accepts plaintext. */
    SECURITY_MIGRATION_UNFINISHED(Severity.WARNING),
    /** A node did not respond to the security check. */
    NODE_SECURITY_UNKNOWN(Severity.WARNING),
    /** A broker is configured with the quorum role but is not one of the voters. */
    QUORUM_ROLE_NOT_VOTING(Severity.WARNING),
    /** A node recently refused a user that had used up its fair share of a limit. */
    USER_SHARE_EXHAUSTED(Severity.WARNING),
    /** The balancer is off although a spare broker could take over the replicas of a lost one. */
    BALANCER_OFF(Severity.INFO),
    /** The balancer cannot start a move until an operator acts. */
    BALANCER_BLOCKED(Severity.WARNING),
    /** A topic config has no effect or exceeds a limit. */
    TOPIC_CONFIG_NOT_APPLIED(Severity.WARNING),
    /** A share group's dead letters cannot be written, so their records stay unfinished. */
    DEAD_LETTERS_NOT_WRITTEN(Severity.WARNING),
    /** A transaction has been unfinished for more than ten minutes. */
    TRANSACTION_OPEN_LONG(Severity.WARNING),
    /** The topic that stores the outcomes of transactions is less durable than a user topic. */
    TRANSACTION_STATE_LESS_DURABLE(Severity.WARNING),
    /** A node responds but knows no controller, while the other nodes have one. */
    NODE_CUT_OFF(Severity.WARNING),
    /** A topic's min.insync.racks needs every rack that a partition is in, so the loss of one stops writes with acks=all. */
    TOPIC_MIN_RACKS_ALL(Severity.WARNING),
    /** How much of a tiered topic is local, in the store and waiting for its upload. */
    TOPIC_TIERED(Severity.INFO),
    /** An upload of a tiered topic has been due for more than five minutes. */
    TIER_UPLOADS_OVERDUE(Severity.WARNING),
    /** A broker cannot use the store of a tiered topic, or has found a missing or corrupt object. */
    TIER_STORE_FAILING(Severity.WARNING),
    /** Another cluster uses or owns the objects of a tiered topic, so this one does not delete them. */
    TIER_OBJECTS_SHARED(Severity.WARNING),
    /** Tiering is off, but the store still serves records that some replicas lack. */
    TIER_STILL_NEEDED(Severity.WARNING),
    /** The store may have the only copy of records that a partition lacks, as after a start from old disks. */
    TIER_RECORDS_HELD(Severity.WARNING),
    /** A broker's disk or disk quota has no room for a batch of the largest size, so the broker rejects writes. */
    BROKER_DISK_FULL(Severity.ERROR),
    /** A broker cannot delete objects that no topic uses any more, so the store keeps deleted records. */
    TIER_DELETIONS_FAILING(Severity.WARNING),
    /** A replica has corrupt or missing records that its broker has failed to repair. */
    PARTITION_CORRUPT(Severity.ERROR),
    /** A replica lost records, no complete one could replace it, and no operator has acknowledged that. */
    PARTITION_RECORDS_LOST(Severity.ERROR),
    /** Every broker of one of the cluster's two sites is fenced. */
    SITE_DOWN(Severity.WARNING),
    /** One of the two sites runs, but has no in-sync replica of some partitions. */
    SITE_OUT_OF_SYNC(Severity.WARNING),
    /** Partitions refuse writes with acks=all, because they are in sync in only one of the two sites. */
    SITE_BLOCKS_WRITES(Severity.ERROR),
    /** The cluster spans two sites, which does not protect against the loss of the whole cluster. */
    SITE_FAULT_TOLERANCE(Severity.INFO),
    /** The quorum needs the voters of one of the two sites, the others cannot reach each other, or their racks are unknown. */
    QUORUM_NEEDS_SITE(Severity.WARNING),
    /** Two voters follow the controller but cannot reach each other. */
    VOTERS_DISCONNECTED(Severity.WARNING),
    /** A topic has too few replicas in one of the two sites to accept writes with acks=all without the other. */
    TOPIC_NEEDS_SITE(Severity.WARNING),
    /** The broker to stop has its site's last in-sync replica of a partition. */
    STOP_LEAVES_ONE_SITE(Severity.ERROR),
    /** A backup or mirror of a topic lacks one of its retractions, so it would show the retracted records. */
    TOPIC_COPY_LACKS_RETRACTION(Severity.WARNING),
    /** A copy of a topic has not confirmed an erasure within two days. */
    TOPIC_ERASURE_PENDING(Severity.WARNING);

    private final Severity severity;

    FindingCode(Severity severity) {
        this.severity = severity;
    }

    /** The severity of every finding of this kind. */
    public Severity severity() {
        return severity;
    }
}
