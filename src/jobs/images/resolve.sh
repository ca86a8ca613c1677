#!/bin/bash
# Prints what "clusteros-job resolve-image $1" would print. With a registry in the lab, starting that program takes much longer than asking
# whether the tag has moved, so this script first tries to confirm the last answer (resolve.ts).
: "${job_program:?}" "${scratch:?}" "${scratch_ready:?}" "${images:?}" "${manifest_types:?}"
if [ -z "$SLURM_JOB_ID" ] && [ -e "$scratch_ready" ] && [ -O "$scratch/$USER" ] &&
  read -r url pinned < <(readlink "$scratch/$USER/$images/confirm/${1//\//+}" 2>/dev/null) &&
  headers=$(curl -q --silent --fail --head --max-time 1 --header "Accept: $manifest_types" --url "$url" 2>/dev/null) &&
  [[ ${headers,,} == *"docker-content-digest: ${pinned##*@}"* ]]; then
  printf %s "$pinned"
else
  exec "$job_program" resolve-image "$1"
fi
