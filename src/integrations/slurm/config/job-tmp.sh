#!/bin/sh
# SLURM's CloneNSScript (job_container.conf(5)). SLURM has given the job an empty /tmp on the system disk, which one job could fill for
# all. This script puts a folder of the user's scratch space in its place, where her limit applies. The Epilog deletes that folder.
: "${scratch:?}" "${scratch_ready:?}" "${tmpdirs:?}" "${untraceable:?}"
PATH=/usr/sbin:/usr/bin:/sbin:/bin
if [ "$1" != inside ]; then
  # The agent may not have noticed yet that /scratch is dead. A failure would drain the node, and the job has a /tmp anyway.
  [ ! -e "$scratch_ready" ] || timeout --signal=KILL 10 nsenter --mount="$SLURM_NS" "$0" inside >/dev/null 2>&1
  exit 0
fi
cd -P "$scratch/${SLURM_JOB_USER:?}" || exit
folder=$PWD/$tmpdirs/$SLURM_JOB_ID
# The path is the user's, so root mounts only the folder that it has entered, and only if no link has led elsewhere.
# shellcheck disable=SC2086 # several options
if setpriv $untraceable --reuid="$SLURM_JOB_UID" --regid="$SLURM_JOB_GID" --clear-groups mkdir -p -m 1777 "$folder" &&
  cd -P "$folder" && [ "$PWD" = "$folder" ]; then
  exec mount --no-canonicalize --bind . /tmp
fi
# A user who has reached her limit must not fill the system disk instead. This counts as the job's memory.
exec mount -t tmpfs -o nosuid,nodev tmpfs /tmp
