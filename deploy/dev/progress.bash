#!/bin/bash
# For the scripts in this folder, which run before Node is installed.

# Runs a command with its output in the file $log, and says every five seconds that it is still running.
with_progress() {
  local ticker code=0
  (while sleep 5 >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do echo "still installing, after $SECONDS s"; done) &
  ticker=$!
  "$@" >"${log:?}" 2>&1 </dev/null || code=$?
  kill "$ticker"
  return "$code"
}
