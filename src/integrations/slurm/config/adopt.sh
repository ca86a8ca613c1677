#!/bin/sh
# sshd runs this for each new session (pam_exec(8)). A session that a job has opened joins that job here: it has the job's GPUs and limits,
# and ends with it. Any other session stays a login, so that it cannot cost a job its memory. pam_slurm_adopt would act too early, so that
# pam_systemd would take the session out again.
: "${namespaces:?}" "${scopes:?}"
PATH=/usr/bin:/bin
[ "${SSH_AUTH_INFO_0%% *}" = hostbased ] || exit 0
uid=$(id -u -- "$PAM_USER") && [ "$uid" != 0 ] || exit 0
# SLURM gives NAMESPACES/[NODE/]JOB/.JOB to the job's owner.
jobs=$(find "$namespaces" -maxdepth 3 -name '.[0-9]*' -prune -uid "$uid" -printf '%f\n' 2>/dev/null | tr -d . | sort -n)
[ -n "$jobs" ] || exit 0
case $SSH_CONNECTION in *:*) family=6 ;; *) family=4 ;; esac
# The slurmd of the other member says which job has opened the connection.
# shellcheck disable=SC2086 # two addresses and their ports
caller=$(timeout 10 scontrol callerid $SSH_CONNECTION $family 2>/dev/null)
job=${caller%% *}
if echo "$jobs" | grep -qxF -- "$job"; then
  for group in "$scopes"/*slurmstepd.scope/"job_$job"/step_extern/user/task_*; do
    # The job may just have ended.
    { echo "$PPID" >"$group/cgroup.procs"; } 2>/dev/null || continue
    echo "This session is part of your job $job, and ends with it."
    exit 0
  done
fi
job=$(echo "$jobs" | tail -n 1)
echo "This login is outside of your job $job. For its GPUs and its /tmp, run: srun --jobid=$job --overlap --pty bash"
