#!/bin/sh
# Runs beside a shutdown, until systemd kills it. A program that has data for a missing NFS server survives SIGKILL, and so does nfsd on a
# suspended DRBD device. Each would hold the shutdown for minutes, or for ever. Only writes that were never confirmed are given up.
: "${folder:?}" "${probe:?}" "${answered:?}" "${minors:?}" "${mute:?}"
# A failover has ended after these 90 s.
sleep 75
for _ in $(seq 100); do
  rm -f "$answered"
  {
    dd if=/dev/zero of="$probe" bs=1 count=1 oflag=nofollow,nonblock conv=fsync,notrunc
    : >"$answered"
  } 2>/dev/null &
  sleep 15
  for minor in $minors; do
    grep -qs "^$minor: .* ds:[^ ]* . s" /proc/drbd || continue
    nft "$mute" && drbdsetup detach "$minor" --force && drbdsetup resume-io "$minor"
  done
  [ -e "$answered" ] && continue
  # Each call fails the requests that are waiting at that moment.
  for _ in $(seq 60); do
    umount --force --internal-only --no-canonicalize --quiet "$folder" 2>/dev/null &
    sleep 0.5
  done
done
