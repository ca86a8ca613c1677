#!/bin/bash
# Runs uv, with the environments of shared projects on this machine's own disk (src/jobs/uv.ts).
_lines=$("${_job_program:?}" prepare-uv "${_uv:?}" "$@" </dev/null) || exit
mapfile -t _changes < <(printf %s "$_lines")
exec env "${_changes[@]}" "$_uv" "$@"
