#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Run in the sandbox: loads $IMAGE into Podman and serves Docker's API at $DOCKER_HOST.
set -euo pipefail

# The images lie on a tmpfs, which lists directories in another order than the file system that they were built on.
mkdir -p /etc/containers /var/lib/containers volumes
echo '{"default": [{"type": "insecureAcceptAnything"}]}' > /etc/containers/policy.json
printf '[storage]\ndriver = "overlay"\ngraphroot = "/var/lib/containers"\nrunroot = "/run/containers"\n' > /etc/containers/storage.conf
limit=$(ulimit -Hn)
cat > /etc/containers/containers.conf <<END
[containers]
default_ulimits = ["nofile=$limit:$limit", "nproc=4096:4096"]
seccomp_profile = "$TOOLS/debian/usr/share/containers/seccomp.json"
[network]
network_backend = "netavark"
[engine]
cgroup_manager = "cgroupfs"
conmon_env_vars = ["PATH=$PATH", "LD_LIBRARY_PATH=$LD_LIBRARY_PATH", "XTABLES_LIBDIR=$XTABLES_LIBDIR"]
conmon_path = ["$TOOLS/debian/usr/bin/conmon"]
events_logger = "file"
helper_binaries_dir = ["$TOOLS/debian/usr/lib/podman"]
lock_type = "file"
runtime = "runc"
volume_path = "$PWD/volumes"
[engine.runtimes]
runc = ["$TOOLS/debian/usr/sbin/runc"]
END

podman load --quiet --input "$IMAGE"
podman system service --time 0 "$DOCKER_HOST" > /var/log/podman.log 2>&1 &
until [ -S "${DOCKER_HOST#unix://}" ]; do sleep 0.2; done
