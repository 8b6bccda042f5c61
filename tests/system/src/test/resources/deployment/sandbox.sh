#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# sandbox.sh hosts|containers: runs the scripts whose paths arrive on standard input in private namespaces. When the input
# ends, so do all their processes, mounts, interfaces and firewall rules. The sandbox has no link to any other network.
set -euo pipefail
kind=$1

# Children of the caller's cgroups, so that the caller's limits still apply.
create_cgroups() {
    local controllers path parent
    while IFS=: read -r _ controllers path; do
        parent=/sys/fs/cgroup/${controllers#name=}${path%/}
        [ -n "$controllers" ] || parent=/sys/fs/cgroup/unified${path%/}
        [ -d "$parent" ] || continue
        mkdir "$parent/tidemark-$$"
        cgroups+=("$parent/tidemark-$$")
        [ "$controllers" != cpuset ] || cp "$parent"/cpuset.{cpus,mems} "$parent/tidemark-$$"
    done < /proc/self/cgroup
}

remove_cgroups() {
    for _ in {1..50}; do
        [ ${#cgroups[@]} -gt 0 ] || return 0
        if [ ! -d "${cgroups[0]}" ] || find "${cgroups[0]}" -depth -type d -delete; then
            cgroups=("${cgroups[@]:1}")
        else
            sleep 0.2
        fi
    done
}

if [ "${2:-}" != inside ]; then
    cgroups=()
    namespaces=(--net --mount --uts --ipc --pid --fork --kill-child --mount-proc)
    trap remove_cgroups EXIT
    if [ "$kind" = containers ]; then
        create_cgroups
        namespaces+=(--cgroup)
    fi
    (
        for cgroup in "${cgroups[@]}"; do echo $BASHPID > "$cgroup/cgroup.procs"; done
        exec unshare "${namespaces[@]}" bash "$0" "$kind" inside
    )
    exit
fi

if [ "$kind" = containers ]; then
    mount -t sysfs sysfs /sys
    mount -t tmpfs cgroups /sys/fs/cgroup
    while IFS=: read -r _ controllers _; do
        [ -n "$controllers" ] || continue
        mkdir "/sys/fs/cgroup/${controllers#name=}"
        mount -t cgroup -o "${controllers/#name=/none,name=}" cgroup "/sys/fs/cgroup/${controllers#name=}"
    done < /proc/self/cgroup
fi
for directory in /run /var/lib /var/log /var/cache /dev/shm; do
    mount -t tmpfs private $directory
done
mkdir -p /run/etc/{changes,work}
mount -t overlay -o lowerdir=/etc,upperdir=/run/etc/changes,workdir=/run/etc/work private /etc
# No namespace covers these kernel settings, and the kubelet and kube-proxy try to change them.
for directory in /proc/sys/{kernel,vm,fs} /sys/module; do
    mount --bind -o ro "$directory" "$directory"
done
mount --make-rshared /
hostname sandbox
ip link set lo up
rm -f /etc/hosts /etc/resolv.conf
echo '127.0.0.1 localhost sandbox' > /etc/hosts
touch /etc/resolv.conf

while read -r script; do
    {
        bash -euo pipefail "$script" > "$script.out" 2> "$script.err" && code=0 || code=$?
        echo "$code" > "$script.ending"
        mv "$script.ending" "$script.code"
    } < /dev/null &
done
