// SPDX-License-Identifier: Apache-2.0
package io.tidemark.engine.observe;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.function.DoubleSupplier;

/**
 * Every metric of a node. The reference page is generated from this list, and the alert rules and the dashboard are checked
 * against it. The name decides the type: {@code _total} is a counter, {@code _latency_seconds} a histogram, the rest are gauges.
 */
public enum Metric {
    CLUSTER_PARTITIONS(Section.CLUSTER, "tidemark_cluster_partitions", "Partitions of all topics"),
    CLUSTER_PARTITIONS_LEADERLESS(
            Section.CLUSTER,
            "tidemark_cluster_partitions_leaderless",
            "Partitions without a leader, which Kafka calls offline"),
    CLUSTER_PARTITIONS_UNDER_REPLICATED(
            Section.CLUSTER,
            "tidemark_cluster_partitions_under_replicated",
            "Partitions with fewer in-sync replicas than their replication factor"),
    CLUSTER_PARTITIONS_AT_MIN_ISR(
            Section.CLUSTER,
            "tidemark_cluster_partitions_at_min_isr",
            "Partitions at min.insync.replicas or min.insync.racks: one more failure can stop acks=all writes"),
    CLUSTER_PARTITIONS_UNDER_MIN_ISR(
            Section.CLUSTER,
            "tidemark_cluster_partitions_under_min_isr",
            "Partitions that reject acks=all writes, including leaderless ones"),
    CLUSTER_PARTITIONS_ONE_SITE(
            Section.CLUSTER, "tidemark_cluster_partitions_one_site", "Partitions in sync in only one of two sites"),
    CLUSTER_PARTITIONS_REASSIGNING(
            Section.CLUSTER, "tidemark_cluster_partitions_reassigning", "Partitions with a reassignment in progress"),
    PARTITIONS_RACK_BROKEN(
            Section.CLUSTER,
            "tidemark_partitions_rack_broken",
            "Partitions whose replicas span fewer racks than they could"),
    BROKERS(Section.CLUSTER, "tidemark_brokers", "Registered brokers"),
    BROKERS_FENCED(Section.CLUSTER, "tidemark_brokers_fenced", "Brokers that are stopped or have lost their lease"),
    BROKERS_DEMOTED(
            Section.CLUSTER,
            "tidemark_brokers_demoted",
            "Brokers that are demoted or on probation after a gray failure"),
    BROKERS_DECOMMISSIONED(
            Section.CLUSTER, "tidemark_brokers_decommissioned", "Decommissioned brokers that are still registered"),
    BALANCER_MOVES(Section.CLUSTER, "tidemark_balancer_moves", "Running reassignments that the balancer started"),
    BALANCER_BLOCKED(
            Section.CLUSTER,
            "tidemark_balancer_blocked",
            "Reasons why the balancer cannot start a move until an operator acts; see `tidemark balancer status`"),
    LEADER_ELECTIONS(
            Section.CLUSTER,
            "tidemark_leader_elections_total",
            "Partition leader elections: planned (shutdown, drain, rebalance, reassignment), unplanned or unclean",
            "kind"),
    TOPIC_BACKUP_AGE_SECONDS(
            Section.CLUSTER,
            "tidemark_topic_backup_age_seconds",
            "Age of the last restorable point; absent without a backup",
            "topic"),
    TOPIC_RESTORE_DRILL_PASSED(
            Section.CLUSTER,
            "tidemark_topic_restore_drill_passed",
            "1 if the last restore drill passed, 0 if it failed",
            "topic"),
    RESTORE_DRILL_AGE_SECONDS(
            Section.CLUSTER,
            "tidemark_restore_drill_age_seconds",
            "Time since a restore drill of any topic passed, or since 1970 if none has; absent without a backup"),
    PRUNE_AGE_SECONDS(
            Section.CLUSTER,
            "tidemark_prune_age_seconds",
            "Time since backup prune --record succeeded, or since 1970 if it never has; absent without a backup"),

