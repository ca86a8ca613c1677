#!/bin/bash
# shellcheck disable=SC1091,SC2128
[ -z "${BASH_SOURCE-}" ] || clusteros_project=$(dirname "$BASH_SOURCE")/../..
if clusteros_environment=$(env -u VIRTUAL_ENV "${clusteros_uv:?}" run --quiet --no-sync --project "${clusteros_project:?}" printenv VIRTUAL_ENV </dev/null); then
  # With this, SLURM's TaskProlog builds the environment on the other machines of a job.
  CLUSTEROS_UV_PROJECT=$(realpath "$clusteros_project")
  export CLUSTEROS_UV_PROJECT
  . "$clusteros_environment/bin/activate"
else
  echo "error: cannot build the environment on this machine: run \"uv sync\" in $clusteros_project" >&2
  # A job script must not go on with another Python.
  case $- in *i*) return 1 ;; *) exit 1 ;; esac
fi
unset clusteros_uv clusteros_project clusteros_environment
