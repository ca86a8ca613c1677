#!/bin/bash
# Prints the mean number of allocated cores, of allocated GPUs and of waiting jobs, for each of $3 periods of $2 seconds that end at the
# Unix time $1. $4 shards count as one GPU. The list of jobs can be too long for the agent.
set -o pipefail
# sacct leaves out the jobs that may not start yet, so the waiting ones come from the queue.
{
  timeout 50 sacct -aXnP --duplicates -S "now-$(($2 * $3))" -E now -o submit,start,end,jobid,alloctres,state | sed '/|PENDING$/d' &&
    timeout 10 squeue -h --all --states=pending --format='%V|||%i|'
} |
  awk -F '|' -v now="$1" -v step="$2" -v count="$3" -v parts="$4" '
  function add(series, from, to, amount,   at, left, right) {
    from = from < first ? first : from
    for (at = int((from - first) / step); amount && at < count && (left = first + at * step) < to; at++) {
      right = left + step
      sum[series, at] += amount * ((to < right ? to : right) - (from > left ? from : left)) / step
    }
  }
  function amountOf(name) { return match("," $5, "," name "=[0-9]+") ? substr($5, RSTART + length(name) + 1) + 0 : 0 }
  function tasks(   ranges, bounds, at, total) {
    if (!match($4, /\[[0-9,:-]+/)) return 1
    for (at = split(substr($4, RSTART + 1, RLENGTH - 1), ranges, ","); at > 0; at--)
      total += split(ranges[at], bounds, /[-:]/) == 1 ? 1 : int((bounds[2] - bounds[1]) / (bounds[3] ? bounds[3] : 1)) + 1
    return total
  }
  BEGIN { first = now - step * count }
  { end = $3 + 0 ? $3 : now; start = $2 + 0 ? $2 : end }
  { add("waiting", $1, start, tasks()); add("cores", start, end, amountOf("cpu")); add("gpus", start, end, amountOf("gres/gpu") + amountOf("gres/shard") / parts) }
  END { for (at = 0; at < count; at++) printf "%.2f %.2f %.2f\n", sum["cores", at], sum["gpus", at], sum["waiting", at] }'