    CONTROLLER_ACTIVE(
            Section.QUORUM, "tidemark_controller_active", "1 on the active controller, 0 on the other quorum nodes"),
    QUORUM_TERM(
            Section.QUORUM, "tidemark_quorum_term", "Raft term, which grows with each attempt to elect a controller"),
    QUORUM_VOTERS(Section.QUORUM, "tidemark_quorum_voters", "Voters of the quorum"),
    QUORUM_VOTER_LAG_ENTRIES(
            Section.QUORUM,
            "tidemark_quorum_voter_lag_entries",
            "Metadata log entries that a voter has not stored",
            "voter"),
    QUORUM_VOTER_SILENCE_SECONDS(
            Section.QUORUM,
            "tidemark_quorum_voter_silence_seconds",
            "Time since a voter last responded to the controller",
            "voter"),

    NODE_READY(Section.NODE, "tidemark_node_ready", "1 while /ready returns 200"),
    METADATA_INDEX(Section.NODE, "tidemark_metadata_index", "Last metadata log index in this node's image"),
    BROKER_LEASE_VALID(
            Section.NODE, "tidemark_broker_lease_valid", "1 while the broker has a lease from the controller"),
    BROKER_STORAGE_STALLED(
            Section.NODE,
            "tidemark_broker_storage_stalled",
            "1 while the broker's disk or one of its shards is stalled"),
    DISK_FREE_BYTES(Section.NODE, "tidemark_disk_free_bytes", "Usable space on the file system of log.dirs"),
    DISK_SIZE_BYTES(Section.NODE, "tidemark_disk_size_bytes", "Size of that file system"),
    FILE_DESCRIPTORS_OPEN(Section.NODE, "tidemark_file_descriptors_open", "Open files and connections of the process"),
    FILE_DESCRIPTORS_MAX(Section.NODE, "tidemark_file_descriptors_max", "The process's limit on them"),
    MEMORY_POOL_USED_BYTES(Section.NODE, "tidemark_memory_pool_used_bytes", "Use of a memory budget", "pool"),
    MEMORY_POOL_CAPACITY_BYTES(Section.NODE, "tidemark_memory_pool_capacity_bytes", "Size of a memory budget", "pool"),
    SCRAPE_SOURCE_UP(
            Section.NODE,
            "tidemark_scrape_source_up",
            "0 if a source (cluster, quorum, disk, replicas, groups, transactions) failed or timed out, so its metrics are absent",
            "source"),
    SCRAPE_OMITTED(
            Section.NODE,
            "tidemark_scrape_omitted",
            "Replicas, subscriptions, share partitions, topics or backups left out by metrics.replica.limit or metrics.detail.limit",
            "kind"),

