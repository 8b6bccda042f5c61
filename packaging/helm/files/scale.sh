#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# The hooks of an upgrade or rollback: scale.sh before|after REPLICAS MAX_REPLICAS SECONDS BOOTSTRAP RELEASE NAMESPACE CLUSTER_DOMAIN
set -euo pipefail
phase=$1 replicas=$2 max_replicas=$3 seconds=$4 bootstrap=$5 release=$6 namespace=$7 domain=$8

decommission() { tidemark broker decommission "$@" --bootstrap-server "$bootstrap"; }
resolves() { getent ahosts "$1.svc.$domain." > /dev/null; }

leaving=()
if [ "$phase" = before ]; then
    # Every pod has a Service, so DNS shows the current size. An upgrade that removes nothing may then repair a broken cluster.
    if ! resolves kubernetes.default; then
        echo "cannot resolve kubernetes.default.svc.$domain; check the cluster's DNS and the value clusterDomain" >&2
        exit 1
    fi
    for ((id = replicas; ; id++)); do
        resolves "$release-$id.$namespace" || break
        leaving+=("$id")
    done
    [ ${#leaving[@]} = 0 ] || decommission "${leaving[@]}" --ignore-unknown --wait --timeout "$seconds"
else
    # An earlier scale-down may have failed halfway.
    mapfile -t staying < <(seq 0 $((replicas - 1)))
    decommission "${staying[@]}" --cancel
    mapfile -t leaving < <(seq "$replicas" $((max_replicas - 1)))
    [ ${#leaving[@]} = 0 ] || decommission "${leaving[@]}" --ignore-unknown --wait --timeout "$seconds" --unregister
fi
