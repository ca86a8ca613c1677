#!/bin/sh
[ -x "${uv:?}" ] || {
  echo "error: this .venv works only on the cluster's members, outside of containers: delete it, or set UV_PROJECT_ENVIRONMENT" >&2
  exit 1
}
unset VIRTUAL_ENV
exec "$uv" run --quiet --project "$(dirname "$0")/../.." python "$@"
