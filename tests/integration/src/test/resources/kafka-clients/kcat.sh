#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Usage: kcat.sh BOOTSTRAP TOPIC CODEC... See KafkaClientMatrixTest.
set -euo pipefail

bootstrap=$1
topic=$2
shift 2
for codec in "$@"; do
    printf "$codec%.0s" {1..1000} | kcat -P -b "$bootstrap" -t "$topic" -k "$codec" -z "$codec"
done
kcat -b "$bootstrap" -G "$topic" -X auto.offset.reset=earliest -X max.partition.fetch.bytes=1 -e -f '%o %k\n' "$topic"
