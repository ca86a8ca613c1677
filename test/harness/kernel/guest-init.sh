#!/bin/bash
# The first process of a guest, in place of an initramfs. It runs from this computer's files, prepares the network and the guest's disk,
# and executes systemd there. kernel-init.sh sets the variables.
set -euo pipefail
: "${lab_name:?}" "${lab_address:?}" "${lab_mtu:?}"
export PATH=/usr/sbin:/usr/bin
root=/mnt

mount -t proc proc /proc
mount -t ext4 -o noinit_itable /dev/ubda $root
mount -t tmpfs -o mode=0755,nosuid,nodev tmpfs $root/run
mount --mkdir --bind /run/checkout $root/opt/clusteros
if [ ! -e $root/etc/lab-host ]; then
  echo "$lab_name" >$root/etc/hostname
  tr -d - </proc/sys/kernel/random/uuid >$root/etc/machine-id
  # No name server can be reached, and each query would wait for its timeout.
  : >$root/etc/resolv.conf
  : >$root/etc/lab-host
  sync
fi

# The control link has a namespace of its own. The agent does not see it, and no firewall closes it.
control=/run/lab-control
: >$root$control
unshare --net=$root$control true
ip -batch - <<END
link set vec0 name eth0 mtu $lab_mtu arp off addrgenmode none
link set eth0 up
address add $lab_address brd + dev eth0
link set vec1 netns $root$control
END
nsenter --net=$root$control ip -batch - <<END
link set vec1 mtu $lab_mtu arp off up
address add 192.0.2.2/30 dev vec1
END

units=$root/run/systemd/system
mkdir -p $units/multi-user.target.wants
ln -s ../lab-commands.service $units/multi-user.target.wants
ln -s /dev/null $units/getty.target
cat >$units/lab-commands.service <<END
[Unit]
Description=Commands of the lab
DefaultDependencies=no
After=sysinit.target

[Service]
ExecStart=nsenter --net=$control python3 -IS /opt/clusteros/test/harness/kernel/remote.py --serve
OOMPolicy=continue
TasksMax=infinity
END

cd $root
pivot_root . mnt
mount -t proc proc /proc
umount --lazy /mnt
exec env -i /lib/systemd/systemd
