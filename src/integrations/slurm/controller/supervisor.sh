#!/bin/bash
# Runs $2... only while the lease in the file $1 is valid. lease.ts describes the rules.
: "${abandoned_cs:?}" "${pid_file:?}" "${log:?}" "${end_text:?}"
lease=$1
shift
read -r _ own <"$lease" || exit
exec 3< <(exec "$@")
controller=$!
trap 'kill -TERM "$controller"' TERM
# shellcheck disable=SC2015
while read -r end token <"$lease" && [[ $token == "$own" ]] && read -r now _ </proc/uptime; do
  if ((${now/./} < end)); then
    kill -CONT "$controller"
  else
    kill -STOP "$controller"
    ((${now/./} < end + abandoned_cs)) && read -r pid <"$pid_file" && [[ $pid == "$controller" ]] || break
  fi
  read -r -t 0.1 -u 3
  (($? == 1)) && exit
done 2>/dev/null
kill -KILL "$controller"
[[ -f "$log" ]] && echo "error: $end_text" >>"$log"
