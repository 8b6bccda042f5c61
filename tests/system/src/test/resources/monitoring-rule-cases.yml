# SPDX-License-Identifier: Apache-2.0
# Cases for promtool, with the shipped durations. RuleCasesTest runs them.
rule_files: [../../../../../packaging/prometheus/tidemark-rules.yml]
tests:
  - name: a job is overdue after its limit or if it has never run, and not after a success
    interval: 1m
    input_series:
      - {series: 'tidemark_restore_drill_age_seconds{cluster="weekly"}', values: 604000+60x30}
      - {series: 'tidemark_restore_drill_age_seconds{cluster="vanished"}', values: 691000+60x30}
      - {series: 'tidemark_restore_drill_age_seconds{cluster="never"}', values: 1790000000+60x20 0+60x9}
      - {series: 'tidemark_prune_age_seconds{cluster="daily"}', values: 86000+60x30}
      - {series: 'tidemark_prune_age_seconds{cluster="vanished"}', values: 259000+60x30}
      - {series: 'tidemark_prune_age_seconds{cluster="never"}', values: 1790000000+60x20 0+60x9}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{alertname=~".*Overdue", alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{cluster="vanished"}', value: 2}
          - {labels: '{cluster="never"}', value: 2}
      - expr: count by (cluster) (ALERTS{alertname=~".*Overdue", alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{cluster="vanished"}', value: 2}

  - name: only sustained replica lag counts, and an unknown lag hides no other
    interval: 1m
    input_series:
      - {series: 'tidemark_replica_max_lag_seconds{cluster="c", instance="a", replica="1"}', values: 0 20 40 60 0x7}
      - {series: 'tidemark_replica_max_lag_seconds{cluster="c", instance="a", replica="2"}', values: 8x10}
      - {series: 'tidemark_replica_max_lag_seconds{cluster="c", instance="b", replica="2"}', values: NaN NaN NaN NaN NaN NaN NaN}
      - {series: 'tidemark_replica_max_lag_seconds{cluster="c", instance="a", replica="3"}', values: 1x10}
    promql_expr_test:
      - expr: count by (replica) (count_over_time(ALERTS{alertname="TidemarkReplicaLag", alertstate="firing"}[10m]))
        eval_time: 6m
        exp_samples:
          - {labels: '{replica="2"}', value: 1}

  - name: an ISR flaps by the number of episodes, not of partitions or restarts of the leader
    interval: 1m
    input_series:
      - {series: 'tidemark_isr_unplanned_shrinks_total{cluster="c", instance="flapping"}', values: 0x4 1x4 2x4 3x4 4x50}
      - {series: 'tidemark_isr_unplanned_shrinks_total{cluster="c", instance="one-crash"}', values: 0x4 900 2000x60}
      - {series: 'tidemark_isr_unplanned_shrinks_total{cluster="c", instance="restarted"}', values: 7x4 0x4 1x4 0x4 1x50}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TidemarkIsrFlapping", alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{instance="flapping"}', value: 1}
      - expr: ALERTS{alertname="TidemarkIsrFlapping"}
        eval_time: 60m
        exp_samples: []

  - name: a cluster pages while all its targets are gone, but not for one pod or a short gap
    interval: 1m
    input_series:
      - {series: 'up{job="tidemark", cluster="gone", instance="a"}', values: 1x4 stale}
      - {series: 'up{job="tidemark", cluster="gone", instance="b"}', values: 1x4 stale}
      - {series: 'up{job="tidemark", cluster="shrunk", instance="a"}', values: 1x60}
      - {series: 'up{job="tidemark", cluster="shrunk", instance="b"}', values: 1x4 stale}
      - {series: 'up{job="tidemark", cluster="restarted", instance="a"}', values: 1x4 stale 1x55}
      - {series: 'up{job="tidemark", cluster="back", instance="a"}', values: 1x4 stale _x20 1x35}
    promql_expr_test:
      - expr: count by (cluster) (count_over_time(ALERTS{alertname="TidemarkClusterVanished", alertstate="firing"}[1h]))
        eval_time: 20m
        exp_samples:
          - {labels: '{cluster="gone"}', value: 1}
          - {labels: '{cluster="back"}', value: 1}
      - expr: count by (cluster) (ALERTS{alertname="TidemarkClusterVanished"})
        eval_time: 50m
        exp_samples:
          - {labels: '{cluster="gone"}', value: 1}

  - name: the only cluster pages once, and for as long as it is gone
    interval: 1m
    input_series:
      - {series: 'up{job="tidemark", cluster="gone", instance="a"}', values: 1x4 stale}
    promql_expr_test:
      - expr: count by (cluster) (ALERTS{severity="critical", alertstate="firing"})
        eval_time: 25m
        exp_samples:
          - {labels: '{cluster="gone"}', value: 1}
      - expr: count(ALERTS{severity="critical", alertstate="firing"})
        eval_time: 25h
        exp_samples:
          - {labels: '{}', value: 1}
