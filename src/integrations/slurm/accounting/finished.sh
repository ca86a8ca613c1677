#!/bin/bash
# Prints the last $2 jobs that have ended. A job's name can contain line breaks, so the fields are separated by the random text $1.
set -o pipefail
timeout 60 sacct -aXnP --delimiter="$1" -S now-7days -E now -s CD,F,CA,TO,OOM,NF -o end,jobid,user,state,exitcode,jobname |
  LC_ALL=C sed -n "/^[0-9]*$1/p" | sort -n | tail -n "$2" | cut -b -1000
