#!/bin/bash
# Prints the last $2 jobs that ended within a week, with one line for all tasks of an array that ended in the same way. Each line starts with
# the end time and the number of tasks. A job's name can contain line breaks, so the fields are separated by the random text $1.
set -o pipefail
export LC_ALL=C
timeout 60 sacct -aXnP --delimiter="$1" -S now-7days -E now -s CD,F,CA,TO,OOM,NF,DL,BF \
  -o end,jobid,user,state,reason,partition,nodelist,ncpus,submit,start,alloctres,jobname | cut -b -1000 | awk -F "$1" -v OFS="$1" '
  NF < 12 { next }
  { split($2, id, "_"); split($4, state, " "); key = id[1] " " state[1]; count[key]++ }
  $1 >= end[key] { end[key] = $1; line[key] = $0 }
  END { for (key in line) print end[key], count[key], line[key] }' | sort -n | tail -n "$2"
