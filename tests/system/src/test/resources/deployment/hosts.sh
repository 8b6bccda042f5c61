#!/usr/bin/env bash
# SPDX-License-Identifier: Apache-2.0
# Run in the sandbox: creates node1.example.net to node$1.example.net, each with its own network, /etc, /mnt, /opt and /var/lib.
# "on N COMMAND" runs a command there as root, in the current directory.
set -euo pipefail
hosts=$(seq "${1:-3}")

ip link add switch type bridge
ip address add 10.77.0.254/24 dev switch
ip link set switch up
mkdir -p /run/hosts/bin /run/systemd/system
for n in $hosts; do echo "10.77.0.$n node$n.example.net node$n"; done >> /etc/hosts

cat > /run/hosts/bin/on <<'END'
#!/bin/sh
host=$1 && shift
PATH=/run/hosts/bin:/usr/sbin:/usr/bin exec nsenter --target "$(cat "/run/hosts/$host")" --net --mount --uts --wd="$PWD" "$@"
END
# Stand-ins for two programs that need a booted system: "sudo -u USER COMMAND" and "systemctl VERB [--now] UNIT".
# A service runs its ExecStart line with its user, its environment and the caller's TIDEMARK_JVM_OPTIONS. Timers never fire.
cat > /run/hosts/bin/sudo <<'END'
#!/bin/sh
user=$2 && shift 2
exec setpriv --reuid "$user" --regid "$user" --init-groups --reset-env --no-new-privs "$@"
END
cat > /run/hosts/bin/systemctl <<'END'
#!/bin/sh
name=${3:-$2}
case $1:$2:$name in daemon-reload:* | *.timer) exit 0 ;; enable:--now:*) ;; enable:* | disable:*) exit 0 ;; esac
name=${name%.service}
unit=/etc/systemd/system/$name.service pid=/run/hosts/$(hostname)-$name.pid
runs() { [ -f "$pid" ] && [ -e "/proc/$(cat "$pid")/exe" ]; }
case $1 in
    is-active) runs || exit 3 ;;
    stop | restart) ! runs || kill "$(cat "$pid")"; while runs; do sleep 0.2; done ;;
esac
if [ "$1" = stop ] || runs; then exit 0; fi
value() { sed -n "s/^$1=//p" "$unit"; }
script="set -af; $(value Environment)
. $(value EnvironmentFile | grep . || echo /dev/null)
exec setpriv --reuid $(value User) --regid $(value User) --init-groups --no-new-privs $(value ExecStart)"
cd /
set -- env -i PATH=/usr/sbin:/usr/bin "TIDEMARK_JVM_OPTIONS=$TIDEMARK_JVM_OPTIONS" sh -c "$script"
[ "$(value Type)" != oneshot ] || exec "$@"
"$@" >> "/var/log/$(hostname)-$name.log" 2>&1 < /dev/null &
echo $! > "$pid"
END
chmod +x /run/hosts/bin/*
PATH=/run/hosts/bin:$PATH

for n in $hosts; do
    mkdir -p "host$n"/{changes,work,mnt,opt,lib}
    unshare --net --mount --uts sh -ec "
        mount -t overlay -o lowerdir=/etc,upperdir=host$n/changes,workdir=host$n/work private /etc
        mount --bind host$n/mnt /mnt
        mount --bind host$n/opt /opt
        mount --bind host$n/lib /var/lib
        hostname node$n
        echo \$\$ > /run/hosts/$n
        exec sleep infinity" &
    until [ -s "/run/hosts/$n" ]; do
        kill -0 $!
        sleep 0.1
    done
    ip link add "port$n" master switch up type veth peer name eth0 netns "$(cat "/run/hosts/$n")"
    on "$n" sh -ec "ip link set lo up; ip address add 10.77.0.$n/24 dev eth0; ip link set eth0 up"
done
