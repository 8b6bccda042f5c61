#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# The start of every hook. It ends the hook if Kubernetes will refuse the StatefulSet. FIXED has a line NAME=VALUE for each
# value that cannot change, and the directory INSTALLED has a file for each, unless this is the first installation.
while IFS='=' read -r name wanted; do
    if [ -f "$INSTALLED/$name" ] && [ "$(cat "$INSTALLED/$name")" != "$wanted" ]; then
        echo "$name cannot change to '$wanted', because the release has '$(cat "$INSTALLED/$name")';" \
            "keep that value, or see \"Fixed values\" in docs/operations/kubernetes.md" >&2
        exit 1
    fi
done <<< "$FIXED"
