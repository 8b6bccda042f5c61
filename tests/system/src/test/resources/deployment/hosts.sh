#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Run in the sandbox: creates node1.example.net to node3.example.net, each with its own network, /etc, /opt and /var/lib.
# "on N COMMAND" runs a command there as root, in the current directory.
set -euo pipefail

ip link add switch type bridge
ip address add 10.77.0.254/24 dev switch
ip link set switch up
mkdir -p /run/hosts/bin
for n in 1 2 3; do echo "10.77.0.$n node$n.example.net node$n"; done >> /etc/hosts

cat > /run/hosts/bin/on <<'END'
#!/bin/sh
host=$1 && shift
PATH=/run/hosts/bin:/usr/sbin:/usr/bin exec nsenter --target "$(cat "/run/hosts/$host")" --net --mount --uts --wd="$PWD" "$@"
END
# Stand-ins for two programs that need a booted system: "sudo -u USER COMMAND" and "systemctl enable --now|start|stop|is-active UNIT".
cat > /run/hosts/bin/sudo <<'END'
#!/bin/sh
user=$2 && shift 2
exec setpriv --reuid "$user" --regid "$user" --init-groups --reset-env --no-new-privs "$@"
END
cat > /run/hosts/bin/systemctl <<'END'
#!/bin/sh
unit=/etc/systemd/system/${3:-$2}.service pid=/run/hosts/$(hostname).pid
if [ "$1" = stop ]; then
    kill "$(cat "$pid")"
    exec tail --pid "$(cat "$pid")" --sleep-interval 0.2 --follow /dev/null
elif [ -f "$pid" ] && [ -d "/proc/$(cat "$pid")" ]; then
    exit 0
elif [ "$1" = is-active ]; then
    exit 3
fi
cd /
sudo -u "$(sed -n 's/^User=//p' "$unit")" env $(sed -n 's/^Environment=//p' "$unit") $(sed -n 's/^ExecStart=//p' "$unit") \
    >> "/var/log/$(hostname).log" 2>&1 &
echo $! > "$pid"
END
chmod +x /run/hosts/bin/*
PATH=/run/hosts/bin:$PATH

for n in 1 2 3; do
    mkdir -p "host$n"/{changes,work,opt,lib}
    unshare --net --mount --uts sh -ec "
        mount -t overlay -o lowerdir=/etc,upperdir=host$n/changes,workdir=host$n/work private /etc
        mount --bind host$n/opt /opt
        mount --bind host$n/lib /var/lib
        hostname node$n
        echo \$\$ > /run/hosts/$n
        exec sleep infinity" &
    until [ -s /run/hosts/$n ]; do
        kill -0 $!
        sleep 0.1
    done
    ip link add port$n master switch up type veth peer name eth0 netns "$(cat /run/hosts/$n)"
    on $n sh -ec "ip link set lo up; ip address add 10.77.0.$n/24 dev eth0; ip link set eth0 up"
done
