#!/bin/sh
# Runs beside a shutdown, until its very end. A program that has data for a missing NFS server survives SIGKILL, and so does nfsd on a
# suspended DRBD device. Each would hold the shutdown for minutes, or for ever. Only writes that were never confirmed are given up.
: "${folder:?}" "${probe?}" "${answered:?}" "${device:?}" "${minors?}" "${mute:?}" "${waits_for_failover:?}" "${port:?}"

is_mounted() { grep -qs " $folder nfs" /proc/1/mounts; }

give_up() {
  # Since Linux 6.5. This also reaches a file system that only a user's mount namespace still has.
  [ ! -e "/sys/fs/nfs/$device/shutdown" ] || echo 1 >"/sys/fs/nfs/$device/shutdown"
  # Each call fails the requests that are waiting at that moment.
  for _ in $(seq 30); do
    is_mounted || return
    umount --force --internal-only --no-canonicalize --quiet "$folder" 2>/dev/null &
    sleep 0.5
  done
}

# Starts a request, which creates $answered when it has ended.
ask() {
  rm -f "$answered"
  {
    if [ -n "$probe" ]; then
      dd if=/dev/zero of="$probe" bs=1 count=1 oflag=nofollow,nonblock conv=fsync,notrunc
    else
      stat --file-system "$folder" >/dev/null
    fi
    : >"$answered"
  } 2>/dev/null &
}

suspended_minors() {
  for minor in $minors; do ! grep -qs "^$minor: .* ds:[^ ]* . s" /proc/drbd || echo "$minor"; done
}

free_disks() {
  for minor in $(suspended_minors); do
    # shellcheck disable=SC2016 # any user could have created DRBD's lock file
    nft "$mute" && unshare --mount sh -c 'mount -t tmpfs locks /run/lock && drbdsetup detach "$0" --force && drbdsetup resume-io "$0"' "$minor"
  done
}

# A server that is only slow still acknowledges our packets. The last number of the timer counts the retransmissions (ss(8)).
has_link() { ss -Htno state established "( dport = :$port or dport = :2049 )" | grep -Eqv 'timer:\(on,[^,]*,([3-9]|[0-9]{2})\)'; }

# Does not wait for a server that is plainly gone.
hurry() {
  strikes=0
  for _ in 1 2 3 4 5; do
    ask
    sleep 3
    if [ -n "$(suspended_minors)" ] || { [ ! -e "$answered" ] && ! has_link; }; then strikes=$((strikes + 1)); else strikes=0; fi
    if [ $strikes -ge 2 ]; then
      free_disks
      give_up
      return
    fi
  done
}

# systemd has stopped the network, and now waits for the last programs.
trap 'give_up; exit 0' TERM
# A failover has ended after 90 s.
if $waits_for_failover; then sleep 75; else hurry; fi
for _ in $(seq 100); do
  ask
  sleep 15
  free_disks
  if [ ! -e "$answered" ] || ! is_mounted; then give_up; fi
done
