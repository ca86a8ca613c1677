// Generates the files that SLURM needs on each machine to enforce job resource limits, and to run MPI programs and containers in jobs.
import { confMark } from '../../../host/file-text.ts';
import { cacheVariables, jobsFolder, scratchFolder } from '../../../model/scratch.ts';
import { clientPattern, files as homeFiles } from '../../gluster/names.ts';
import { epilogsKept } from '../limits.ts';
import { files, folders } from '../names.ts';
import type { GeneratedFile } from './generated-files.ts';

/**
 * @param ips IPv4 addresses of all members
 * @param device local network interface that has one of these addresses, such as `tailscale0`
 * @param confines whether slurmd can limit jobs to the resources that they requested
 */
export function jobFiles(
  ips: readonly string[],
  device: string | undefined,
  confines: boolean,
): readonly GeneratedFile[] {
  return [
    { path: files.prolog, text: prolog, mode: 0o755 },
    { path: files.mailProgram, text: mailProgram, mode: 0o755 },
    { path: files.epilog, text: epilog, mode: 0o755 },
    { path: files.taskProlog, text: taskProlog(ips, device), mode: 0o755 },
    { path: files.containerScript, text: containerScript, mode: 0o755 },
    { path: files.containerConf, text: containerConf, mode: 0o644 },
    ...(confines ? [{ path: files.cgroupConf, text: cgroupConf, mode: 0o644 }] : []),
  ];
}

/** A shell condition: the folder for TMPDIRs exists, and no user could have put it there. */
const hasJobsFolder = `{ [ ! -L ${jobsFolder} ] && [ -O ${jobsFolder} ]; }`;

/** SLURM runs this as the user slurm, with the arguments of mail(1). The agent sends the files (../../notify/). */
const mailProgram = `#!/bin/sh
${confMark}
export PATH=/usr/bin:/bin
[ -e ${files.hasWebhook} ] || exec mail "$@"
cd ${folders.mail} && [ "$(ls | wc -l)" -lt 1000 ] || exit
printf '%s: %.500s\\n' "$SLURM_JOB_USER" "\${2#Slurm }" >new.$$ && mv new.$$ "mail.$(date +%s%N).$$"
`;

/**
 * The Prolog script (slurm.conf(5)). It holds a job back while the agent mounts the home folders again. If that takes too long, SLURM
 * requeues the job and drains the node. The script never touches /home, where it could hang, and ends before BatchStartTimeout.
 */
const prolog = `#!/bin/sh
${confMark}
PATH=/usr/sbin:/usr/bin:/sbin:/bin
[ -z "$SLURM_JOB_GPUS" ] || { mkdir -p -m 700 ${folders.gpuJobs} && echo "$SLURM_JOB_GPUS" >"${folders.gpuJobs}/$SLURM_JOB_ID"; }
! ${hasJobsFolder} || install -d -m 700 -o "$SLURM_JOB_UID" -g "$SLURM_JOB_GID" "${jobsFolder}/$SLURM_JOB_ID"
unit=${homeFiles.mountUnit}
grep -qs '^${confMark}' $unit || exit 0
for _ in $(seq 40); do
  if grep -q '^Type=glusterfs' $unit; then
    [ ! -e ${homeFiles.mounting} ] && grep -q ' /home fuse.glusterfs ' /proc/mounts && pgrep --uid 0 --full '${clientPattern}' >/dev/null && exit 0
  else
    grep -Eq ' /home nfs4? ' /proc/mounts && exit 0
  fi
  sleep 1
done
exit 1
`;

/** cgroup.conf(5). */
const cgroupConf = `${confMark}
CgroupPlugin=cgroup/v2
ConstrainCores=yes
ConstrainRAMSpace=yes
ConstrainDevices=yes
`;

