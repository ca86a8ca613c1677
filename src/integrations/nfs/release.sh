#!/bin/sh
# Runs beside a shutdown, until its very end. A program that has data for a missing NFS server survives SIGKILL, and so does nfsd on a
# suspended DRBD device. Each would hold the shutdown for minutes, or for ever. Only writes that were never confirmed are given up.
: "${folder:?}" "${probe:?}" "${answered:?}" "${device:?}" "${minors:?}" "${mute:?}" "${patience_s:?}" "${answer_s:?}"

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

# systemd has stopped the network, and now waits for the last programs.
trap 'give_up; exit 0' TERM
sleep "$patience_s"
for _ in $(seq 100); do
  rm -f "$answered"
  {
    dd if=/dev/zero of="$probe" bs=1 count=1 oflag=nofollow,nonblock conv=fsync,notrunc
    : >"$answered"
  } 2>/dev/null &
  sleep "$answer_s"
  for minor in $minors; do
    grep -qs "^$minor: .* ds:[^ ]* . s" /proc/drbd || continue
    # shellcheck disable=SC2016 # any user could have created DRBD's lock file
    nft "$mute" && unshare --mount sh -c 'mount -t tmpfs locks /run/lock && drbdsetup detach "$0" --force && drbdsetup resume-io "$0"' "$minor"
  done
  if [ ! -e "$answered" ] || ! is_mounted; then give_up; fi
done