    PARTITIONS(Section.BROKER, "tidemark_partitions", "Replicas on this broker"),
    PARTITIONS_LED(Section.BROKER, "tidemark_partitions_led", "Partitions that this broker leads"),
    PARTITIONS_UNDER_REPLICATED(
            Section.BROKER,
            "tidemark_partitions_under_replicated",
            "Partitions led here with a replica outside the ISR"),
    PARTITIONS_UNDER_MIN_ISR(
            Section.BROKER,
            "tidemark_partitions_under_min_isr",
            "Partitions led here with fewer than min.insync.replicas in sync"),
    PARTITIONS_LEADERLESS(
            Section.BROKER, "tidemark_partitions_leaderless", "Local replicas whose partition has no leader"),
    PARTITIONS_OFFLINE(Section.BROKER, "tidemark_partitions_offline", "Local replicas whose log has failed"),
    STRAY_LOGS(Section.BROKER, "tidemark_stray_logs", "Quarantined *.stray logs, which only the operator deletes"),
    JOURNAL_BYPASSED(Section.BROKER, "tidemark_journal_bypassed", "1 while the journal has failed or is full"),
    PARTITIONS_SIZE_BYTES(
            Section.BROKER, "tidemark_partitions_size_bytes", "Size of the live batches of all local replicas"),
    REPLICA_MAX_LAG_RECORDS(
            Section.BROKER,
            "tidemark_replica_max_lag_records",
            "A follower's largest lag in the partitions led here",
            "replica"),
    REPLICA_MAX_LAG_SECONDS(
            Section.BROKER,
            "tidemark_replica_max_lag_seconds",
            "The longest time since a follower was caught up in a partition led here",
            "replica"),
    ARRIVAL_AHEAD_SECONDS(
            Section.BROKER,
            "tidemark_arrival_ahead_seconds",
            "How far arrival times in the partitions led here lie in the future, because a leader's clock was ahead"),
    ELECTIONS_SEEN(Section.BROKER, "tidemark_elections_seen_total", "Leader changes of partitions with a replica here"),
    ISR_SHRINKS(Section.BROKER, "tidemark_isr_shrinks_total", "ISR shrinks of partitions led here"),
    ISR_UNPLANNED_SHRINKS(
            Section.BROKER,
            "tidemark_isr_unplanned_shrinks_total",
            "Those shrinks that neither a graceful shutdown nor a reassignment caused"),
    ISR_EXPANDS(Section.BROKER, "tidemark_isr_expands_total", "ISR expansions of partitions led here"),
    PARTITIONS_WENT_OFFLINE(Section.BROKER, "tidemark_partitions_went_offline_total", "Local replicas taken offline"),
    LOG_DAMAGE_FOUND(
            Section.BROKER,
            "tidemark_log_damage_found_total",
            "Corrupt logs found by the scrubber, a read or recovery"),

    LOG_START_OFFSET(Section.REPLICA, "tidemark_log_start_offset", "First offset of the log", "partition", "topic"),
    LOG_END_OFFSET(Section.REPLICA, "tidemark_log_end_offset", "Offset after the last record", "partition", "topic"),
    HIGH_WATERMARK(Section.REPLICA, "tidemark_high_watermark", "First uncommitted offset", "partition", "topic"),
    LOG_SIZE_BYTES(Section.REPLICA, "tidemark_log_size_bytes", "Size of the live batches", "partition", "topic"),
    REPLICA_LAG_RECORDS(
            Section.REPLICA,
            "tidemark_replica_lag_records",
            "Offsets that a follower lacks",
            "partition",
            "replica",
            "topic"),
    REPLICA_LAG_SECONDS(
            Section.REPLICA,
            "tidemark_replica_lag_seconds",
            "Time since a follower was last caught up",
            "partition",
            "replica",
            "topic"),

    GROUP_LAG_RECORDS(
            Section.GROUP,
            "tidemark_group_lag_records",
            "Retained records that a consumer will get from the committed offset to the high watermark, summed over partitions with unread records",
            "group",
            "topic"),
    GROUP_LAG_SECONDS(
            Section.GROUP,
            "tidemark_group_lag_seconds",
            "Time since the oldest of those records arrived at its leader; 0 without lag",
            "group",
            "topic"),
    GROUP_PARTITIONS_WITHOUT_COMMIT(
            Section.GROUP,
            "tidemark_group_partitions_without_commit",
            "Assigned partitions that have records and no committed offset, which the lag leaves out; absent if there are none",
            "group",
            "topic"),
    GROUP_MEMBERS(Section.GROUP, "tidemark_group_members", "Members of a group that has a lag series", "group"),
    GROUP_LOST_JOBS(Section.GROUP, "tidemark_group_lost_jobs", "Deleted jobs of an idle share group", "group", "topic"),
    SHARE_RECORDS_IN_FLIGHT(
            Section.GROUP,
            "tidemark_share_records_in_flight",
            "Records that the members of a share group have locked, in a partition that this broker leads",
            "group",
            "partition",
            "topic"),
    SHARE_PENDING_DEAD_LETTERS(
            Section.GROUP,
            "tidemark_share_pending_dead_letters",
            "Records of that partition whose dead letter has yet to be written",
            "group",
            "partition",
            "topic"),
    SHARE_RECORDS(
            Section.GROUP,
            "tidemark_share_records_total",
            "Records of that partition by outcome: accepted, released, rejected, exhausted, lock_expired, lost_to_retention, dead_letter_written or dead_letter_dropped",
            "group",
            "outcome",
            "partition",
            "topic"),
    SHARE_UNPROCESSED_RECORDS(
            Section.GROUP,
            "tidemark_share_unprocessed_records_total",
            "The outcomes exhausted, lost_to_retention and dead_letter_dropped of all share groups since this broker started",
            "outcome"),
    SHARE_DEAD_LETTERS_BLOCKED(
            Section.GROUP,
            "tidemark_share_dead_letters_blocked",
            "1 while a share group's dead letters cannot be written, even if it is idle; otherwise absent",
            "group"),
    SHARE_SESSIONS(
            Section.GROUP,
            "tidemark_share_sessions",
            "Open share sessions, which group.share.max.share.sessions limits"),

    TRANSACTIONS(
            Section.TRANSACTION,
            "tidemark_transactions_total",
            "Outcomes that this broker decided: committed, aborted, or forced by a timeout, an operator or a restarted producer",
            "outcome"),
    TRANSACTIONS_UNFINISHED(
            Section.TRANSACTION,
            "tidemark_transactions_unfinished",
            "Transactions that are open, or ending: decided, with markers still to write",
            "state"),
    TRANSACTION_OLDEST_OPEN_SECONDS(
            Section.TRANSACTION,
            "tidemark_transaction_oldest_open_seconds",
            "Age of the oldest transaction that is open or ending; 0 without one"),
    TRANSACTION_ORPHANS(
            Section.TRANSACTION,
            "tidemark_transaction_orphans_total",
            "Transactions aborted in this broker's partitions and groups because no coordinator knew them"),
    TRANSACTIONAL_IDS(
            Section.TRANSACTION, "tidemark_transactional_ids", "Transactional ids that this broker coordinates"),
    TRANSACTION_MEMORY_USED_RATIO(
            Section.TRANSACTION,
            "tidemark_transaction_memory_used_ratio",
            "Used part of the memory for transactional ids; new ids are refused at 1, or at a user's fair share"),

    PRODUCE_BYTES(Section.REQUEST, "tidemark_produce_bytes_total", "Batch bytes from producers"),
    FETCH_BYTES(Section.REQUEST, "tidemark_fetch_bytes_total", "Batch bytes to consumers"),
    LOG_APPENDED_BYTES(Section.REQUEST, "tidemark_log_appended_bytes_total", "Bytes appended as leader or follower"),
    PRODUCE_LATENCY_SECONDS(
            Section.REQUEST, "tidemark_produce_latency_seconds", "Time from receiving a batch to responding"),
    FETCH_LATENCY_SECONDS(
            Section.REQUEST,
            "tidemark_fetch_latency_seconds",
            "Time from receiving a fetch to responding, including the long poll"),
    REQUESTS_OVERLOADED(
            Section.REQUEST,
            "tidemark_requests_overloaded_total",
            "Requests rejected by a full queue or memory budget"),
    REQUEST_ERRORS(
            Section.REQUEST,
            "tidemark_request_errors_total",
            "Errors returned over grpc or kafka, one for each failed call or partition",
            "api",
            "code",
            "protocol"),

