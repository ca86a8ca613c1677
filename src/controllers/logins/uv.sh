#!/bin/bash
# Runs uv, with the environments of shared projects on this machine's own disk (src/jobs/uv.ts).
lines=$("${job_program:?}" prepare-uv "${uv:?}" "$@" </dev/null) || exit
mapfile -t changes < <(printf %s "$lines")
exec env "${changes[@]}" "$uv" "$@"
