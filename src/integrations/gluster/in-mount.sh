#!/bin/sh
# Runs $2... in the folder $1. mount.glusterfs can report success without a mount, and the changes must not go to the local disk then.
set -e
cd "$1"
mountpoint . >&2
shift
exec "$@"
