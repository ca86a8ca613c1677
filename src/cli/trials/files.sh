#!/bin/bash
# A job of "clusterctl doctor test": measures the folder $1. Prints the amount and the microseconds of three measurements, each of about 3 s at most.
set -eu
# Otherwise, a write that fails inside $(...) would count as a fast one.
shopt -s inherit_errexit
folder=$(mktemp -d "$1/.clusteros-test.XXXXXX")
trap 'rm -rf --one-file-system "$folder"' EXIT
trap 'exit 1' INT TERM

# Repeats a command up to $1 times, with the number of the round as its argument.
measure() {
  local start=${EPOCHREALTIME//[^0-9]/} count=0 took=0
  while ((count < $1 && took < 3000000)); do
    "$2" "$count"
    count=$((count + 1)) took=$((${EPOCHREALTIME//[^0-9]/} - start))
  done
  echo "$count $took"
}
write() { dd if=/dev/urandom of="$folder/large$1" bs=4M count=1 iflag=fullblock conv=fsync status=none; }
# Dropping the cached pages first makes the data come from the server.
read_back() { dd if="$folder/large$1" iflag=nocache count=0 status=none && cat "$folder/large$1" >/dev/null; }
create() { echo text >"$folder/small$1"; }

written=$(measure 32 write)
echo "$written"
measure "${written% *}" read_back
measure 500 create
