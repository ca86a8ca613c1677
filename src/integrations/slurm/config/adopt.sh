#!/bin/sh
# sshd runs this for each new session (pam_exec(8)). A session that a member has vouched for joins the user's job here: it has the job's
# GPUs and limits, and ends with it. pam_slurm_adopt does the same too early, so that pam_systemd would take the session out again.
: "${namespaces:?}" "${scopes:?}" "${gpu_jobs:?}"
PATH=/usr/bin:/bin
[ "${SSH_AUTH_INFO_0%% *}" = hostbased ] || exit 0
uid=$(id -u -- "$PAM_USER") && [ "$uid" != 0 ] || exit 0
chosen=
# SLURM gives NAMESPACES/[NODE/]JOB/.JOB to the job's owner. Her newest job is chosen, but one with GPUs goes before one without.
for job in $(find "$namespaces" -maxdepth 3 -name '.[0-9]*' -prune -uid "$uid" -printf '%f\n' 2>/dev/null | tr -d . | sort -n); do
  [ -e "$gpu_jobs/${chosen:-none}" ] && [ ! -e "$gpu_jobs/$job" ] || chosen=$job
done
[ -n "$chosen" ] || exit 0
for group in "$scopes"/*slurmstepd.scope/"job_$chosen"/step_extern/user/task_*; do
  # The job may just have ended.
  { echo "$PPID" >"$group/cgroup.procs"; } 2>/dev/null || continue
  echo "This session is part of your job $chosen, and ends with it."
  break
done
