#!/bin/bash
# The tasks that run restic. restic.ts sets $task and the other variables. Each task writes its answer to the file descriptor 3.
# shellcheck disable=SC2154,SC2015,SC2155
mapfile -d '' given <"$0.args"
exec 3>"$0.answer"
set -eu -o pipefail
trap 'echo $? >"$0.exit"' EXIT
trap 'fail it was stopped' TERM
fail() { echo "Fatal: $*" >&2; exit 1; }
command -v restic >/dev/null || fail 'restic is not installed: run "clusterctl package add restic"'
[[ $(restic restore --help) = *--include-xattr* ]] || fail 'restic is older than 0.18: use --member with a member that runs Debian 13'
export LC_ALL=C RESTIC_REPOSITORY="$(cat "$work"/repository)" RESTIC_PASSWORD_FILE=$work/password
export RESTIC_CACHE_DIR=/var/cache/clusteros-restic RESTIC_PROGRESS_FPS=0.3
ssh='-oBatchMode=yes -oStrictHostKeyChecking=accept-new -oServerAliveInterval=60'
[ ! -s "$work"/sshKey ] || ssh="$ssh -i$work/sshKey"
# Without this capability, restic does not see the attributes that the storage keeps on its copy.
restic=(setpriv --bounding-set=-sys_admin restic --retry-lock=10m --option "sftp.args=$ssh")
case $RESTIC_REPOSITORY in /*)
  folder=$(realpath -m "$RESTIC_REPOSITORY")
  for each in "$folder" "$RESTIC_REPOSITORY"; do while [ "$each" != / ]; do
    [ -z "$(find "$each" -maxdepth 0 \( -uid +999 ! -uid 65534 -o ! -type l -perm /002 \) 2>/dev/null)" ] || fail "users can change $each: give it to root"
    each=$(dirname "$each")
  done; done
esac
# restic itself would keep trying for a quarter of an hour.
open() { timeout 45 "${restic[@]}" --no-lock cat config >/dev/null || { code=$?; [ $code != 124 ] || fail 'the repository does not answer'; return $code; }; }
# usage: attach ro|rw SOURCE. The source is "copy" for this member's own copy, or its address for the whole volume.
attach() {
  mkdir -p "$top"/home "$work"/volume
  if [ "$2" = copy ]; then
    source=$copy_folder
    [ -d "$source/$metadata" ] || fail 'the copy of the home folders is missing'
  else
    source=$work/volume
    mount -t "$file_system" -o "$mount_options" "$2$volume" "$source" && mountpoint -q "$source" || fail 'cannot mount the home folders'
  fi
  mount --bind -o "$1,nosymfollow,nodev,nosuid" "$source" "$top"/home
  [[ $(findmnt -no options "$top"/home) = *nosymfollow* ]] || fail 'this kernel cannot mount with nosymfollow'
}

# usage: CLUSTER-ID SOURCE CREATE. An empty source leaves the home folders out.
task_backup() {
  open || { [ $? = 10 ] && [ "$3" = create ] && "${restic[@]}" init; }
  "${restic[@]}" unlock
  [ -z "$2" ] || attach ro "$2"
  cd "$top"
  # Inodes differ between the copies. Exit code 3 means that some files could not be read, which is normal for those that have just gone.
  "${restic[@]}" backup --host "$1" --ignore-inode --exclude "$top/home/$metadata*" --exclude "$top"/home/.health --exclude "$unfinished*" cluster.json ${2:+home} || {
    [ $? = 3 ] || exit 1
    unread=$(sed -nE '/^error: /{/no such file|not a directory|changed type|too many levels|name too long/!{p;q}}' "$0.log")
    [ -z "$unread" ] || fail "some files could not be read: ${unread##*: }"
  }
  "${restic[@]}" forget --host "$1" --keep-within 1d --keep-daily 7 --keep-weekly 4 --keep-monthly 6 --prune --quiet
}

task_list() {
  open
  "${restic[@]}" --no-lock snapshots --json >&3
}

# usage: SNAPSHOT
task_state() {
  "${restic[@]}" --no-lock dump "$1" /cluster.json >&3
}

# usage: ADDRESS PATH OVERWRITE DRY-RUN UID HOME SNAPSHOT... Uses the first snapshot that has the path.
task_restore() {
  entry() { "${restic[@]}" --no-lock ls --json "$snapshot" "$1" | sed -n 2p; }
  for snapshot in "${@:7}"; do
    found=$(entry "$2")
    [ -n "$found" ] || continue
    # The name may have belonged to somebody else then.
    [[ $5 = 0 || $(entry "$6") = *,\"uid\":$5,* ]] || continue
    attach rw "$1"
    echo "$snapshot" >&3
    mark=$unfinished$5
    if [ "$4" = false ]; then
      # restic sets the owners last. The half-written files of an interrupted run would otherwise count as restored.
      [ ! -s "$mark" ] || [ ! -e "$(cat "$mark")" ] ||
        find "$(cat "$mark")" -user root -cnewer "$mark" ! -path "$unfinished*" \( -type f -perm 600 -o -type d -empty \) -delete
    fi
    # restic would also reset the modes of the folders above the path, so start in the nearest one that exists.
    base=${2%/*}
    until [ -d "$top$base" ]; do base=${base%/*}; done
    below=${2#"$base"/}
    [ "$4" = true ] || (umask 077; echo "$top$base/${below%%/*}" >"$mark")
    # shellcheck disable=SC2001
    pattern=$(sed 's/[\\*?[]/\\&/g' <<<"${2#"$base"}")
    "${restic[@]}" --no-lock restore "$snapshot:$base/" --target "$top$base" --include "$pattern" --include-xattr 'user.*' --overwrite "$3" --dry-run="$4" || {
      # A file that restic could not fill looks complete. A name can forge lines of the log, so stay below the path.
      sed -nE 's/^ignoring error for (\/[^:]*): .*/\1/p' "$0.log" | while IFS= read -r name; do
        file=$top$base$name
        [[ $3$4 != neverfalse || $base$name/ != "$2"/* || $name = */../* || ! -f $file ]] || mv -nT "$file" "$file.incomplete-$$"
      done
      exit 1
    }
    [ "$4" = true ] || rm "$mark"
    exit
  done
  fail 'no backup has this path'
}

"task_$task" "${given[@]}"
