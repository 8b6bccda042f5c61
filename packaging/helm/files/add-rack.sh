#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Copies a pod's properties file and adds the zone of its Kubernetes node as the rack. The image has no HTTP client but openssl.
set -euo pipefail

account=/var/run/secrets/kubernetes.io/serviceaccount
server=$KUBERNETES_SERVICE_HOST
[[ $server != *:* ]] || server=[$server]
# openssl's status depends on how the server closes the connection, so the response decides.
response=$(
    printf 'GET /api/v1/nodes/%s HTTP/1.0\r\nHost: kubernetes.default.svc\r\nAuthorization: Bearer %s\r\n\r\n' \
        "$NODE_NAME" "$(cat $account/token)" |
        timeout 30 openssl s_client -quiet -verify_quiet -verify_return_error -CAfile $account/ca.crt \
            -verify_hostname kubernetes.default.svc -connect "$server:$KUBERNETES_SERVICE_PORT"
) || true

if [[ $response != HTTP/1.?' 200 '* ]]; then
    echo "cannot read the node $NODE_NAME (${response%%$'\r'*}); check the chart's ClusterRoleBinding, or change rackFrom" >&2
    exit 1
fi
if ! [[ $response =~ \"topology\.kubernetes\.io/zone\":\ *\"([^\"]+)\" ]]; then
    echo "the node $NODE_NAME has no label topology.kubernetes.io/zone; add it, or set rackFrom=none" >&2
    exit 1
fi
{ cat "$1"; echo "broker.rack=${BASH_REMATCH[1]}"; } > "$2"
