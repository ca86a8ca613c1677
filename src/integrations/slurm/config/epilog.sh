#!/bin/sh
# SLURM's Epilog. It must not fail, because SLURM would drain the node.
: "${gpu_jobs:?}" "${ended_jobs:?}" "${epilogs_kept:?}" "${scratch:?}" "${scratch_ready:?}" "${tmpdirs:?}" "${scopes:?}" "${untraceable:?}" "${namespaces:?}"
: "${missing_folders:?}"
PATH=/usr/sbin:/usr/bin:/sbin:/bin
# Programs are left if slurmstepd has died, or has given up on a fork bomb.
for each in "$scopes"/*slurmstepd.scope/"job_$SLURM_JOB_ID"/step_*/user/cgroup.kill; do [ ! -e "$each" ] || echo 1 >"$each"; done
# So is the job's namespace. It would keep the memory of its /dev/shm, and the job could not run here again.
for each in "$namespaces/${SLURM_JOB_ID:?}" "$namespaces/$SLURMD_NODENAME/$SLURM_JOB_ID"; do
  # A node can have a number as its name, and its folder has the namespaces of all its jobs.
  [ "$each" != "$namespaces/$SLURMD_NODENAME" ] || continue
  [ ! -d "$each" ] || { umount --lazy "$each"; rm -rf --one-file-system "$each"; }
done
[ ! -e "$gpu_jobs/$SLURM_JOB_ID" ] || rm -f "$gpu_jobs/$SLURM_JOB_ID"
[ ! -e "$missing_folders/$SLURM_JOB_ID" ] || rm -f "$missing_folders/$SLURM_JOB_ID"
[ -d "$ended_jobs" ] || mkdir -m 700 "$ended_jobs"
date "+$SLURM_JOB_ID %s" >"$ended_jobs/$((SLURM_JOB_ID % epilogs_kept))"
[ -e "$scratch_ready" ] && cd / || exit 0
exec >/dev/null 2>&1
# shellcheck disable=SC2086 # several options
as_user() { timeout --signal=KILL 120 setpriv $untraceable --reuid="$SLURM_JOB_UID" --regid="$SLURM_JOB_GID" --clear-groups "$@"; }
tmpdir=$scratch/$SLURM_JOB_USER/$tmpdirs/$SLURM_JOB_ID
as_user rm -rf --one-file-system "$tmpdir"
# shellcheck disable=SC2016
[ $? != 1 ] || as_user sh -c 'chmod -R u+rwX "$0"; rm -rf --one-file-system "$0"' "$tmpdir"
exit 0
