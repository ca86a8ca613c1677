#!/bin/sh
# Changes an entry of the home folders, which are the current folder. usage: close | move_aside NAME UID | create NAME UID SKELETON
set -e

close() { chmod 755 .; }

# Moves the entry into a new folder that only root can enter, if it still belongs to the UID.
move_aside() {
  [ "$(stat --format=%u "./$1" 2>/dev/null)" = "$2" ] || exit 0
  mv "./$1" "$(mktemp --directory moved-aside.XXXXXX)"
}

# The folder appears complete, and with the right owner, in one step. Its group can traverse it, because SLURM uses that group's
# permissions to read containers.
#
# The folder is never empty, so that a second member's rename(2) fails on all copies. The storage does not lock the folder that a rename
# replaces: if a file is created in it meanwhile, only some copies replace it, and they never agree again (a split-brain).
# shellcheck disable=SC2015
create() {
  for parent in $(dirname "$1" | tr / ' '); do
    [ -e "$parent" ] || mkdir --mode=755 "$parent"
    [ ! -L "$parent" ] && [ -O "$parent" ] || { echo "its parent folder does not belong to root" >&2; exit 1; }
    cd "$parent"
  done
  name=$(basename "$1")
  [ ! -e "$name" ] && [ ! -L "$name" ] || exit 0
  work=$(mktemp --directory .new.XXXXXX)
  trap 'rm -rf "$work"' EXIT
  mkdir "$work/home"
  [ ! -d "$3" ] || cp -RP "$3/." "$work/home"
  [ -n "$(ls -A "$work/home")" ] || touch "$work/home/.keep"
  chmod -R go= "$work/home"
  chmod 710 "$work/home"
  chown -hR "$2:$2" "$work/home"
  mv --no-target-directory "$work/home" "./$name" || [ -d "./$name" ]
}

"$@"
