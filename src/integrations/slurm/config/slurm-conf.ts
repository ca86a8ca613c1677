// Renders slurm.conf for a cluster of dynamic nodes. Each agent writes this file for its own node, and lists all controllers in it.
// slurmctld has its own file, which lists only the local machine. ClusterOS avoids `scontrol reconfigure` because it breaks dynamic
// nodes (in SLURM 22.05, they lose their port setting).
import { confMark } from '../../../host/file-text.ts';
import { scratchFolder } from '../../../model/scratch.ts';
import { plainSettings, type SlurmSettings } from '../../../model/slurm.ts';
import {
  arraySizeMax,
  fairShareWeight,
  messageTimeoutS,
  nodeConnectTimeoutS,
  queueJobsMax,
  slurmNodesMax,
} from '../limits.ts';
import { accountingPort, controllerPort, files, folders, gresTypes, workerPort } from '../names.ts';
import { partitionFeature, partitionsOf, type SlurmPartition, selectsNodes } from './node-resources.ts';

export interface SlurmConf {
  /** Name of the cluster. SLURM allows up to 40 characters: lower-case letters, digits, `-` and `_` (slurm.conf(5)). */
  readonly clusterName: string;
  /** The active controller first, then the standby nodes. */
  readonly controllers: readonly ControllerHost[];
  readonly settings: SlurmSettings;
  /** Only for slurmctld: memory per CPU for jobs that do not request memory. */
  readonly memoryPerCpuMib?: number;
  /** Whether the machine can limit jobs to the resources that they requested (capabilities.ts). */
  readonly confines?: boolean;
  readonly hasScratch?: boolean;
  /** Whether jobs on this machine get their own /tmp and /dev/shm. */
  readonly hasNamespaces?: boolean;
  /** Only for slurmctld: whether other machines may have such namespaces. Their slurmd waits for slurmctld to ask for each. */
  readonly contains?: boolean;
  /** Only for slurmctld: whether the cluster has the partition `gpu` even if the settings lack it. */
  readonly hasGpus?: boolean;
  /** slurmdbd's address, as seen by the daemon that reads this file. If undefined, accounting is disabled. */
  readonly accountingHost?: string;
  /**
   * Only for slurmctld: the operator's lines from local.conf. They are copied into the file instead of loaded with Include, so that the
   * agent notices changes.
   */
  readonly local?: string;
}

export interface ControllerHost {
  /** The machine's host name. slurmctld refuses to start if this differs from the actual host name. */
  readonly hostName: string;
  readonly ip: string;
}

