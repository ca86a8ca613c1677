#!/bin/sh
# SLURM's TaskProlog, which runs before each task. docs/guarantees.md lists all that it sets. Every task pays for each program that is
# started here, so the usual case starts none.
: "${network:?}" "${device?}" "${gres_conf:?}" "${scratch:?}" "${login_tmp:?}" "${spool:?}" "${has_plugin:?}" "${earlier_mark:?}"
: "${scratch_ready:?}" "${modules:?}" "${lmod_init:?}" "${failure_mark:?}" "${missing_folders:?}" "${job_commands?}"
job_path=:$PATH:
PATH=/usr/bin:/bin
if ! $has_plugin && [ -n "$_SLURM_SPANK_OPTION_clusteros_container_image" ]; then
  echo "print error: the SLURM of $SLURMD_NODENAME cannot run containers"
  exit 1
fi
# If SLURM cannot enter a job's folder, it goes on in /tmp, which is deleted with all that the job has written there.
folder=${SLURM_CLUSTEROS_FOLDER:-/tmp}
missing_mark=.clusteros-missing-folder
refuse() {
  why="its folder $folder is missing on $SLURMD_NODENAME, or you cannot enter it"
  echo "print error: the job cannot start, because $why"
  echo "print hint: submit it from a folder that all machines share, such as your home folder$1"
  # For "clusterctl job show". The output may be nowhere.
  [ -n "$SLURM_STEP_ID" ] || timeout 10 scontrol update JobId="$SLURM_JOB_ID" Comment="$failure_mark$why" >/dev/null 2>&1
  exit 1
}
# shellcheck disable=SC3013 # dash has -ef
if [ . -ef /tmp ] && ! [ "$folder" -ef /tmp ]; then refuse; fi
# SLURM may also have created the folder just now, for the job's output. The mark keeps the next jobs from taking that for the real one.
# In a folder that others can write, their file of that name must neither stop the job nor, as a link, lead the write elsewhere.
# shellcheck disable=SC3067 # dash has -O
has_own_mark() { [ ! -L "$missing_mark" ] && [ -O "$missing_mark" ]; }
was_missing() { [ -e "$missing_folders/$SLURM_JOB_ID" ] || has_own_mark; }
if [ -z "$SLURM_STEP_ID" ] && was_missing; then
  has_own_mark || (
    set -o noclobber
    echo "SLURM has created this folder for the output of a job. Delete this file to let jobs start here." >"$missing_mark"
  )
  refuse ". To use this one, first delete $missing_mark in it on $SLURMD_NODENAME"
fi
# The job appends to lines that are not its own (src/jobs/spank.c). "clusterctl job show" leaves those out.
if [ -n "$SLURM_CLUSTEROS_EARLIER_BYTES" ]; then
  timeout 10 scontrol update JobId="$SLURM_JOB_ID" Extra="$earlier_mark$SLURM_CLUSTEROS_EARLIER_BYTES" >/dev/null 2>&1
  echo 'unset SLURM_CLUSTEROS_EARLIER_BYTES'
