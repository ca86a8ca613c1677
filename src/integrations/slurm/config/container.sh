#!/bin/bash
# Starts a command in a container, as the user. Usage: container-OPTION=VALUE... -- COMMAND (see src/jobs/spank.c)
# Every task pays for this script, so it starts a program of ours only if the image is not here yet. Its variables start with _,
# because they would replace those of the job.
: "${_job_program:?}" "${_scratch:?}" "${_scratch_ready:?}" "${_images:?}" "${_shared:?}" "${_projects:?}" "${_data:?}" "${_spool:?}"
[[ $1 == container-* ]] || exit 2
_verb=exec _flags=(--no-eval) _name='' _alias='' _workdir='' _root=() _overlay=() _has_home=true
for (( ; $# > 0; )); do
  _option=${1%%=*} _value=${1#*=}
  shift
  case $_option in
    container-image) _name=$_value ;;
    container-name) _alias=${_value%%:*} ;;
    container-mounts)
      # Of the flags of pyxis, such as ro+rprivate, Apptainer knows only ro.
      while IFS=: read -r -d , _from _to _mode; do
        [[ +$_mode+ == *+ro+* ]] && _mode=ro || _mode=rw
        [ -z "$_from" ] || _flags+=(--bind "$_from:${_to:-$_from}:$_mode")
      done <<<"$_value," ;;
    container-workdir) _workdir=$_value ;;
    container-env) for _each in ${_value//,/ }; do [ ! -v "$_each" ] || export "APPTAINERENV_$_each=${!_each}"; done ;;
    container-entrypoint) _verb=run ;;
    no-container-entrypoint) _verb='exec' ;;
    container-remap-root) _root=(--fakeroot --ignore-subuid --ignore-fakeroot-command) ;;
    no-container-remap-root) _root=() ;;
    container-writable) _overlay=(--writable-tmpfs) ;;
    container-readonly) _overlay=() ;;
    no-container-mount-home) _has_home=false ;;
    --) break ;;
  esac
done
if ! _apptainer=$(PATH=/usr/local/bin:/usr/bin:$PATH command -v apptainer); then
  echo "error: $HOSTNAME cannot run containers, because it has no Apptainer" >&2
  echo 'hint: ask an administrator to run "clusterctl package add clusteros-apptainer"' >&2
  exit 1
fi

# Each job has its own /tmp on each node.
_record=/tmp/.container-$SLURM_JOB_ID-${_alias//\//+}
if [ -z "$_name" ] && ! { [ -O "$_record" ] && IFS= read -r _name <"$_record"; }; then
  echo "error: this job has no container named $_alias on $HOSTNAME" >&2
  echo 'hint: add --container-image' >&2
  exit 1
fi
[ -z "$_alias" ] || [ -e "$_record" ] || (set -C; echo "$_name" >"$_record") 2>/dev/null

_file=$SLURM_CLUSTEROS_PINNED
[ "$_name" = "$SLURM_CLUSTEROS_IMAGE" ] || _file=$("$_job_program" resolve-image "$_name") || exit
_own=$_scratch/${SLURM_JOB_USER:-$USER}
if [ -e "$_scratch_ready" ] && [ -O "$_own" ]; then _flags+=(--bind "$_scratch"); else _own=~; fi
if [[ $_file != /* ]]; then
  _pinned=$_file _file=$_own/$_images/${_file##*:}-$HOSTTYPE.sif
  [ -e "$_file" ] || "$_job_program" pull-image "$_name" "$_pinned" "$_file" "$_apptainer" </dev/null >&2 || exit
fi

# Apptainer ignores the image's WORKDIR, but keeps it in the JSON before the file system. As with pyxis, the job starts there.
[ -n "$_workdir" ] || _workdir=$(head -c 256K "$_file" 2>/dev/null | LC_ALL=C grep -aoPm 1 '"WorkingDir":"\K/[^"]+')
if $_has_home; then
  _folders=("$_shared")
  # Python and R would prefer what the user has installed in her home, for another system. Each image gets a place of its own there.
  _place=~/.local/containers/${_name//[^[:alnum:].-]/_}
  export PYTHONUSERBASE=${PYTHONUSERBASE:-$_place} R_LIBS_USER=${R_LIBS_USER:-$_place/R}
else
  _folders=("$_projects") _flags+=(--no-mount "home,cwd,$_shared") _workdir=${_workdir:-/}
fi
[ -z "$_workdir" ] || _flags+=(--cwd "$_workdir")
# The spool folder has the batch script, and the sockets of MPI.
for _folder in "${_folders[@]}" "$_data" "$_spool"; do [ ! -d "$_folder" ] || _flags+=(--bind "$_folder"); done
# Apptainer insists on this file, which a minimal system lacks.
[ -e /etc/localtime ] || _flags+=(--no-mount /etc/localtime)
[ -z "$CUDA_VISIBLE_DEVICES" ] || _flags+=(--nv)
[ -z "$ROCR_VISIBLE_DEVICES" ] || [ ! -e /dev/kfd ] || _flags+=(--rocm)
exec "$_apptainer" --quiet "$_verb" "${_flags[@]}" "${_root[@]}" "${_overlay[@]}" "$_file" "$@"
