#!/bin/bash
# Deletes each entry of the folder $1 in which nothing was used since the Unix time $2, each cache that was not used since $3, and each
# TMPDIR that was not used since $4, which a power cut has left. Entries go as a whole, because an environment or a data set would be broken
# without its rarely used files.
: "${tmpdirs:?}" "${images:?}" "${environments:?}" "${staged:?}"
cd "$1" || exit
shopt -s dotglob nullglob
for each in "./$tmpdirs"/* "./$staged"/* "./$images"/* "./$environments"/* ./.cache/huggingface-hub/* ./.cache/* ./*; do
  # A cache may be a link into the home folder.
  [ "$(realpath "${each%/*}")" = "$(realpath --no-symlinks "$(pwd -P)/${each%/*}")" ] || continue
  case $each in
    "./$staged") continue ;;
    # A running job holds the copy (src/jobs/stage.ts).
    "./$staged"/*) since=$3; compgen -G "$each/holds/*/" >/dev/null && continue ;;
    ./.cache/*) since=$3 ;;
    "./$tmpdirs"/*) since=$4 ;;
    *) since=$2 ;;
  esac
  # shellcheck disable=SC2015
  used=$(find "$each" -xdev \( -newerct "@$since" -o -type f -newerat "@$since" \) -print -quit) && [ -z "$used" ] || continue
  [ -L "$each" ] || chmod -R u+w "$each"
  rm -rf --one-file-system "$each"
done
exit 0