fi
echo 'export SLURM_TMPDIR=/tmp'
# A cp of the user's own stays before ours.
case $job_path in
  *:"$job_commands":*) ;;
  *:/usr/bin:*)
    job_path=${job_path%%:/usr/bin:*}:$job_commands:/usr/bin:${job_path#*:/usr/bin:}
    job_path=${job_path#:}
    [ -z "$job_commands" ] || echo "export PATH=${job_path%:}"
    ;;
esac
# These belong to the login that has submitted the job. Its runtime folder is on another machine, or goes when the user logs out.
[ "$TMPDIR" != "$scratch/$SLURM_JOB_USER/$login_tmp" ] || echo 'export TMPDIR=/tmp'
case $XDG_RUNTIME_DIR in /run/user/*) echo 'unset XDG_RUNTIME_DIR' ;; esac
case $DBUS_SESSION_BUS_ADDRESS in unix:path=/run/user/*) echo 'unset DBUS_SESSION_BUS_ADDRESS' ;; esac
# When a workspace ends, it kills the processes that have this variable.
[ -z "$CLUSTEROS_WORKSPACE" ] || echo 'unset CLUSTEROS_WORKSPACE'

# MPI, gloo and NCCL must use the network that all members share. Otherwise, they would also try interfaces such as docker0, which has the
# same address on every machine, and the job would hang. A variable would outrank the user's own file of settings.
sets() { [ -f "$1" ] && grep -qs "^[[:space:]]*$2" "$1"; }
# Open MPI aborts if the job script adds a list of interfaces to exclude. Steps inherit what the script has chosen.
in_script() { [ -z "$SLURM_STEP_ID" ] && grep -qs "$1" "$spool"/job*"$SLURM_JOB_ID"/slurm_script; }
[ -n "$OMPI_MCA_btl_tcp_if_include$OMPI_MCA_btl_tcp_if_exclude$CLUSTEROS_INTERFACE" ] || sets "$HOME/.openmpi/mca-params.conf" btl_tcp_if_ ||
  in_script btl_tcp_if_exclude || {
  echo "export OMPI_MCA_btl_tcp_if_include=$network"
  # It would still prefer that interface's IPv6 address, which a tailnet's policy may not allow.
  echo "export OMPI_MCA_btl_tcp_disable_family=${OMPI_MCA_btl_tcp_disable_family:-6}"
}
if [ -n "$device" ]; then
  # srun passes on the defaults of the job's first node, whose interface may have another name.
  interface() { [ -n "$2" ] && [ "$2" != "$CLUSTEROS_INTERFACE" ] || echo "export $1=$device"; }
  interface GLOO_SOCKET_IFNAME "$GLOO_SOCKET_IFNAME"
  interface TP_SOCKET_IFNAME "$TP_SOCKET_IFNAME"
  sets "${NCCL_CONF_FILE:-$HOME/.nccl.conf}" NCCL_SOCKET_IFNAME || sets /etc/nccl.conf NCCL_SOCKET_IFNAME ||
    interface NCCL_SOCKET_IFNAME "$NCCL_SOCKET_IFNAME"
  # A device list would stop UCX from using InfiniBand.
  [ -e /sys/class/infiniband ] || sets "$HOME/ucx.conf" UCX_NET_DEVICES || interface UCX_NET_DEVICES "$UCX_NET_DEVICES"
  echo "export CLUSTEROS_INTERFACE=$device"
fi

# A login shell has set up Lmod, but "ssh MEMBER sbatch" and workflow engines have not.
if [ -z "$BASH_ENV$SLURM_STEP_ID" ] && [ -e "$lmod_init" ]; then
  echo "export BASH_ENV=$lmod_init"
  # Lmod's script reads it, which would end a job script that begins with "#!/bin/bash -u".
  [ -n "$FPATH" ] || echo 'export FPATH=:'
  [ -n "$MODULEPATH" ] || echo "export MODULEPATH=$modules"
fi

# Tasks on several machines that fill one cache of compiled GPU code over NFS find each other's files missing. Steps inherit the choice of
# the job's first node, whose scratch space may work while this one's does not.
caches=$scratch/$SLURM_JOB_USER/.cache
cache() {
  [ -z "$2" ] || [ "$2" = "$caches/$3" ] || return 0
  if $has_scratch; then echo "export $1=$caches/$3"; elif [ -n "$2" ]; then echo "unset $1"; fi
}
has_scratch=false
# shellcheck disable=SC3067 # dash has -O
[ ! -e "$scratch_ready" ] || [ ! -O "$scratch/$SLURM_JOB_USER" ] || has_scratch=true
[ -n "$TRITON_HOME" ] || cache TRITON_CACHE_DIR "$TRITON_CACHE_DIR" triton
cache CUDA_CACHE_PATH "$CUDA_CACHE_PATH" cuda
cache CUPY_CACHE_DIR "$CUPY_CACHE_DIR" cupy
cache MIOPEN_CUSTOM_CACHE_DIR "$MIOPEN_CUSTOM_CACHE_DIR" miopen

renumber() {
  [ -z "$2" ] || awk -v name="$1" -v own="$2" '/^# numbers / {
    count = split(own, at, ","); for (i = 1; i <= count; i++) list = list "," $(at[i] + 3); print "export " name "=" substr(list, 2) }' "$gres_conf"
}
if [ -n "$SLURM_JOB_GPUS$SLURM_STEP_GPUS" ]; then
  # CUDA would number the fastest card first.
  [ -n "$CUDA_DEVICE_ORDER" ] || echo "export CUDA_DEVICE_ORDER=PCI_BUS_ID"
  renumber CUDA_VISIBLE_DEVICES "$CUDA_VISIBLE_DEVICES"
  renumber ROCR_VISIBLE_DEVICES "$ROCR_VISIBLE_DEVICES"
fi
exit 0
