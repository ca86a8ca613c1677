#!/bin/bash
# A job of "clusterctl doctor test": measures the network to the NFS server at the address $2, with a file in the folder $1. Prints the bytes
# that it has read, the microseconds for that, and the shortest round trip in milliseconds.
set -eu
file=$(mktemp "$1/.clusteros-test.XXXXXX")
trap 'rm -f "$file"' EXIT
trap 'exit 1' INT TERM
bytes=$((16 << 20))
head -c $bytes /dev/urandom >"$file"

# The server has the file in its memory, and direct I/O keeps it out of ours. So no disk takes part.
start=${EPOCHREALTIME//[^0-9]/} count=0 took=0
while ((took < 2000000)); do
  dd if="$file" of=/dev/null bs=$bytes iflag=direct status=none
  count=$((count + 1)) took=$((${EPOCHREALTIME//[^0-9]/} - start))
done
echo "$((count * bytes)) $took $(ss --tcp --info --no-header dst "$2" | grep -Pom1 'minrtt:\K[\d.]+')"
