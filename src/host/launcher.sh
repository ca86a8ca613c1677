#!/bin/bash
# Closes every descriptor above 2, sets the umask $1, and becomes the program $2.
for fd in /proc/self/fd/*; do
  fd=${fd##*/}
  ((fd < 3)) || exec {fd}>&-
done
[[ -z $1 ]] || umask "$1"
shift
exec -- "$@"