    TLS_CERTIFICATE_EXPIRY(
            Section.SECURITY,
            "tidemark_tls_certificate_expiry_timestamp_seconds",
            "Unix time at which a certificate in use expires",
            "certificate"),
    TLS_RELOAD_FAILURES(
            Section.SECURITY,
            "tidemark_tls_reload_failures_total",
            "Failed attempts to load changed certificate or key files"),
    TLS_RELOAD_FAILING(
            Section.SECURITY,
            "tidemark_tls_reload_failing",
            "1 while the TLS files on disk are unusable and the previous ones stay in use"),
    TLS_HANDSHAKE_FAILURES(
            Section.SECURITY,
            "tidemark_tls_handshake_failures_total",
            "Failed TLS handshakes and refused plaintext calls"),
    TLS_PLAINTEXT_CONNECTIONS(
            Section.SECURITY,
            "tidemark_tls_plaintext_connections",
            "Open gRPC and Kafka connections without TLS on a node that has a certificate"),
    AUTHENTICATION_FAILURES(Section.SECURITY, "tidemark_authentication_failures_total", "Rejected logins", "listener"),
    AUTHENTICATION_BUSY(
            Section.SECURITY, "tidemark_authentication_busy_total", "Logins that the client had to retry", "listener"),
    AUTHENTICATION_EVICTIONS(
            Section.SECURITY,
            "tidemark_authentication_evictions_total",
            "gRPC and Kafka connections closed for not logging in"),
    SHARE_REFUSALS(
            Section.SECURITY,
            "tidemark_share_refusals_total",
            "Requests and connections refused because their user had used up its fair share of a limit",
            "limit",
            "user"),
    PLAINTEXT_REQUESTS(
            Section.SECURITY,
            "tidemark_plaintext_requests_total",
            "Unencrypted requests to a node that has TLS, except probes",
            "listener"),
    ANONYMOUS_REQUESTS(
            Section.SECURITY,
            "tidemark_anonymous_requests_total",
            "Requests without a credential to a node that has TLS, except probes",
            "listener"),
    AUTHORIZATION_DENIALS(
            Section.SECURITY, "tidemark_authorization_denials_total", "Operations that the ACLs do not allow"),
    AUDIT_EVENTS_DROPPED(
            Section.SECURITY, "tidemark_audit_events_dropped_total", "Events that were left out of the audit log"),
    QUOTA_THROTTLE_TIME(
            Section.SECURITY, "tidemark_quota_throttle_seconds_total", "Delay imposed on clients by quotas", "quota"),

    MIRROR_LINK_RECOVERY_POINT_SECONDS(
            Section.MIRROR,
            "tidemark_mirror_link_recovery_point_seconds",
            "The largest recovery point of the link's partitions led here; absent if one is unknown",
            "link"),
    MIRROR_LINK_PARTITIONS_STOPPED(
            Section.MIRROR,
            "tidemark_mirror_link_partitions_stopped",
            "The link's partitions led here that need an operator to continue",
            "link"),
    MIRROR_RECOVERY_POINT_SECONDS(
            Section.MIRROR,
            "tidemark_mirror_recovery_point_seconds",
            "Seconds of source writes that a failover could lose; absent until the copy has caught up once",
            "link",
            "partition",
            "topic"),
    MIRROR_LAG_RECORDS(
            Section.MIRROR,
            "tidemark_mirror_lag_records",
            "Offsets not yet copied, as of the source's last response",
            "link",
            "partition",
            "topic"),
    MIRROR_SKIPPED_RECORDS(
            Section.MIRROR,
            "tidemark_mirror_skipped_records",
            "Offsets that the source deleted before they were copied, in the last 32 gaps",
            "link",
            "partition",
            "topic"),
    MIRROR_STOPPED(
            Section.MIRROR,
            "tidemark_mirror_stopped",
            "1 if the partition needs an operator to continue",
            "link",
            "partition",
            "topic"),
    MIRROR_FETCHED_BYTES(
            Section.MIRROR, "tidemark_mirror_fetched_bytes_total", "Bytes fetched from the source", "link"),
    MIRROR_BUFFERED_BYTES(
            Section.MIRROR,
            "tidemark_mirror_buffered_bytes",
            "Memory of batches that are requested or fetched and not yet committed"),

