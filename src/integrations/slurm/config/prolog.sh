#!/bin/sh
# SLURM's Prolog. It holds a job back while the agent mounts the shared folders again. If that takes too long, SLURM requeues the job
# and drains the node. The script never touches /cluster or /scratch, where it could hang, and ends before BatchStartTimeout.
: "${gpu_jobs:?}" "${mount_unit:?}" "${generated:?}" "${mounting_file:?}" "${file_system:?}" "${client_pattern:?}" "${verified:?}" "${client_file:?}"
PATH=/usr/sbin:/usr/bin:/sbin:/bin
# A local account may be another person than the one who has this UID on the member that has submitted the job.
if [ "${SLURM_JOB_UID:-0}" -ge 100 ] && [ ! -e "$verified/$SLURM_JOB_UID" ] && grep -q "^[^:]*:[^:]*:$SLURM_JOB_UID:" /etc/passwd; then
  clash=$(clusterctl user find "$SLURM_JOB_UID" 2>&1 >/dev/null)
  # If the agent does not answer, the controller's own check at the submission has to do (controller/submitters.ts).
  if [ $? -eq 6 ]; then
    scontrol update JobId="$SLURM_JOB_ID" Comment="$(echo "$clash" | head -n 1)"
    scontrol requeuehold "$SLURM_JOB_ID" || scancel "$SLURM_JOB_ID"
    exit 1
  fi
fi
# shellcheck disable=SC2174
[ -z "$SLURM_JOB_GPUS" ] || { mkdir -p -m 700 "$gpu_jobs" && echo "$SLURM_JOB_GPUS" >"$gpu_jobs/$SLURM_JOB_ID"; }
[ -e "$mount_unit" ] || exit 0
# Every job pays for each program that is started here. In the usual case, the client that the agent has last seen still runs.
{ read -r pid <"$client_file" && read -r name <"/proc/$pid/comm"; } 2>/dev/null && [ "$name" = "$file_system" ] && [ -O "/proc/$pid" ] &&
  [ ! -e "$mounting_file" ] && grep -q " /cluster fuse.$file_system " /proc/mounts && exit 0
grep -qs "^$generated" "$mount_unit" || exit 0
for _ in $(seq 40); do
  if grep -q "^Type=$file_system" "$mount_unit"; then
    [ ! -e "$mounting_file" ] && grep -q " /cluster fuse.$file_system " /proc/mounts && pgrep --uid 0 --full "$client_pattern" >/dev/null && exit 0
  else
    grep -Eq ' /cluster nfs4? ' /proc/mounts && exit 0
  fi
  sleep 1
done
exit 1
