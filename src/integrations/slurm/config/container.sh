#!/bin/bash
# Starts a command in a container, as the user. Usage: container-image=IMAGE [OPTION=VALUE...] -- COMMAND (see src/jobs/spank.c)
# Every task pays for this script, so it starts a program of ours only if the image is not here yet.
: "${job_program:?}" "${scratch:?}" "${scratch_ready:?}" "${images:?}" "${shared:?}" "${spool:?}"
[[ $1 == container-image=* ]] || exit 2
verb=exec flags=(--no-eval)
for (( ; $# > 0; )); do
  option=${1%%=*} value=${1#*=}
  shift
  case $option in
    container-image) name=$value ;;
    container-mounts) flags+=(--bind "$value") ;;
    container-workdir) flags+=(--cwd "$value") ;;
    container-env) for each in ${value//,/ }; do [ ! -v "$each" ] || export "APPTAINERENV_$each=${!each}"; done ;;
    container-entrypoint) verb=run ;;
    container-remap-root) flags+=(--fakeroot --ignore-subuid --ignore-fakeroot-command) ;;
    container-writable) flags+=(--writable-tmpfs) ;;
    --) break ;;
  esac
done
if ! apptainer=$(PATH=/usr/local/bin:/usr/bin:$PATH command -v apptainer); then
  echo "error: $HOSTNAME cannot run containers, because it has no Apptainer" >&2
  echo 'hint: ask an administrator to run "clusterctl package add clusteros-apptainer"' >&2
  exit 1
fi

file=$SLURM_CLUSTEROS_PINNED
[ "$name" = "$SLURM_CLUSTEROS_IMAGE" ] || file=$("$job_program" resolve-image "$name") || exit
own=$scratch/${SLURM_JOB_USER:-$USER}
if [ -e "$scratch_ready" ] && [ -O "$own" ]; then flags+=(--bind "$scratch"); else own=~; fi
if [[ $file != /* ]]; then
  pinned=$file file=$own/$images/${file##*:}-$HOSTTYPE.sif
  [ -e "$file" ] || "$job_program" pull-image "$name" "$pinned" "$file" "$apptainer" </dev/null >&2 || exit
fi

# The spool folder has the batch script, and the sockets of MPI.
for folder in "$shared" "$spool"; do [ ! -d "$folder" ] || flags+=(--bind "$folder"); done
# Apptainer insists on this file, which a minimal system lacks.
[ -e /etc/localtime ] || flags+=(--no-mount /etc/localtime)
[ -z "$CUDA_VISIBLE_DEVICES" ] || flags+=(--nv)
[ -z "$ROCR_VISIBLE_DEVICES" ] || [ ! -e /dev/kfd ] || flags+=(--rocm)
exec "$apptainer" --quiet "$verb" "${flags[@]}" "$file" "$@"