/** The Epilog script. It must not fail, because SLURM would drain the node. */
const epilog = `#!/bin/sh
${confMark}
PATH=/usr/sbin:/usr/bin:/sbin:/bin
rm -f "${folders.gpuJobs}/$SLURM_JOB_ID"
mkdir -p -m 700 ${folders.endedJobs} && date "+$SLURM_JOB_ID %s" >"${folders.endedJobs}/$((SLURM_JOB_ID % ${epilogsKept}))"
folder=${jobsFolder}/$SLURM_JOB_ID
if ${hasJobsFolder} && [ -d "$folder" ] && ! rmdir "$folder"; then
  cd / && timeout --signal=KILL 120 setpriv --reuid="$SLURM_JOB_UID" --regid="$SLURM_JOB_GID" --clear-groups \\
    sh -c 'chmod -R u+rwX "$0"; find "$0" -xdev -mindepth 1 -delete' "$folder"
  rmdir "$folder"
fi >/dev/null 2>&1
exit 0
`;

/**
 * The TaskProlog script (slurm.conf(5)), which SLURM runs before each task. It makes MPI, gloo and NCCL use the network that all members
 * share. Otherwise, they would also try interfaces such as docker0, which has the same address on every machine, and the job would hang.
 */
function taskProlog(ips: readonly string[], device: string | undefined): string {
  const interfaces = `# srun passes on the defaults of the job's first node, whose interface may have another name.
interface() { [ -n "$2" ] && [ "$2" != "$CLUSTEROS_INTERFACE" ] || echo "export $1=${device}"; }
interface GLOO_SOCKET_IFNAME "$GLOO_SOCKET_IFNAME"
interface NCCL_SOCKET_IFNAME "$NCCL_SOCKET_IFNAME"
interface TP_SOCKET_IFNAME "$TP_SOCKET_IFNAME"
# A device list would stop UCX from using InfiniBand.
[ -e /sys/class/infiniband ] || interface UCX_NET_DEVICES "$UCX_NET_DEVICES"
echo "export CLUSTEROS_INTERFACE=${device}"
`;
  return `#!/bin/sh
${confMark}
PATH=/usr/bin:/bin
# A job may have its own settings.
[ -n "$OMPI_MCA_btl_tcp_if_include$OMPI_MCA_btl_tcp_if_exclude" ] ||
  echo "export OMPI_MCA_btl_tcp_if_include=${networkOf(ips)}"
# Debian's PyTorch asks for libuv by default, but is built without it.
[ -n "$USE_LIBUV" ] || [ ! -d /usr/lib/python3/dist-packages/torch ] || echo 'export USE_LIBUV=0'
${device === undefined ? '' : interfaces}${gpuLines}${scratchLines}exit 0
`;
}

const scratchLines = `# A container has neither of these folders.
if [ -z "$SLURM_JOB_USER" ] || [ -n "$SLURM_CONTAINER" ]; then
  case $TMPDIR in ${scratchFolder}/*) echo 'export TMPDIR=/tmp' ;; esac
  exit 0
fi
case $TMPDIR in '' | /tmp | "${scratchFolder}/$SLURM_JOB_USER" | ${jobsFolder}/*)
  [ ! -O "${jobsFolder}/$SLURM_JOB_ID" ] || echo "export TMPDIR=${jobsFolder}/$SLURM_JOB_ID"
esac
[ -O "${scratchFolder}/$SLURM_JOB_USER" ] || exit 0
${cacheVariables('$SLURM_JOB_USER')
  .map(([name, value]) => `[ -n "$${name}" ] || echo "export ${name}=${value}"\n`)
  .join('')}`;

const gpuLines = `renumber() {
  [ -z "$2" ] || awk -v name="$1" -v own="$2" '/^# numbers / {
    count = split(own, at, ","); for (i = 1; i <= count; i++) list = list "," $(at[i] + 3); print "export " name "=" substr(list, 2) }' ${files.gresConf}
}
if [ -n "$SLURM_JOB_GPUS$SLURM_STEP_GPUS" ]; then
  # CUDA would number the fastest card first.
  [ -n "$CUDA_DEVICE_ORDER" ] || echo "export CUDA_DEVICE_ORDER=PCI_BUS_ID"
  renumber CUDA_VISIBLE_DEVICES "$CUDA_VISIBLE_DEVICES"
  renumber ROCR_VISIBLE_DEVICES "$ROCR_VISIBLE_DEVICES"
fi
`;

