#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# The start of every hook. It ends the hook if Kubernetes will refuse the StatefulSet. FIXED has a line NAME=VALUE for each
# value that cannot change, and the directory INSTALLED has a file for each, unless this is the first installation.
# An older chart has only a node's settings there, which show two of the values.
installed() {
    if [ -f "$INSTALLED/$1" ]; then
        cat "$INSTALLED/$1"
    elif [ -f "$INSTALLED/node.properties" ] && [ "$1" = clusterId ]; then
        grep '^cluster\.id=' "$INSTALLED/node.properties" | cut -d = -f 2- | grep .
    elif [ -f "$INSTALLED/node.properties" ] && [ "$1" = voters ]; then
        sed -n 's/^controller\.quorum\.voters=//p' "$INSTALLED/node.properties" | tr , '\n' | grep -c @
    else
        return 1
    fi
}

while IFS='=' read -r name wanted; do
    if present=$(installed "$name") && [ "$present" != "$wanted" ]; then
        echo "$name cannot change to '$wanted', because the release has '$present';" \
            "keep that value, or see \"Fixed values\" in docs/operations/kubernetes.md" >&2
        exit 1
    fi
done <<< "$FIXED"