    TIER_STORE_UP(
            Section.TIER,
            "tidemark_tier_store_up",
            "1 if the broker is connected to its cluster's store, and the last request succeeded"),
    TIER_REMOTE_BYTES(Section.TIER, "tidemark_tier_remote_bytes", "Bytes in the store of the partitions led here"),
    TIER_BACKLOG_BYTES(
            Section.TIER,
            "tidemark_tier_backlog_bytes",
            "Bytes of the tiered partitions led here that are not uploaded yet"),
    TIER_UPLOAD_OVERDUE_SECONDS(
            Section.TIER,
            "tidemark_tier_upload_overdue_seconds",
            "The longest time that an upload has been due without success"),
    TIER_UPLOADED_BYTES(Section.TIER, "tidemark_tier_uploaded_bytes_total", "Bytes written to the store"),
    TIER_FETCHED_BYTES(Section.TIER, "tidemark_tier_fetched_bytes_total", "Bytes read from the store"),
    TIER_FAILED_DELETIONS(
            Section.TIER,
            "tidemark_tier_failed_deletions",
            "Partitions, also of deleted topics, whose unused objects the broker failed to delete at its last attempt"),
    TIER_STORE_REQUESTS(
            Section.TIER,
            "tidemark_tier_store_requests_total",
            "Requests to the store, without immediate retries. The kind is get, put, list or delete",
            "kind"),
    TIER_STORE_ERRORS(Section.TIER, "tidemark_tier_store_errors_total", "Requests that the store did not serve");

    /** The sections of the reference page. */
    public enum Section {
        CLUSTER,
        QUORUM,
        NODE,
        BROKER,
        REPLICA,
        GROUP,
        TRANSACTION,
        REQUEST,
        SECURITY,
        MIRROR,
        TIER
    }

    private final Section section;
    private final String exportedName;
    private final String help;

    @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
    private final List<String> labels;

    Metric(Section section, String exportedName, String help, String... labels) {
        this.section = section;
        this.exportedName = exportedName;
        this.help = help;
        this.labels = List.of(labels);
    }

    /** Where the reference page lists it. */
    public Section section() {
        return section;
    }

    /** The name in Prometheus. */
    public String exportedName() {
        return exportedName;
    }

    /** One line of plain text. */
    public String help() {
        return help;
    }

    /** The label names, in the order in which values are passed. */
    public List<String> labels() {
        return labels;
    }

    /** The Prometheus type. */
    public String type() {
        String otherwise = exportedName.endsWith("_latency_seconds") ? "histogram" : "gauge";
        return exportedName.endsWith("_total") ? "counter" : otherwise;
    }

    /** The name in Micrometer, which adds the suffixes of counters and timers itself. */
    public String meterName() {
        return exportedName.replaceFirst("(_total|(?<=_latency)_seconds)$", "").replace('_', '.');
    }

    /** Finds or registers a counter. It is never removed, so the label values must come from a bounded set. */
    public Counter counter(MeterRegistry registry, String... labelValues) {
        Counter.Builder counter = Counter.builder(meterName()).description(help);
        return counter.tags(tags(labelValues)).register(registry);
    }

    /** Registers a gauge. The supplier must not block; while it returns NaN, the series is absent. */
    public void gauge(MeterRegistry registry, DoubleSupplier value, String... labelValues) {
        Gauge.Builder<?> gauge = Gauge.builder(meterName(), value::getAsDouble);
        gauge.description(help).tags(tags(labelValues)).register(registry);
    }

    /** A gauge whose series change over time. */
    public MultiGauge multiGauge(MeterRegistry registry) {
        return MultiGauge.builder(meterName()).description(help).register(registry);
    }

    /** Pairs the label names with these values. */
    public Tags tags(String... labelValues) {
        checkLabels(labelValues);
        Tags tags = Tags.empty();
        for (int i = 0; i < labelValues.length; i++) {
            tags = tags.and(labels.get(i), labelValues[i]);
        }
        return tags;
    }

    void checkLabels(String... labelValues) {
        if (labelValues.length != labels.size()) {
            throw new IllegalArgumentException(exportedName + " needs values for the labels " + labels);
        }
    }
}
