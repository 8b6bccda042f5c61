#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# The hooks of an upgrade or rollback: scale.sh before|after REPLICAS SECONDS BOOTSTRAP RELEASE NAMESPACE CLUSTER_DOMAIN
set -euo pipefail
phase=$1 replicas=$2 seconds=$3 bootstrap=$4 release=$5 namespace=$6 domain=$7
# The limit of values.schema.json.
highest_id=255

decommission() { tidemark broker decommission "$@" --bootstrap-server "$bootstrap"; }
resolves() { getent ahosts "$1.svc.$domain." > /dev/null; }

# getent reports a timeout like an unknown name, so a miss counts only if it repeats while another name resolves.
has_service() {
    for _ in 1 2 3; do
        if resolves "$1.$namespace"; then return 0; fi
        if ! resolves kubernetes.default; then
            echo "cannot resolve kubernetes.default.svc.$domain; check the cluster's DNS and the value clusterDomain" >&2
            exit 1
        fi
    done
    return 1
}

leaving=()
if [ "$phase" = before ]; then
    # Every pod has a Service, so DNS shows the current size. An upgrade that removes nothing may then repair a broken cluster.
    for ((id = replicas; ; id++)); do
        has_service "$release-$id" || break
        leaving+=("$id")
    done
    [ ${#leaving[@]} = 0 ] || decommission "${leaving[@]}" --ignore-unknown --wait --timeout "$seconds"
else
    # An earlier scale-down may have failed halfway.
    mapfile -t staying < <(seq 0 $((replicas - 1)))
    decommission "${staying[@]}" --cancel
    mapfile -t leaving < <(seq "$replicas" $highest_id)
    [ ${#leaving[@]} = 0 ] || decommission "${leaving[@]}" --ignore-unknown --wait --timeout "$seconds" --unregister
fi