/** Renders slurm.conf(5). The output is deterministic. */
export function slurmConfText({
  clusterName,
  controllers,
  settings,
  memoryPerCpuMib,
  confines = false,
  hasScratch = false,
  hasNamespaces = false,
  contains = hasNamespaces,
  hasGpus = false,
  accountingHost,
  local,
}: SlurmConf): string {
  const name = clusterName
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, '-')
    .slice(0, 40);
  const memory = memoryPerCpuMib === undefined ? '' : `DefMemPerCPU=${memoryPerCpuMib}\n`;
  const extra = settings.extra.map(line => `${line}\n`).join('');
  const unlessSet = (key: string, value: string) =>
    new RegExp(`^${key}\\s*=`, 'im').test(extra) ? '' : `${key}=${value}\n`;
  const isAccounted = accountingHost !== undefined;
  const defaults = Object.entries({
    MailProg: files.mailProgram,
    PlugStackConfig: files.pluginsConf,
    // Otherwise, a job would get the groups that its user has on the controller, whose numbers can mean docker or sudo here.
    LaunchParameters: 'disable_send_gids',
    MaxArraySize: arraySizeMax,
    MaxJobCount: queueJobsMax,
    ScronParameters: 'enable',
    // Otherwise, some builds of slurmd leave out Intel's efficient cores, and others do not.
    SlurmdParameters: 'allow_ecores',
    ...(contains && allowsNamespaces(settings) && { PrologFlags: 'Contain' }),
    ...(hasNamespaces && allowsNamespaces(settings) && { JobContainerType: 'job_container/tmpfs' }),
    ...(hasScratch && { TmpFS: scratchFolder }),
    ...(isAccounted && fairShare),
    // SLURM then also refuses users without an association (accounting/fair-share.ts).
    ...(isAccounted && { AccountingStorageEnforce: 'limits' }),
  }).map(([key, value]) => unlessSet(key, String(value)));
  const partitions = partitionsOf(settings, hasGpus).map(each => partitionLines(each, isAccounted));
  return `${confMark}
ClusterName=${name}
${controllers.map(({ hostName, ip }) => `SlurmctldHost=${hostName}(${ip})\n`).join('')}AuthType=auth/munge
CredType=cred/munge
SlurmUser=slurm
SlurmctldPort=${controllerPort}
SlurmdPort=${workerPort}
StateSaveLocation=${folders.state}
SlurmdSpoolDir=${folders.spool}
SlurmctldPidFile=${files.controllerPid}
SlurmdPidFile=${files.workerPid}
SlurmctldLogFile=${files.controllerLog}
SlurmdLogFile=${files.workerLog}
MpiDefault=none
${unlessSet('Prolog', files.prolog)}${unlessSet('Epilog', files.epilog)}${unlessSet('TaskProlog', files.taskProlog)}${confines ? confinedLines : unconfinedLines}${measuringLines(confines, isAccounted)}${accountingLines(accountingHost)}SelectType=select/cons_tres
SelectTypeParameters=CR_Core_Memory
# By default, an idle scheduler runs only once a minute, which is too slow after a failover.
SchedulerParameters=sched_interval=3,bf_interval=3,nohold_on_prolog_fail
# slurmctld and the nodes have different files on purpose, so do not warn about it.
DebugFlags=NO_CONF_HASH
# A node that returns after a crash gets jobs again automatically.
ReturnToService=2
SlurmctldTimeout=30
# Outlast a network gap or a pause of the controller.
MessageTimeout=${messageTimeoutS}
BatchStartTimeout=${messageTimeoutS}
${local === undefined ? '' : `TCPTimeout=${nodeConnectTimeoutS}\n`}# The controller drains a silent node within seconds, so these limits only decide when its running jobs are given up.
SlurmdTimeout=${settings.keepJobsMinutes * 60}
KillWait=10
# Without this limit, an srun or salloc that dies unnoticed, for example during a failover, would keep its CPUs forever.
InactiveLimit=${settings.keepJobsMinutes * 60}
MaxNodeCount=${slurmNodesMax}
# Dynamic nodes are not in this file, so slurmctld sends messages to each node directly.
TreeWidth=65533
# By default, slurmd runs on the cores that jobs do not get, and unconfined jobs would inherit them.
${unlessSet('TaskPluginParam', 'SlurmdOffSpec')}${unlessSet('GresTypes', gresTypes.join())}${defaults.join('')}${memory}${partitions.join('')}${extra}# Lines for this machine only.
${local ?? `Include ${files.operatorConf}\n`}`;
}

/** False if the lab has chosen another plugin, or flags that do not include Contain (slurm.conf(5), PrologFlags). */
export const allowsNamespaces = ({ extra }: SlurmSettings) =>
  !extra.some(line => /^(JobContainerType=(?!.*tmpfs)|PrologFlags=(?!.*(Contain|X11|RunInJob)))/i.test(line));

/** A user's only job comes first (job-submit.ts). Then past use decides, and then age. */
const fairShare = {
  PriorityType: 'priority/multifactor',
  PriorityWeightFairshare: fairShareWeight,
  PriorityWeightAge: 1000,
  PriorityCalcPeriod: 1,
};
/** A GPU costs about as much as sixteen cores. */
const billing = { TRESBillingWeights: 'CPU=1,Mem=0.25G,GRES/gpu=16,GRES/shard=4' };

