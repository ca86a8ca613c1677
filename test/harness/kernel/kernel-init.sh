#!/bin/bash
# PID 1 of the namespaces around a guest. It starts the kernel, mounts the guest's files at FOLDER/root, prints "ready", and ends with the
# kernel.
# usage: kernel-init.sh HOSTNAME FOLDER KERNEL OPTION...
set -euo pipefail
name=$1 folder=$2
shift 2
here=$(dirname "$0")

# The inherited mounts of other network namespaces would keep these alive.
umount --recursive --lazy /run/netns 2>/dev/null || true
# For the guest's memory, which must be executable.
mount -t tmpfs -o size=100% tmpfs /run
# The kernel's command line cannot carry a path with a space.
mount --mkdir --bind -o ro "$here/../../.." /run/checkout

# The guest takes the host's address, and this namespace becomes its router. So the lab cuts and shapes links here, as for any other
# host, even if the guest hangs. Without ARP, an interface sends to its own MAC address, so both ends of a link share one.
read -r _ _ address _ < <(ip -4 -brief address show eth0)
read -r subnet _ < <(ip route show dev eth0)
mtu=$(</sys/class/net/eth0/mtu) mac=02:ca:b1:00:00:01
# The neighbours go with the last address.
ip address add 192.0.2.5/32 dev eth0
for link in lab control; do
  ip link add "$link" address $mac mtu "$mtu" type veth peer name "$link-guest" mtu "$mtu"
  ip link set "$link" addrgenmode none arp off up
  ip link set "$link-guest" addrgenmode none arp off up
done
ip address delete "$address" dev eth0
ip route add "$subnet" dev eth0
ip route add "${address%/*}" dev lab
ip address add 192.0.2.1/30 dev control
echo 1 >/proc/sys/net/ipv4/ip_forward

options=(
  seccomp=on uml_dir=/run con=null 'con0=null,fd:1' "ubd0=$folder/disk.img" loglevel=5 systemd.show_status=error
  # transport=tap panics with SMP.
  "vec0:transport=raw,ifname=lab-guest,depth=128,gro=1,mac=$mac" "vec1:transport=raw,ifname=control-guest,depth=128,gro=1,mac=$mac"
  # Stop at the first bad page or oops, before it looks like a fault of a program.
  panic_on_taint=0xa0
  # As in the distributions' kernels. Debian 12's mount needs it for a loop device.
  bdev_allow_write_mounted=1
  rootfstype=hostfs ro init=/run/checkout/test/harness/kernel/guest-init.sh "lab_name=$name" "lab_address=$address" "lab_mtu=$mtu"
)
# The kernel needs a descriptor for each of its processes.
ulimit -n hard -c 0
# To reboot, the kernel executes its own name. With this one, the host is off afterwards, like the other kinds.
# Its console cannot be a plain file, and it signals its whole process group when it ends.
{ set +e; TMPDIR=/run setsid --wait bash -c 'exec -a true "$@"' bash "$@" "${options[@]}"; echo "Kernel exited with code $?"; } 2>&1 |
  sed --unbuffered '/^Kernel exited/q' >>"$folder/console.log" &
kernel=$!

{
  # The lab limits the time until "ready".
  until timeout -s ALRM 2 python3 -IS "$here/remote.py" true 2>/dev/null; do sleep 0.2; done
  mkdir -p "$folder/root"
  mkfifo /run/sftp
  uncached=dir_cache=no,direct_io,sshfs_sync,no_readahead,attr_timeout=0,entry_timeout=0
  # shellcheck disable=SC2094 # a named pipe
  python3 -IS "$here/remote.py" /usr/lib/openssh/sftp-server </run/sftp |
    sshfs -f -o "passive,transform_symlinks,$uncached" :/ "$folder/root" >/run/sftp &
  until [ -d "$folder/root/etc" ]; do sleep 0.05; done
  echo ready
  # A test that reads a file of a frozen guest could not even time out.
  while timeout -s ALRM 120 python3 -IS "$here/remote.py" true 2>/dev/null || (($? != 124)); do sleep 15; done
  echo 'Kernel has not answered for two minutes' >>"$folder/console.log"
} &
wait -n $kernel $!
