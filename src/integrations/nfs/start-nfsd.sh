#!/bin/sh
# Starts the kernel's NFS server. Runs in a UTS namespace of its own.
: "${port:?}" "${name:?}"
set -e
# Clients reclaim their locks only from a server with the same name (RFC 8881, section 2.10.4).
echo "$name" >/proc/sys/kernel/hostname
# The default depends on the memory, but clients keep the size that the first server told them.
echo 1048576 >/proc/fs/nfsd/max_block_size
# A client renews its lease when a third is left, and that must outlast a gap of 20 s. The grace period can be shorter, because the agents
# make their clients notice a new server. It ends as soon as all have reclaimed their locks.
exec rpc.nfsd --no-nfs-version 3 --no-udp --port "$port" --lease-time 90 --grace-time 25 32
