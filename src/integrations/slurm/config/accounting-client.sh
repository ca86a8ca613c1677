#!/bin/bash
# Runs as sacct, sacctmgr or sreport, and waits while the controller moves. squeue does that by itself, but these try only once, and
# workflow engines do not survive their error. Each attempt reads slurm.conf again, which names the new controller.
: "${_wait_s:?}" "${_programs:?}"
_program=$_programs/${0##*/} _end=$((SECONDS + _wait_s))
# systemd sets this variable for the agent, which must learn of a failure at once.
[[ $RUNTIME_DIRECTORY != /run/clusteros && $* != @(-h|--help*|--usage|-V|--version) ]] || exec "$_program" "$@"

# Job names can have any bytes.
LC_ALL=C
# Only a query can safely be repeated. A change waits until a query is answered.
_query=("$_program" "$@") _is_query=true
if [[ ${0##*/} != sacct && ! " $* " =~ ^(\ -[^ ]*)*\ (show|list)\  || ${*,,} == *runaway* ]]; then
  _query=("$_programs/sacct" --noheader --jobs=1) _is_query=false
fi
for ((_attempt = 1; ; _attempt++)); do
  _all=$({
    _errors=$("${_query[@]}" 2>&1 >&3)
    printf '\1%s\1%s' "${_errors//$'\1'/}" $?
  } 3>&1)
  _status=${_all##*$'\1'} _all=${_all%$'\1'*}
  _output=${_all%$'\1'*} _errors=${_all:${#_output}+1}
  [[ $SECONDS -lt $_end && $_errors =~ error:.*(persistent\ connection|PersistInit|(Sending|to)\ message\ type) ]] || break
  [[ ! -t 2 || $((_attempt % 5)) != 2 ]] || echo "${0##*/}: waiting for the accounting database" >&2
  sleep $((_attempt < 5 ? 1 : 2))
done
$_is_query || exec "$_program" "$@"
printf %s "$_output"
[ -z "$_errors" ] || echo "$_errors" >&2
exit "$_status"
