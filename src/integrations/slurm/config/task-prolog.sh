#!/bin/sh
# SLURM's TaskProlog, which runs before each task. It makes MPI, gloo and NCCL use the network that all members share. Otherwise, they
# would also try interfaces such as docker0, which has the same address on every machine, and the job would hang.
: "${network:?}" "${device?}" "${gres_conf:?}" "${scratch:?}" "${scratch_ready:?}" "${tmpdirs:?}" "${caches:?}" "${has_plugin:?}" "${uv:?}" "${environments:?}"
PATH=/usr/bin:/bin
# SLURM discards stderr.
fail() { echo "print error: $1"; exit 1; }
$has_plugin || [ -z "$_SLURM_SPANK_OPTION_clusteros_container_image" ] || fail "the SLURM of $SLURMD_NODENAME cannot run containers"
# The job has inherited an environment that was activated on another machine (src/jobs/uv.ts).
case $VIRTUAL_ENV in */"$environments"/*)
  [ -z "$CLUSTEROS_UV_PROJECT" ] ||
    [ "$("$uv" run --quiet --no-sync --project "$CLUSTEROS_UV_PROJECT" printenv VIRTUAL_ENV </dev/null)" = "$VIRTUAL_ENV" ] ||
    fail "cannot build $VIRTUAL_ENV on $SLURMD_NODENAME: to see why, run \"uv sync\" in $CLUSTEROS_UV_PROJECT there"
esac
# When a workspace ends, it kills the processes that have this variable.
[ -z "$CLUSTEROS_WORKSPACE" ] || echo 'unset CLUSTEROS_WORKSPACE'
# A job may have its own settings.
[ -n "$OMPI_MCA_btl_tcp_if_include$OMPI_MCA_btl_tcp_if_exclude" ] ||
  echo "export OMPI_MCA_btl_tcp_if_include=$network"
# Debian's PyTorch asks for libuv by default, but is built without it.
[ -n "$USE_LIBUV" ] || [ ! -d /usr/lib/python3/dist-packages/torch ] || echo 'export USE_LIBUV=0'
if [ -n "$device" ]; then
  # srun passes on the defaults of the job's first node, whose interface may have another name.
  interface() { [ -n "$2" ] && [ "$2" != "$CLUSTEROS_INTERFACE" ] || echo "export $1=$device"; }
  interface GLOO_SOCKET_IFNAME "$GLOO_SOCKET_IFNAME"
  interface NCCL_SOCKET_IFNAME "$NCCL_SOCKET_IFNAME"
  interface TP_SOCKET_IFNAME "$TP_SOCKET_IFNAME"
  # A device list would stop UCX from using InfiniBand.
  [ -e /sys/class/infiniband ] || interface UCX_NET_DEVICES "$UCX_NET_DEVICES"
  echo "export CLUSTEROS_INTERFACE=$device"
fi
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
own=$scratch/$SLURM_JOB_USER
tmpdir=$own/$tmpdirs/$SLURM_JOB_ID
case $TMPDIR in '' | /tmp | "$own" | "$own/$tmpdirs"/*) ;; *) tmpdir= ;; esac
# Every task pays for each program that is started here, so mkdir also finds out whether the mount responds. The agent may not have
# noticed yet that it is dead.
usable=false
# Only root could create a folder in /scratch itself, and that one would have no limit.
if [ -n "$SLURM_JOB_USER" ] && [ -e "$scratch_ready" ] &&
  { [ "$SLURM_JOB_USER" != root ] || timeout --signal=KILL 10 test -O "$own" >/dev/null 2>&1; }; then
  timeout --signal=KILL 10 mkdir -p "${tmpdir:-$own}" >/dev/null 2>&1
  created=$?
  [ $created -gt 1 ] || [ ! -O "$own" ] || usable=true
fi
value=
for pair in $caches; do
  eval "value=\$${pair%%=*}"
  if $usable; then
    [ -n "$value" ] || echo "export ${pair%%=*}=$own/${pair#*%u/}"
  else
    # A login on another machine has set it.
    case $value in "$own"/*) echo "unset ${pair%%=*}" ;; esac
  fi
done
if ! $usable; then
  case $TMPDIR in "$scratch"/*) echo 'export TMPDIR=/tmp' ;; esac
elif [ -n "$tmpdir" ]; then
  # A user who has reached her limit must not fill /tmp instead.
  [ "$created" = 0 ] && echo "export TMPDIR=$tmpdir" || echo "export TMPDIR=$own"
fi
exit 0
