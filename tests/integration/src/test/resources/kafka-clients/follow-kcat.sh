#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Usage: follow-kcat.sh BOOTSTRAP GROUP ISOLATION TOPIC... See KafkaCopiesTest.
set -euo pipefail

exec kcat -b "$1" -G "$2" -X "isolation.level=$3" -X auto.offset.reset=earliest -X auto.commit.interval.ms=100 \
    -q -u -f '%o %t\n' "${@:4}"
