#!/bin/sh
[ -x "${_uv:?}" ] || {
  echo "error: this .venv works only on the cluster's members, outside of containers: delete it, or set UV_PROJECT_ENVIRONMENT" >&2
  exit 1
}
unset VIRTUAL_ENV
exec "$_uv" run --quiet --no-sync --project "$(dirname "$0")/../.." python "$@"
