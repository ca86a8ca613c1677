#!/bin/bash
# Prints the core hours and GPU hours of each user in the last $1 seconds. The raw list can be too long for the agent.
# A shard is a part of a card: $2 has the number of parts for each node, as NODE=PARTS,... and $3 for all others.
set -o pipefail
timeout 60 sacct -aXnP --duplicates --truncate -S "now-$1" -E now -o user,elapsedraw,nodelist,alloctres | awk -F '|' -v list="$2" -v usual="$3" '
  BEGIN { for (at = split(list, words, /[,=]/); at > 0; at -= 2) parts[words[at - 1]] = words[at] }
  function amountOf(name) { return match("," $4, "," name "=[0-9]+") ? substr($4, RSTART + length(name) + 1) + 0 : 0 }
  $4 != "" {
    cores[$1] += $2 * amountOf("cpu")
    gpus[$1] += $2 * (amountOf("gres/gpu") + amountOf("gres/shard") / ($3 in parts ? parts[$3] : usual))
  }
  END { for (user in cores) print user, cores[user] / 3600, gpus[user] / 3600 }'
