// SPDX-License-Identifier: Apache-2.0
package io.tidemark.metadata.image;

/**
 * Feature levels: the formats and decisions that all nodes of a cluster must support. The level is part of the image. A
 * new cluster starts at the highest level of its software. An existing one keeps its level for a while after its
 * last older node has gone, so that older nodes can return until then. It is never lowered, and a node that does not support it
 * cannot join.
 *
 * <p>Nodes serve only from {@link #OLDEST_SERVED}. The levels up to that one are for the quorum, which decides the commands in an old log
 * by the rules of their time.
 */
public final class FeatureLevel {
    /** What there was before levels were written down. */
    public static final int FIRST = 1;

    /** Moves of partitions may have a limit. */
    public static final int THROTTLED_MOVES = 2;

    /** Brokers may be drained. */
    public static final int DRAINED_BROKERS = 3;

    /** The image may hold keyed tables. Also enables the commands, election rules and formats introduced with them. */
    public static final int METADATA_TABLES = 4;

    /** Topic states, imports and replicated arrival times, which restore and the mirror need. */
    public static final int TOPIC_STATES = 5;

    /** Kafka endpoints in the image, Kafka groups in the offsets topic, and the topic configs added with them. */
    public static final int KAFKA_PROTOCOL = 5;

    /** Users, ACLs and quotas in the image. */
    public static final int SECURITY = 6;

    /** Leader-loss drills and their receipts. */
    public static final int DRILLS = 6;

    /** The ids of recent drills are kept, so that a retried request cannot create a canary topic twice. */
    public static final int USED_DRILL_IDS = 7;

    /** A topic records the mirror links that have made it read-only, and a failback can truncate it. */
    public static final int FENCES_AND_TRUNCATIONS = 8;

    /** A user's password verifiers are stored with the most recently set first. */
    public static final int NEWEST_PASSWORD = 8;

    /** Every topic config and value that Kafka accepts, and its replication throttles. */
    public static final int KAFKA_CONFIGS = 8;

    /** Brokers that were shut down gracefully get replicas if there are too few others, as those that crashed do. */
    public static final int STOPPED_REPLICAS = 8;

    /** A backup can lower or withdraw the restorable point that it reported. */
    public static final int BACKUP_LOCATIONS = 8;

    /** Quotas by client id, and on the time for handling requests. */
    public static final int CLIENT_QUOTAS = 8;

    /** The user of a group and the creator of a partition are stored, for their fair shares. */
    public static final int STORED_SHARES = 8;

    /** Producer ids that do not repeat in another cluster, or in a copy of this one. */
    public static final int PRODUCER_STATE = 8;

    /** Transactional batches, their markers and pending offsets, and the topic of the transaction coordinators. */
    public static final int TRANSACTIONS = 9;

    /** Replica moves that the controller starts by itself, decommissioned brokers and granted stops. */
    public static final int SELF_REPAIR = 9;

    /** The quorum refuses topics under the names that a mirror link copies or has taken over. */
    public static final int OWNED_NAMES = 11;

    /** Topics can keep their records in an object store. */
    public static final int TIERED_STORAGE = 11;

    /** The quorum records when topics and links are created, and when topics are deleted. */
    public static final int TOPIC_LIFETIMES = 11;

    /** Links copy passwords, quotas and ACLs of every type, and the quorum records prunes. */
    public static final int STANDBY_ACCESS = 11;

    /** Topics can require that their in-sync replicas span several racks. */
    public static final int MIN_INSYNC_RACKS = 11;

    /** Clients follow a switch: promotions are recorded and raise the leader epochs, and an old source stores a redirect. */
    public static final int FOLLOWING_CLIENTS = 11;

    /** The limits on client connections can be stored as cluster configs. */
    public static final int CONNECTION_LIMITS = 11;

    /** Groups have configs. */
    public static final int GROUP_CONFIGS = 11;

