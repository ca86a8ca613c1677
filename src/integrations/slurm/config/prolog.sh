#!/bin/sh
# SLURM's Prolog. It holds a job back while the agent mounts the shared folders again. If that takes too long, SLURM requeues the job
# and drains the node. The script never touches the shared folders, where it could hang, and ends before BatchStartTimeout.
: "${gpu_jobs:?}" "${mount_unit:?}" "${generated:?}" "${verified:?}" "${refusal_mark:?}"
: "${missing_folders:?}" "${namespace_conf:?}" "${untraceable:?}"
PATH=/usr/sbin:/usr/bin:/sbin:/bin
# Prints 12_7 for a task. The last one has the ID of its whole array, whose finished tasks must not be requeued with it.
own_id() { squeue --noheader --jobs "$SLURM_JOB_ID" --Format JobID,JobArrayID:40 | awk -v id="$SLURM_JOB_ID" '$1 == id { print $2 }'; }
# Only a failure keeps the job from starting. SLURM then drains the node, which the agent undoes when it finds a recent mark.
refuse() {
  date +%s >"$refusal_mark"
  # Each further task of an array would be refused too.
  [ -z "$SLURM_ARRAY_JOB_ID" ] || scontrol hold "$SLURM_ARRAY_JOB_ID" 2>/dev/null
  scontrol update JobId="$SLURM_JOB_ID" Comment="$1"
  scontrol notify "$SLURM_JOB_ID" "$1"
  # slurmd cancels a job that cannot be requeued. If that had been done here, slurmd would try again for minutes.
  scontrol requeuehold "$(own_id)"
  exit 1
}
# This run has started before, but the controller has failed without saving that (unsaved-jobs/repeated-jobs.ts).
case $SLURM_JOB_COMMENT in *"${repeat_mark:?}${SLURM_JOB_RESTART_COUNT:-0}")
  # slurmd must have the order to end the job before the Prolog ends.
  scontrol requeue "$(own_id)" && sleep 5 && exit 0
  ;;
esac
# For unsaved-jobs/note-start.c.
[ -d "${prologs:?}" ] || mkdir -m 700 "$prologs"
echo "$SLURM_JOB_ID $SLURM_JOB_START_TIME" >"$prologs/$((SLURM_JOB_ID % ${prologs_kept:?}))"
# A local account may be another person than the one who has this UID on the member that has submitted the job.
if [ "${SLURM_JOB_UID:-0}" -ge 100 ] && [ ! -e "$verified/$SLURM_JOB_UID" ] && grep -q "^[^:]*:[^:]*:$SLURM_JOB_UID:" /etc/passwd; then
  clash=$(clusterctl user find "$SLURM_JOB_UID" 2>&1 >/dev/null)
  # If the agent does not answer, the controller's own check at the submission has to do (controller/submitters.ts).
  [ $? -ne 6 ] || refuse "$(echo "$clash" | head -n 1)"
fi
# SLURM passes the job's group on as a number. On this member, that may be another group, such as docker.
if [ "${SLURM_JOB_UID:-0}" != 0 ]; then
  case " $(id -G "$SLURM_JOB_UID" 2>/dev/null) " in
    *" $SLURM_JOB_GID "*) ;;
    *) ! group=$(getent group "$SLURM_JOB_GID") ||
      refuse "GID $SLURM_JOB_GID is the group ${group%%:*} on $SLURMD_NODENAME, and you are not in it there: submit the job without sg or newgrp" ;;
  esac
fi
# shellcheck disable=SC2174
[ -z "$SLURM_JOB_GPUS" ] || { mkdir -p -m 700 "$gpu_jobs" && echo "$SLURM_JOB_GPUS" >"$gpu_jobs/$SLURM_JOB_ID"; }
# SLURM is about to create the folders on the way to the job's output, so the task prolog could not tell that the job's own was missing.
is_folder_missing() {
  case $SLURM_JOB_WORK_DIR in
    / | /tmp | '') return 1 ;;
    /cluster/*) [ ! -e "$mount_unit" ] || return 1 ;;
    /tmp/?* | /dev/shm/?*) [ ! -e "$namespace_conf" ] || return 0 ;;
  esac
  # shellcheck disable=SC2086 # several options
  timeout --signal=KILL 5 setpriv $untraceable --reuid="$SLURM_JOB_UID" --regid="$SLURM_JOB_GID" --init-groups test ! -d "$SLURM_JOB_WORK_DIR"
}
if is_folder_missing 2>/dev/null; then install -D /dev/null "$missing_folders/$SLURM_JOB_ID"; fi
[ -e "$mount_unit" ] || exit 0
# Every job pays for each program that is started here, so the usual case comes first.
grep -q '^[^ ]* /cluster ' /proc/mounts && exit 0
grep -qs "^$generated" "$mount_unit" || exit 0
for _ in $(seq 40); do
  sleep 1
  grep -q '^[^ ]* /cluster ' /proc/mounts && exit 0
done
exit 1
