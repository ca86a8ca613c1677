#!/bin/bash
# Becomes the program $@, and saves the beginning of its standard error in the file $0.
: "${bytes_max:?}"
exec "$@" </dev/null >/dev/null 2> >(head --bytes="$bytes_max" >"$0"; exec cat >/dev/null)
