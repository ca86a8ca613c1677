#!/bin/bash
# PID 1 of a lab host. It mounts the host's private folders, prints "ready", and then only reaps orphaned processes.
# usage: host-init.sh HOSTNAME FOLDER MOUNT-POINT...
set -euo pipefail
name=$1 folder=$2
shift 2

printf %s "$name" > /proc/sys/kernel/hostname
# Unmount the inherited mounts of other network namespaces, because they would keep these namespaces alive.
umount --recursive --lazy /run/netns 2>/dev/null || true
# Keep changes to /etc, such as new users and groups, private to this host.
mkdir -p "$folder/etc-changes/upper" "$folder/etc-changes/work"
mount -t overlay -o "lowerdir=/etc,upperdir=$folder/etc-changes/upper,workdir=$folder/etc-changes/work" etc /etc
for point in "$@"; do
  mount --bind "$folder$point" "$point"
done
mount -t tmpfs -o mode=0755,nosuid,nodev tmpfs /run
mount -t tmpfs -o mode=1777,nosuid,nodev tmpfs /dev/shm
# Hosts have no cgroup controllers, because they would have to share them with this computer's systemd. But a k3s that a test starts by
# hand must be able to determine the cgroup version. If it finds a tmpfs with a "systemd" hierarchy, it assumes version 1.
mount -t tmpfs -o mode=0755,nosuid,nodev,noexec tmpfs /sys/fs/cgroup
mkdir /sys/fs/cgroup/systemd
mount -t cgroup -o none,name=systemd cgroup /sys/fs/cgroup/systemd || echo "no control groups: $name" >&2
# Commands start in this folder, so that their files, such as job output and core dumps, are private to the host.
mkdir /run/home
cd /run/home
echo ready
exec </dev/null >/dev/null 2>&1

# Orphaned processes become children of PID 1. With a trap for SIGCHLD, bash reaps every child.
trap : CHLD
trap '' HUP INT TERM
sleep infinity &
while kill -0 $! 2>/dev/null; do
  wait $! || true
done