    /** A link and the fences of its source topics record when it failed over. */
    public static final int FAILOVER_TIMES = 11;

    /** When a candidate of a partition below its minimum ISR loses its disk, the replicas that were out of sync become candidates too. */
    public static final int LAGGING_CANDIDATES = 11;

    /** The candidates of a partition outlast a change of its minimum ISR, unless the ISR meets the new one. */
    public static final int LASTING_CANDIDATES = 11;

    /** A reassignment can complete while a replica that it neither adds nor removes is out of sync. */
    public static final int MOVES_PAST_ABSENT_REPLICAS = 12;

    /** The rate limits of tiered storage can be stored as cluster configs. */
    public static final int TIER_RATES = 12;

    /** A cluster without uploaded records can take a new tier id, for a new store. */
    public static final int NEW_TIER_STORES = 12;

    /** A tier's row keeps its end from when tiering was turned off, even after it is turned on again. */
    public static final int DROPPED_TIERS = 12;

    /** Copied dead-letter configs store the id of the topic that was copied with them. */
    public static final int DEAD_LETTER_TOPIC_IDS = 12;

    /** A link stores the names of the topics whose writes stay on its source. */
    public static final int STAYING_NAMES = 12;

    /** After tiering is turned off, the store serves the records that some replicas have on disk and others lack. */
    public static final int GRADUAL_TIER_EXIT = 12;

    /** A decommission records that the tier has confirmed the broker's records. */
    public static final int CHECKED_DECOMMISSIONS = 12;

    /** Any broker can report a lost object of the tier, and replace it from its disk. */
    public static final int REPAIRS_BY_REPLICAS = 12;

    /** A promoted topic records whether and when it has failed over, which outlasts its link. */
    public static final int FAILED_OVER_TOPICS = 12;

    /** After a switch, a link claims a name on its old source before its own cluster creates a topic. */
    public static final int NAME_CLAIMS = 12;

    /** The quorum records its controllers' terms, by which copies recognize a start from older disks. */
    public static final int CONTROLLER_TERMS = 12;

    /** Topics can skip offsets in a failover or a restore. */
    public static final int OFFSET_GAPS = 12;

    /** Records can be retracted, which hides them from consumers. */
    public static final int RETRACTIONS = 12;

    /** One cluster can span two sites, with {@code primary.rack}. */
    public static final int TWO_SITES = 12;

    /** The level from which a rolling upgrade starts. A node sees no image below it, because the controller first migrates such a cluster. */
    public static final int OLDEST_SERVED = 12;

    /** The safe defaults that need every node: flushed topics, a grace after deletion, and what older nodes cannot read. */
    public static final int SAFE_DEFAULTS = 13;

    /** Retractions have bitmaps, apply to compacted topics, and are kept for backups after a prune or a purge. */
    public static final int SCATTERED_RETRACTIONS = 13;

    /** A topic's status has its ancestors. */
    public static final int TOPIC_ANCESTORS = 13;

    /** A broker registers its own limit on partitions. */
    public static final int PARTITION_LIMITS = 13;

    /** A tier's row opens only for a leader that has seen tiering turned on the last time. */
    public static final int FENCED_TIER_OPENING = 13;

    /** The highest level that this software supports. */
    public static final int LATEST = 13;

    /** The remedy when this release meets running nodes of a cluster below {@link #OLDEST_SERVED}. */
    public static final String HOW_TO_MIGRATE = "stop all nodes, then start them with this release;"
            + " for a rolling upgrade, first bring every node to release 0.5.0 and run `tidemark features upgrade`";

    private FeatureLevel() {}

    /** The level that a message names; one that names none is of the first. */
    public static int of(int written) {
        return written == 0 ? FIRST : written;
    }

    /** One line on a cluster whose level this software does not support; it says what to do. */
    public static String unsupported(int clusterLevel) {
        return "the cluster's feature level is " + clusterLevel + " and this software supports up to " + LATEST
                + ": start the node with the newer software";
    }
}
