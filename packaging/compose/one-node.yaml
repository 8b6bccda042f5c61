# SPDX-License-Identifier: Apache-2.0
# One node. Clients connect to localhost:9092 from this machine, and to tidemark:19092 from other containers.
# See docs/operations/containers.md.
name: tidemark-one
services:
  tidemark:
    image: ${TIDEMARK_IMAGE:-localhost/tidemark}
    environment:
      TIDEMARK_NODE_ID: 1
      TIDEMARK_CLUSTER_ID: compose-one-node
      TIDEMARK_FORMAT_IF_EMPTY: "true"
      TIDEMARK_FORMAT_ANY_FILE_SYSTEM: "true"
      TIDEMARK_CONTROLLER_QUORUM_VOTERS: 1@tidemark:9093:19092
      TIDEMARK_LISTENERS: INSIDE://0.0.0.0:19092,OUTSIDE://0.0.0.0:9092
      TIDEMARK_ADVERTISED_LISTENERS: INSIDE://tidemark:19092,OUTSIDE://localhost:9092
      TIDEMARK_INTER_BROKER_LISTENER_NAME: INSIDE
      # No TLS or logins, so the port is published on loopback only.
      TIDEMARK_INSECURE: "true"
      TIDEMARK_AUTO_CREATE_TOPICS_ENABLE: "true"
      TIDEMARK_JVM_OPTIONS: ${TIDEMARK_JVM_OPTIONS:-}
    ports: ["127.0.0.1:9092:9092"]
    volumes: ["data:/var/lib/tidemark"]
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    mem_limit: 1g
    stop_grace_period: 60s
    healthcheck:
      test: [CMD, bash, /opt/tidemark/packaging/probe, /joined]
      interval: 5s
      start_period: 60s
volumes:
  data:
