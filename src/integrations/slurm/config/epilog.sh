#!/bin/sh
# SLURM's Epilog. It must not fail, because SLURM would drain the node.
: "${gpu_jobs:?}" "${ended_jobs:?}" "${epilogs_kept:?}" "${jobs_folder:?}"
PATH=/usr/sbin:/usr/bin:/sbin:/bin
rm -f "$gpu_jobs/$SLURM_JOB_ID"
# shellcheck disable=SC2174
mkdir -p -m 700 "$ended_jobs" && date "+$SLURM_JOB_ID %s" >"$ended_jobs/$((SLURM_JOB_ID % epilogs_kept))"
folder=$jobs_folder/$SLURM_JOB_ID
if { [ ! -L "$jobs_folder" ] && [ -O "$jobs_folder" ]; } && [ -d "$folder" ] && ! rmdir "$folder"; then
  # shellcheck disable=SC2016
  cd / && timeout --signal=KILL 120 setpriv --reuid="$SLURM_JOB_UID" --regid="$SLURM_JOB_GID" --clear-groups \
    sh -c 'chmod -R u+rwX "$0"; find "$0" -xdev -mindepth 1 -delete' "$folder"
  rmdir "$folder"
fi >/dev/null 2>&1
exit 0
