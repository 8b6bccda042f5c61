# SPDX-License-Identifier: Apache-2.0
# Alerts for nodes that are scraped as in prometheus.yml. Page on severity "critical".
# Each runbook_url is relative to the distribution; prefix it with the address of your copy of the manual.
groups:
  - name: tidemark-availability
    rules:
      - alert: TidemarkNoActiveController
        expr: count by (cluster) (up{job="tidemark"}) unless max by (cluster) (tidemark_controller_active) == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The metadata quorum has no leader"
          runbook_url: docs/operations/alerts.md#tidemarknoactivecontroller

      - alert: TidemarkClusterVanished
        # Service discovery drops the targets of deleted pods, and every other rule needs a target.
        expr: >-
          (count by (cluster) (last_over_time(up{job="tidemark"}[24h])) unless count by (cluster) (up{job="tidemark"}))
          or (absent(up{job="tidemark"}) unless on () last_over_time(up{job="tidemark"}[24h]))
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Prometheus finds no node of the cluster"
          runbook_url: docs/operations/alerts.md#tidemarkclustervanished

      - alert: TidemarkPartitionsLeaderless
        expr: max by (cluster) (tidemark_cluster_partitions_leaderless) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions have no leader"
          runbook_url: docs/operations/alerts.md#tidemarkpartitionsleaderless

      - alert: TidemarkPartitionsUnderMinIsr
        expr: max by (cluster) (tidemark_cluster_partitions_under_min_isr - tidemark_cluster_partitions_leaderless) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions reject acks=all writes"
          runbook_url: docs/operations/alerts.md#tidemarkpartitionsunderminisr

      - alert: TidemarkRequestErrors
        expr: >-
          sum by (cluster, code)
          (rate(tidemark_request_errors_total{code=~"INTERNAL|UNKNOWN_SERVER_ERROR|LOG_OFFLINE|KAFKA_STORAGE_ERROR|DISK_FULL|NOT_ENOUGH_REPLICAS.*|REQUEST_TIMED_OUT|OVERLOADED|RESOURCE_EXHAUSTED"}[2m]))
          > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Requests keep failing with {{ $labels.code }}"
          runbook_url: docs/operations/alerts.md#tidemarkrequesterrors

  - name: tidemark-safety-margin
    rules:
      - alert: TidemarkPartitionsUnderReplicated
        expr: max by (cluster) (tidemark_cluster_partitions_under_replicated) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions are under-replicated"
          runbook_url: docs/operations/alerts.md#tidemarkpartitionsunderreplicated

      - alert: TidemarkPartitionsInOneSite
        expr: max by (cluster) (tidemark_cluster_partitions_one_site) > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value }} partitions are in sync in one site only"
          runbook_url: docs/operations/alerts.md#tidemarkpartitionsinonesite

      - alert: TidemarkNodeDown
        expr: up{job="tidemark"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          runbook_url: docs/operations/alerts.md#tidemarknodedown

      - alert: TidemarkBrokerFenced
        expr: max by (cluster) (tidemark_brokers_fenced) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} brokers are fenced"
          runbook_url: docs/operations/alerts.md#tidemarkbrokerfenced

      - alert: TidemarkBrokerDemoted
        expr: max by (cluster) (tidemark_brokers_demoted) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} brokers are demoted"
          runbook_url: docs/operations/alerts.md#tidemarkbrokerdemoted

      - alert: TidemarkNodeStalled
        expr: >-
          max by (cluster, instance) (tidemark_broker_storage_stalled or 1 -
          tidemark_scrape_source_up{source=~"disk|quorum"}) == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The storage of {{ $labels.instance }} is stalled"
          runbook_url: docs/operations/alerts.md#tidemarknodestalled

      - alert: TidemarkVoterBehind
        expr: >-
          max by (cluster, voter) (tidemark_quorum_voter_silence_seconds > 1 * 60 or (tidemark_quorum_voter_lag_entries
          > 0 and min_over_time(tidemark_quorum_voter_lag_entries[1m]) > 0))
        for: 4m
        labels:
          severity: warning
        annotations:
          summary: "Voter {{ $labels.voter }} is not replicating the metadata log"
          runbook_url: docs/operations/alerts.md#tidemarkvoterbehind

      - alert: TidemarkReplicaLag
        expr: max by (cluster, replica) (tidemark_replica_max_lag_seconds) > 5
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Broker {{ $labels.replica }} is {{ $value | humanizeDuration }} behind its leaders"
          runbook_url: docs/operations/alerts.md#tidemarkreplicalag

      - alert: TidemarkIsrFlapping
        expr: >-
          max by (cluster, instance) (changes(tidemark_isr_unplanned_shrinks_total[30m]) -
          resets(tidemark_isr_unplanned_shrinks_total[30m])) >= 4
        labels:
          severity: warning
        annotations:
          summary: "Followers of {{ $labels.instance }} keep dropping out of the ISR"
          runbook_url: docs/operations/alerts.md#tidemarkisrflapping

      - alert: TidemarkLeaderChurn
        expr: >-
          max by (cluster) (changes(tidemark_leader_elections_total{kind="unplanned"}[1h]) -
          resets(tidemark_leader_elections_total{kind="unplanned"}[1h])) >= 3
        labels:
          severity: warning
        annotations:
          summary: "Leaders have failed repeatedly in the last hour"
          runbook_url: docs/operations/alerts.md#tidemarkleaderchurn

      - alert: TidemarkUncleanElection
        expr: max by (cluster) (increase(tidemark_leader_elections_total{kind="unclean"}[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: "An unclean election may have lost acknowledged records"
          runbook_url: docs/operations/alerts.md#tidemarkuncleanelection

      - alert: TidemarkRackSpread
        expr: max by (cluster) (tidemark_partitions_rack_broken) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} partitions span too few racks"
          runbook_url: docs/operations/alerts.md#tidemarkrackspread

  - name: tidemark-resources
    rules:
      - alert: TidemarkDiskAlmostFull
        expr: tidemark_disk_free_bytes / tidemark_disk_size_bytes < 0.05
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
          runbook_url: docs/operations/alerts.md#tidemarkdiskalmostfull

      - alert: TidemarkDiskLow
        expr: tidemark_disk_free_bytes / tidemark_disk_size_bytes < 0.15
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left"
          runbook_url: docs/operations/alerts.md#tidemarkdisklow

      - alert: TidemarkLogOffline
        expr: tidemark_partitions_offline > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value }} logs have failed on {{ $labels.instance }}"
          runbook_url: docs/operations/alerts.md#tidemarklogoffline

      - alert: TidemarkLogCorruption
        expr: increase(tidemark_log_damage_found_total[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has found a corrupt log"
          runbook_url: docs/operations/alerts.md#tidemarklogcorruption

      - alert: TidemarkGroupMemoryHigh
        expr: tidemark_memory_pool_used_bytes{pool=~"group_.*"} / tidemark_memory_pool_capacity_bytes > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.pool }} budget of {{ $labels.instance }} is nearly full"
          runbook_url: docs/operations/alerts.md#tidemarkgroupmemoryhigh

  - name: tidemark-consumers-and-copies
    rules:
      - alert: TidemarkConsumerLag
        expr: max by (cluster, group, topic) (tidemark_group_lag_seconds) > 5 * 60
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind on {{ $labels.topic }}"
          runbook_url: docs/operations/alerts.md#tidemarkconsumerlag

      - alert: TidemarkConsumerWithoutCommit
        expr: max by (cluster, group, topic) (tidemark_group_partitions_without_commit) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} has no committed offset in {{ $value }} assigned partitions of {{ $labels.topic }}"
          runbook_url: docs/operations/alerts.md#tidemarkconsumerwithoutcommit

      - alert: TidemarkDeadLettersWaiting
        expr: max by (cluster, group) (tidemark_share_dead_letters_blocked) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The dead letters of share group {{ $labels.group }} cannot be written"
          runbook_url: docs/operations/alerts.md#tidemarkdeadletterswaiting

      - alert: TidemarkJobsExhausted
        expr: increase(tidemark_share_unprocessed_records_total{outcome="exhausted"}[1h]) > 0
        labels:
          severity: warning
        annotations:
          summary: "A share group gave up on jobs at their delivery limit on {{ $labels.instance }}"
          runbook_url: docs/operations/alerts.md#tidemarkjobsexhausted

      - alert: TidemarkJobsLostToRetention
        expr: increase(tidemark_share_unprocessed_records_total{outcome="lost_to_retention"}[1h]) > 0 or tidemark_group_lost_jobs > 0
        labels:
          severity: warning
        annotations:
          summary: "Unfinished jobs of a share group were deleted on {{ $labels.instance }}"
          runbook_url: docs/operations/alerts.md#tidemarkjobslosttoretention

      - alert: TidemarkArrivalTimesAhead
        expr: tidemark_arrival_ahead_seconds > 1 * 60
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Arrival times on {{ $labels.instance }} are {{ $value | humanizeDuration }} ahead, so lag in seconds is unknown"
          runbook_url: docs/operations/alerts.md#tidemarkarrivaltimesahead

      - alert: TidemarkTransactionOpenLong
        expr: max by (cluster) (tidemark_transaction_oldest_open_seconds) > 10 * 60
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "A transaction has blocked its readers for {{ $value | humanizeDuration }}"
          runbook_url: docs/operations/alerts.md#tidemarktransactionopenlong

      - alert: TidemarkTransactionOrphaned
        expr: sum by (cluster) (increase(tidemark_transaction_orphans_total[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: "Brokers aborted a transaction that no coordinator knew"
          runbook_url: docs/operations/alerts.md#tidemarktransactionorphaned

      - alert: TidemarkMirrorBehind
        # A broker reports a link without a recovery point until each of its partitions has caught up once.
        expr: >-
          max by (cluster, link) (tidemark_mirror_link_recovery_point_seconds) > 5 * 60
          or count by (cluster, link)
          (tidemark_mirror_link_partitions_stopped unless tidemark_mirror_link_recovery_point_seconds)
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "A failover of mirror {{ $labels.link }} could lose over five minutes of writes"
          runbook_url: docs/operations/alerts.md#tidemarkmirrorbehind

      - alert: TidemarkMirrorStopped
        expr: sum by (cluster, link) (tidemark_mirror_link_partitions_stopped) > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Mirror {{ $labels.link }} has stopped copying {{ $value }} partitions"
          runbook_url: docs/operations/alerts.md#tidemarkmirrorstopped

      - alert: TidemarkBackupStale
        expr: max by (cluster, topic) (tidemark_topic_backup_age_seconds) > 26 * 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The backup of {{ $labels.topic }} is {{ $value | humanizeDuration }} old"
          runbook_url: docs/operations/alerts.md#tidemarkbackupstale

      - alert: TidemarkRestoreDrillFailed
        expr: min by (cluster, topic) (tidemark_topic_restore_drill_passed) == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The last restore drill of {{ $labels.topic }} failed"
          runbook_url: docs/operations/alerts.md#tidemarkrestoredrillfailed

      - alert: TidemarkRestoreDrillOverdue
        expr: max by (cluster) (tidemark_restore_drill_age_seconds) > 8 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "No restore drill has passed in the last eight days"
          runbook_url: docs/operations/alerts.md#tidemarkrestoredrilloverdue

      - alert: TidemarkPruneOverdue
        expr: max by (cluster) (tidemark_prune_age_seconds) > 3 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "No prune of the backup has succeeded in the last three days"
          runbook_url: docs/operations/alerts.md#tidemarkpruneoverdue

  - name: tidemark-security
    rules:
      - alert: TidemarkCertificateExpiryImminent
        expr: tidemark_tls_certificate_expiry_timestamp_seconds - time() < 2 * 86400
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires within two days"
          runbook_url: docs/operations/alerts.md#tidemarkcertificateexpiryimminent

      - alert: TidemarkCertificateExpiring
        expr: tidemark_tls_certificate_expiry_timestamp_seconds - time() < 21 * 86400
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          runbook_url: docs/operations/alerts.md#tidemarkcertificateexpiring

      - alert: TidemarkCertificateReloadFailing
        expr: tidemark_tls_reload_failing == 1
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot load its changed certificate files"
          runbook_url: docs/operations/alerts.md#tidemarkcertificatereloadfailing

      - alert: TidemarkAuthenticationFailures
        expr: sum by (cluster, listener) (rate(tidemark_authentication_failures_total[2m])) > 0
        for: 3m
        labels:
          severity: warning
        annotations:
          summary: "Logins keep failing on the {{ $labels.listener }} listener"
          runbook_url: docs/operations/alerts.md#tidemarkauthenticationfailures

  - name: tidemark-tier
    rules:
      - alert: TidemarkTierStoreDown
        expr: tidemark_tier_store_up == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot use the store of tiered storage"
          runbook_url: docs/operations/alerts.md#tidemarktierstoredown

      - alert: TidemarkTierDeletionsFailing
        expr: tidemark_tier_failed_deletions > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot delete the unused objects of {{ $value }} partitions"
          runbook_url: docs/operations/alerts.md#tidemarktierdeletionsfailing

      - alert: TidemarkTierUploadsOverdue
        expr: tidemark_tier_upload_overdue_seconds > 5 * 60
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "An upload of {{ $labels.instance }} is {{ $value | humanizeDuration }} overdue"
          runbook_url: docs/operations/alerts.md#tidemarktieruploadsoverdue