/** The smallest IPv4 network that contains all the given addresses, such as 100.64.0.0/10. */
export function networkOf(ips: readonly string[]): string {
  const numbers = ips.map(ip => ip.split('.').reduce((sum, part) => sum * 256 + Number(part), 0));
  const [first = 0] = numbers;
  const length = Math.clz32(numbers.reduce((differing, each) => differing | (each ^ first), 0));
  const size = 2 ** (32 - length);
  const start = Math.floor(first / size) * size;
  return `${[24, 16, 8, 0].map(shift => Math.floor(start / 2 ** shift) % 256).join('.')}/${length}`;
}

/**
 * oci.conf(5), for "srun --container". SLURM passes these lines to a shell without quoting, and runs all but the first as root. Only the
 * first line may therefore contain the bundle's path (%b), which the user chooses. %m is the job step's own folder.
 */
const containerConf = `${confMark}
EnvExclude="^(SLURM_CONF|SLURM_CONF_SERVER)="
RunTimeEnvExclude="^(SLURM_CONF|SLURM_CONF_SERVER)="
RunTimeRun="${files.containerScript} run %m/crun %n.%u.%j.%s.%t %b"
RunTimeQuery="${files.containerScript} state %m/crun %n.%u.%j.%s.%t"
RunTimeKill="${files.containerScript} kill %m/crun %n.%u.%j.%s.%t"
RunTimeDelete="${files.containerScript} delete %m/crun %n.%u.%j.%s.%t"
`;

/** SLURM also queries containers that have exited. Because crun may have deleted them by then, this script reports "stopped" itself. */
const containerScript = `#!/bin/sh
${confMark}
# Runs a container of a job as the job's user. usage: ${files.containerScript} run|state|kill|delete FOLDER ID [BUNDLE]
folder=$2 id=$3
# SLURM has created the parent folder for the job's user. As root, crun would run the hooks and kill the processes that the user lists there.
if [ "$(id -u)" = 0 ]; then
  owner=$(stat --format='--reuid=%u --regid=%g' "\${folder%/crun}") || exit
  [ "\${owner%% *}" = --reuid=0 ] || exec env -i PATH=/usr/bin:/bin setpriv $owner --clear-groups "$0" "$@"
fi
run_crun() { crun --rootless=true --root="$folder" "$@"; }
case $1 in
  run)
    mkdir -p "$folder"
    log=$folder/log
    # crun creates missing mount points in the bundle before it starts the job. On a shared file system, this can fail while another
    # machine creates the same mount point, so try again after a delay that differs between tasks.
    for delay in 0.$(($$ % 10)) 1.$(($$ % 7)) 2 never; do
      : > "$log"
      run_crun --log="$log" run --bundle "$4" "$id"
      code=$?
      [ "$code" != 0 ] && [ "$delay" != never ] && grep -Eq '(creating|open) \`/|mkdir \`' "$log" || break
      echo "could not create a mount point in the container; trying again" >&2
      sleep "$delay"
    done
    rm -rf "$folder"
    exit "$code"
    ;;
  state)
    state=$([ ! -e "$folder/$id" ] || run_crun state "$id")
    case $state in
      *running* | *created*) echo "$state" ;;
      *)
        rm -rf "$folder"
        echo '{"status": "stopped"}'
        ;;
    esac
    ;;
  kill) [ ! -e "$folder/$id" ] || run_crun kill --all "$id" KILL ;;
  delete)
    [ ! -e "$folder/$id" ] || run_crun delete --force "$id"
    rm -rf "$folder"
    ;;
esac
`;
