#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# The first hook of an installation or upgrade: check-settings.sh SETTINGS COMPARES
# SETTINGS is the text of a node's new properties file. If COMPARES is true, the directory INSTALLED may have the present one.
set -euo pipefail

# checks.yaml has the same rule, but needs Helm to look up the installed settings.
if [ "$2" = true ] && [ -f "$INSTALLED/node.properties" ]; then
    both=$(cat "$INSTALLED/node.properties" - <<< "$1")
    if [ "$(grep -c '^ssl\.ca\.location=' <<< "$both")" = 1 ] && ! grep -q '^ssl\.node\.mode=accept' <<< "$both"; then
        echo "changing tls.enabled in one step would split the cluster; if the release has no TLS, set tls.enabled=false, or" \
            "follow docs/operations/securing-a-cluster.md, with its settings under settings" >&2
        exit 1
    fi
fi
printf '%s' "$1" > /tmp/settings
tidemark config print --config /tmp/settings > /dev/null
