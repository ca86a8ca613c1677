#!/bin/bash
# Prints the core hours and GPU hours of each user in the last $1 seconds. The raw list can be too long for the agent.
set -o pipefail
timeout 60 sacct -aXnP --duplicates --truncate -S "now-$1" -E now -o user,elapsedraw,alloctres | awk -F '[|,=]' '
  { for (i = 3; i < NF; i += 2) { if ($i == "cpu") cores[$1] += $2 * $(i + 1); if ($i == "gres/gpu") gpus[$1] += $2 * $(i + 1) } }
  END { for (user in cores) print user, cores[user] / 3600, gpus[user] / 3600 }'