/** Keys that ClusterOS sets but operators can override. If a key appears more than once, SLURM uses the last value. */
const changeable =
  /^(MpiDefault|LaunchParameters|MailProg|PlugStackConfig|MaxArraySize|MaxJobCount|GresTypes|ScronParameters|SlurmdParameters|TaskPluginParam|Prolog|Epilog|TaskProlog|ReturnToService|SlurmctldTimeout|MessageTimeout|BatchStartTimeout|SlurmdTimeout|KillWait|InactiveLimit)$/i;
/** Keys reserved for ClusterOS, even though they do not always appear in slurm.conf. */
const reserved = /^(FirstJobId|Include|JobSubmitPlugins|NodeName|NodeSet|SlurmctldParameters|DefMemPerCPU)$/i;
/** While accounting is disabled, operators can set these keys to use their own slurmdbd. */
const accountingKey = /^(AccountingStorage(Type|Host|Port|BackupHost)|JobAcctGather(Type|Frequency))$/i;

/** Searches the operator's extra lines for keys that ClusterOS manages, and returns the first match, if any. */
export function ownKeyIn(settings: SlurmSettings): string | undefined {
  const controllers = [{ hostName: '', ip: '' }];
  const text = slurmConfText({ clusterName: '', controllers, settings: plainSettings(settings) });
  const own = new Set([...text.matchAll(/^(\w+)=/gm)].map(([, key = '']) => key.toLowerCase()));
  const keys = settings.extra.map(line => line.slice(0, line.indexOf('=')));
  return keys.find(key =>
    accountingKey.test(key)
      ? settings.accounting.enabled
      : reserved.test(key) || (own.has(key.toLowerCase()) && !changeable.test(key)),
  );
}

const confinedLines = `ProctrackType=proctrack/cgroup
TaskPlugin=task/cgroup,task/affinity
`;
const unconfinedLines = `# Without cgroups slurmd tracks processes by their parents, and SLURM does not enforce memory limits.
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
`;

/** SLURM measures the resource usage of job steps if cgroups are in use (for sstat(1)) or accounting is enabled (for sacct(1)). */
function measuringLines(confines: boolean, isAccounted: boolean): string {
  if (!confines && !isAccounted) return 'JobAcctGatherType=jobacct_gather/none\n';
  // Measure every 10 seconds. For shorter jobs, only the run time is known.
  return `JobAcctGatherType=jobacct_gather/${confines ? 'cgroup' : 'linux'}\nJobAcctGatherFrequency=10\n`;
}

/** @param host of slurmdbd; undefined without accounting */
export function accountingLines(host: string | undefined): string {
  if (host === undefined) return 'AccountingStorageType=accounting_storage/none\n';
  return `AccountingStorageType=accounting_storage/slurmdbd
AccountingStorageHost=${host}
AccountingStoragePort=${accountingPort}
AccountingStorageTRES=gres/gpu,gres/shard
`;
}

function partitionLines(partition: SlurmPartition, isAccounted: boolean): string {
  const { name, maxTime, default: isDefault } = partition;
  const options = { ...(isAccounted && billing), ...partition.options };
  const set = `nodes_${name}`;
  const nodes = selectsNodes(partition) ? `NodeSet=${set} Feature=${partitionFeature(partition)}\n` : '';
  const words = [
    `PartitionName=${name}`,
    `Nodes=${selectsNodes(partition) ? set : 'ALL'}`,
    `Default=${isDefault ? 'YES' : 'NO'}`,
    `MaxTime=${maxTime}`,
    'State=UP',
    ...Object.entries(options).map(([key, value]) => `${key}=${/[\s=]/.test(value) ? `"${value}"` : value}`),
  ];
  return `${nodes}${words.join(' ')}\n`;
}
