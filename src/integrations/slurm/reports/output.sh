#!/bin/bash
# Prints the last $2 bytes of the job's output file $1, but none of its first $3. It runs as the job's owner, so a link that replaces the
# file after these checks can lead only to what she may read anyway.
fail() { echo "$1" >&2; exit 1; }
[ ! -L "$1" ] || fail 'it is a link'
[ -e "$1" ] || fail 'it does not exist, or its owner cannot reach it'
{ [ -f "$1" ] && [ -O "$1" ]; } || fail "it is not a file of the job's owner"
size=$(stat --format=%s -- "$1") || exit
start=$((size - $2 > $3 ? size - $2 : $3))
exec timeout 5 dd if="$1" iflag=skip_bytes,count_bytes skip="$start" count="$2" bs=64K status=none
