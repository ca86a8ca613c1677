#!/bin/bash
# shellcheck disable=SC1091,SC2128
[ -z "${BASH_SOURCE-}" ] || clusteros_project=$(dirname "$BASH_SOURCE")/../..
if clusteros_environment=$(env -u VIRTUAL_ENV "${clusteros_uv:?}" run --project "${clusteros_project:?}" python -c 'import sys; print(sys.prefix)' </dev/null); then
  . "$clusteros_environment/bin/activate"
else
  echo "error: cannot build the environment on this machine: run \"uv sync\" in $clusteros_project" >&2
  # A job script must not go on with another Python.
  case $- in *i*) return 1 ;; *) exit 1 ;; esac
fi
unset clusteros_uv clusteros_project clusteros_environment
