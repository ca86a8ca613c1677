#!/bin/bash
# The beginning of each workspace's job. The job puts its progress into its comment, and then its port, or "error: " and a reason. Everybody
# can read a comment.
: "${image?}"
say() {
  for delay in 1 2 4 8 16 32 64; do scontrol update "JobId=$SLURM_JOB_ID" "Comment=$1" && return; sleep $delay; done
  exit 1
}
fail() { say "error: $1"; exit 1; }
work=$(mktemp -d) || fail 'the disk is full'
# Editors and kernels leave daemons behind, which SLURM does not find on a machine without cgroups.
trap 'grep -lszx "CLUSTEROS_WORKSPACE=$SLURM_JOB_ID" /proc/[0-9]*/environ | cut -d/ -f3 | xargs -r kill -KILL; rm -rf "$work"' EXIT
trap exit TERM
if [ -n "$image" ]; then
  say "pulling $image"
  "${container:?}" "container-image=$image" -- true 2>"$work/errors" || fail "$(sed -n 's/^\(error\|hint\|FATAL\): *//p' "$work/errors" | paste -sd ' ')"
fi
