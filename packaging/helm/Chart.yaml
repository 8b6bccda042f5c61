apiVersion: v2
name: tidemark
description: A Tidemark cluster that serves gRPC and Kafka's protocol, without an operator
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.27.0-0"
