#!/bin/bash
# Starts a command in a container, as the user. Usage: container-image=IMAGE [OPTION=VALUE...] -- COMMAND (see src/jobs/spank.c)
# Every task pays for this script, so it starts a program of ours only if the image is not here yet. Its variables start with _,
# because they would replace those of the job.
: "${_job_program:?}" "${_scratch:?}" "${_scratch_ready:?}" "${_images:?}" "${_shared:?}" "${_spool:?}"
[[ $1 == container-image=* ]] || exit 2
_verb=exec _flags=(--no-eval)
for (( ; $# > 0; )); do
  _option=${1%%=*} _value=${1#*=}
  shift
  case $_option in
    container-image) _name=$_value ;;
    container-mounts) _flags+=(--bind "$_value") ;;
    container-workdir) _flags+=(--cwd "$_value") ;;
    container-env) for _each in ${_value//,/ }; do [ ! -v "$_each" ] || export "APPTAINERENV_$_each=${!_each}"; done ;;
    container-entrypoint) _verb=run ;;
    container-remap-root) _flags+=(--fakeroot --ignore-subuid --ignore-fakeroot-command) ;;
    container-writable) _flags+=(--writable-tmpfs) ;;
    --) break ;;
  esac
done
if ! _apptainer=$(PATH=/usr/local/bin:/usr/bin:$PATH command -v apptainer); then
  echo "error: $HOSTNAME cannot run containers, because it has no Apptainer" >&2
  echo 'hint: ask an administrator to run "clusterctl package add clusteros-apptainer"' >&2
  exit 1
fi

_file=$SLURM_CLUSTEROS_PINNED
[ "$_name" = "$SLURM_CLUSTEROS_IMAGE" ] || _file=$("$_job_program" resolve-image "$_name") || exit
_own=$_scratch/${SLURM_JOB_USER:-$USER}
if [ -e "$_scratch_ready" ] && [ -O "$_own" ]; then _flags+=(--bind "$_scratch"); else _own=~; fi
if [[ $_file != /* ]]; then
  _pinned=$_file _file=$_own/$_images/${_file##*:}-$HOSTTYPE.sif
  [ -e "$_file" ] || "$_job_program" pull-image "$_name" "$_pinned" "$_file" "$_apptainer" </dev/null >&2 || exit
fi

# The spool folder has the batch script, and the sockets of MPI.
for _folder in "$_shared" "$_spool"; do [ ! -d "$_folder" ] || _flags+=(--bind "$_folder"); done
# Apptainer insists on this file, which a minimal system lacks.
[ -e /etc/localtime ] || _flags+=(--no-mount /etc/localtime)
[ -z "$CUDA_VISIBLE_DEVICES" ] || _flags+=(--nv)
[ -z "$ROCR_VISIBLE_DEVICES" ] || [ ! -e /dev/kfd ] || _flags+=(--rocm)
exec "$_apptainer" --quiet "$_verb" "${_flags[@]}" "$_file" "$@"
