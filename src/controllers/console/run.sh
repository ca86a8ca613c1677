#!/bin/bash
# Runs the file "command" next to this one. Discards the output beyond the limit instead of ending the command. A background process may
# keep the pipe open, so wait only briefly.
: "${bytes_max:?}" "${timeout_s:?}"
cd "$(dirname "$0")" || exit
exec 3> >(stdbuf -o0 head -c "$bytes_max" >output; cat >/dev/null)
reader=$!
env --chdir=/root HOME=/root timeout --kill-after=2 "$timeout_s" bash "$PWD/command" >&3 2>&1 3>&- </dev/null
echo $? >status.new
exec 3>&-
timeout 2 tail --pid=$reader --sleep-interval=0.02 --follow /dev/null
mv status.new status
