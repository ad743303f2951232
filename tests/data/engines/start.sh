#!/bin/sh
# start.sh ENGINE PROGRAMS: runs `docker` or `podman` from the folder of scripts/engines, with the image `bb` and the
# socket /run/engine.sock. It is process 1 of new PID, mount and cgroup namespaces, so that everything ends with it.
set -eu
mount -t overlay overlay -o "lowerdir=$2/usr:/usr" /usr
# A machine's /var/lib is an overlay, on which the engines cannot keep their containers.
mount -t tmpfs none /var/lib
mount -t tmpfs none /tmp
if [ -e /sys/fs/cgroup/cgroup.controllers ]; then
  mount -t cgroup2 none /sys/fs/cgroup
else
  mount -t tmpfs none /sys/fs/cgroup
  for controllers in $(cut -d: -f2 /proc/self/cgroup | grep -v '^name='); do
    mkdir "/sys/fs/cgroup/$controllers"
    mount -t cgroup -o "$controllers" none "/sys/fs/cgroup/$controllers"
    case $controllers in *,*) for name in $(echo "$controllers" | tr , ' '); do ln -s "$controllers" "/sys/fs/cgroup/$name"; done ;; esac
  done
  # `docker exec` and health checks fail without it.
  if grep -q name=systemd /proc/self/cgroup; then
    mkdir /sys/fs/cgroup/systemd
    mount -t cgroup -o none,name=systemd none /sys/fs/cgroup/systemd
  fi
fi
export PATH=/usr/sbin:/usr/bin TMPDIR=/tmp
mkdir -p /tmp/image/bin /etc/containers
cp /usr/bin/busybox /tmp/image/bin
for name in sh sleep false; do ln -s busybox "/tmp/image/bin/$name"; done
# A container that mounts /usr can run the machine's programs.
ln -s usr/lib usr/lib64 /tmp/image
mkdir -m 1777 /tmp/image/tmp
mkdir /tmp/image/etc
grep -E '^(root|nobody):' /etc/passwd >/tmp/image/etc/passwd
tar -C /tmp/image -cf /tmp/bb.tar .
if [ "$1" = docker ]; then
  # After SIGTERM it starts again, as at a reboot.
  while dockerd --iptables=false --ip6tables=false --ip-forward=false --ip-masq=false --bridge=none --storage-driver=vfs \
    -H unix:///run/engine.sock; do :; done &
  until docker -H unix:///run/engine.sock version >/dev/null 2>&1; do kill -0 $!; sleep 0.1; done
  docker -H unix:///run/engine.sock import /tmp/bb.tar bb
else
  echo '{"default": [{"type": "insecureAcceptAnything"}]}' >/etc/containers/policy.json
  printf '[storage]\ndriver = "vfs"\nrunroot = "/run/containers"\ngraphroot = "/var/lib/containers"\n' >/etc/containers/storage.conf
  printf '[containers]\ndefault_ulimits = []\ndefault_sysctls = []\n[engine]\ncgroup_manager = "cgroupfs"\nevents_logger = "file"\nruntime = "runc"\n' >/etc/containers/containers.conf
  podman import /tmp/bb.tar bb
  podman system service --time=0 unix:///run/engine.sock &
fi
touch /run/engine.ready
wait
