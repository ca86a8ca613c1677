#!/bin/sh
# Runs a container of a job as the job's user. Usage: container.sh run|state|kill|delete FOLDER ID [BUNDLE]
folder=$2 id=$3
# SLURM has created the parent folder for the job's user. As root, crun would run the hooks and kill the processes that the user lists there.
if [ "$(id -u)" = 0 ]; then
  owner=$(stat --format='--reuid=%u --regid=%g' "${folder%/crun}") || exit
  # shellcheck disable=SC2086
  [ "${owner%% *}" = --reuid=0 ] || exec env -i PATH=/usr/bin:/bin setpriv $owner --clear-groups "$0" "$@"
fi
run_crun() { crun --rootless=true --root="$folder" "$@"; }
case $1 in
  run)
    mkdir -p "$folder"
    log=$folder/log
    # crun creates missing mount points in the bundle before it starts the job. On a shared file system, this can fail while another
    # machine creates the same mount point, so try again after a delay that differs between tasks.
    for delay in 0.$(($$ % 10)) 1.$(($$ % 7)) 2 never; do
      : > "$log"
      run_crun --log="$log" run --bundle "$4" "$id"
      code=$?
      # shellcheck disable=SC2015,SC2016
      [ "$code" != 0 ] && [ "$delay" != never ] && grep -Eq '(creating|open) `/|mkdir `' "$log" || break
      echo "could not create a mount point in the container; trying again" >&2
      sleep "$delay"
    done
    rm -rf "$folder"
    exit "$code"
    ;;
  state)
    state=$([ ! -e "$folder/$id" ] || run_crun state "$id")
    case $state in
      *running* | *created*) echo "$state" ;;
      *)
        rm -rf "$folder"
        echo '{"status": "stopped"}'
        ;;
    esac
    ;;
  kill) [ ! -e "$folder/$id" ] || run_crun kill --all "$id" KILL ;;
  delete)
    [ ! -e "$folder/$id" ] || run_crun delete --force "$id"
    rm -rf "$folder"
    ;;
esac
