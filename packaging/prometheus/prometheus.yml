# SPDX-License-Identifier: Apache-2.0
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - tidemark-rules.yml

scrape_configs:
  # The rules and the dashboard rely on this job name and on the cluster label.
  - job_name: tidemark
    static_configs:
      # The metrics.listener of every node, including those with only the quorum role.
      - targets: ["node-1:9094", "node-2:9094", "node-3:9094"]
        labels:
          cluster: production
