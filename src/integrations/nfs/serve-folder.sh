#!/bin/bash
# Exports one folder. The kernel has an NFS server for each network namespace, so this one shares no threads, name or grace period with
# that of the homes, or with one of the machine's owner.
: "${folder:?}" "${options:?}" "${name:?}" "${link:?}" "${mtu:?}" "${own_ip:?}" "${client_ip:?}" "${STATE_DIRECTORY:?}"
set -e
outside() { nsenter --net=/proc/1/ns/net "$@"; }
# Without the link, the clients wait, and never hear what a server that is half stopped would answer.
trap 'ip link delete eth0 2>/dev/null || true; rpc.nfsd 0' EXIT
trap 'exit 0' TERM

# A client reclaims its locks only from a server with the same name (RFC 8881, section 2.10.4).
echo "$name" >/proc/sys/kernel/hostname
mount -t tmpfs -o mode=700 state /var/lib/nfs
mkdir /var/lib/nfs/rpc_pipefs
mount -t rpc_pipefs sunrpc /var/lib/nfs/rpc_pipefs
mount -t nfsd nfsd /proc/fs/nfsd
touch /var/lib/nfs/etab
ip link set lo up
exportfs -i -o "$options" "$client_ip:$folder"
# A request has room for only 16 groups, so the server looks them up itself.
rpc.mountd --foreground --no-nfs-version 3 --no-udp --no-tcp --manage-gids &
nfsdcld --foreground --storagedir "$STATE_DIRECTORY" &
# The kernel waits only a second for nfsdcld, and would then forget who may reclaim locks.
for _ in {1..100}; do
  [ -z "$(find "/proc/$!/fd" -lname '*inotify')" ] || break
  sleep 0.2
done
# The default depends on the memory, but clients keep the size that they were first told.
echo 1048576 >/proc/fs/nfsd/max_block_size
# The grace period ends as soon as all clients have reclaimed their locks.
rpc.nfsd --no-nfs-version 3 --no-udp --lease-time 90 --grace-time 45 16

# The link has no address outside, where MPI and NCCL would try to use it. With one MAC address at both ends, it needs no ARP.
outside ip link delete "$link" 2>/dev/null || true
end=(address 02:00:00:00:00:49 mtu "$mtu")
ip link add eth0 "${end[@]}" type veth peer name "$link" "${end[@]}" netns 1
ip link set eth0 arp off addrgenmode none
ip link set eth0 up
ip address add "$own_ip" peer "$client_ip" dev eth0
outside ip link set "$link" arp off addrgenmode none
outside ip link set "$link" up
outside sysctl --quiet "net.ipv4.conf.$link.forwarding=1"
outside ip route add "$own_ip" dev "$link"
systemd-notify --ready

# If one of the two daemons ends, the agent starts everything again.
wait -n
exit 1
