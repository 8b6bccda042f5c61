# SPDX-License-Identifier: Apache-2.0
# Three nodes. Clients connect to localhost:9092,localhost:9192,localhost:9292 from this machine, and to
# node1:19092,node2:19092,node3:19092 from other containers. See docs/operations/containers.md.
name: tidemark-three

x-node: &node
  image: ${TIDEMARK_IMAGE:-localhost/tidemark}
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  mem_limit: 1g
  stop_grace_period: 60s
  healthcheck:
    test: [CMD, bash, /opt/tidemark/packaging/probe, /joined]
    interval: 5s
    start_period: 60s

x-settings: &settings
  TIDEMARK_CLUSTER_ID: compose-three-nodes
  TIDEMARK_FORMAT_IF_EMPTY: "true"
  TIDEMARK_FORMAT_ANY_FILE_SYSTEM: "true"
  TIDEMARK_QUORUM_AUTO_REPLACE: "true"
  TIDEMARK_CONTROLLER_QUORUM_VOTERS: 1@node1:9093:19092,2@node2:9093:19092,3@node3:9093:19092
  TIDEMARK_LISTENERS: INSIDE://0.0.0.0:19092,OUTSIDE://0.0.0.0:9092
  TIDEMARK_INTER_BROKER_LISTENER_NAME: INSIDE
  # No TLS or logins, so the ports are published on loopback only.
  TIDEMARK_INSECURE: "true"
  TIDEMARK_AUTO_CREATE_TOPICS_ENABLE: "true"
  TIDEMARK_DEFAULT_REPLICATION_FACTOR: 3
  TIDEMARK_JVM_OPTIONS: ${TIDEMARK_JVM_OPTIONS:-}

services:
  node1:
    <<: *node
    environment:
      <<: *settings
      TIDEMARK_NODE_ID: 1
      TIDEMARK_ADVERTISED_LISTENERS: INSIDE://node1:19092,OUTSIDE://localhost:9092
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["data1:/var/lib/tidemark"]
  node2:
    <<: *node
    environment:
      <<: *settings
      TIDEMARK_NODE_ID: 2
      TIDEMARK_ADVERTISED_LISTENERS: INSIDE://node2:19092,OUTSIDE://localhost:9192
    ports: ["127.0.0.1:9192:9092"]
    volumes: ["data2:/var/lib/tidemark"]
  node3:
    <<: *node
    environment:
      <<: *settings
      TIDEMARK_NODE_ID: 3
      TIDEMARK_ADVERTISED_LISTENERS: INSIDE://node3:19092,OUTSIDE://localhost:9292
    ports: ["127.0.0.1:9292:9092"]
    volumes: ["data3:/var/lib/tidemark"]

volumes:
  data1:
  data2:
  data3:
