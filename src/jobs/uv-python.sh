#!/bin/sh
unset VIRTUAL_ENV
exec "${uv:?}" run --quiet --project "$(dirname "$0")/../.." python "$@"
