// Renders slurm.conf for a cluster of dynamic nodes. Each agent writes this file for its own node, and lists all controllers in it.
// slurmctld has its own file, which lists only the local machine. ClusterOS avoids `scontrol reconfigure` because it breaks dynamic
// nodes (in SLURM 22.05, they lose their port setting).
import { confMark } from '../../../host/file-text.ts';
import { scratchFolder } from '../../../model/scratch.ts';
import { background, plainSettings, type SlurmSettings } from '../../../model/slurm.ts';
import { minutesOf } from '../../../model/time.ts';
import {
  arraySizeMax,
  fairShareWeight,
  graceTimeS,
  killWaitS,
  messageTimeoutS,
  nodeConnectTimeoutS,
  queueJobsMax,
  slurmNodesMax,
} from '../limits.ts';
import {
  accountingPort,
  controllerPort,
  files,
  folders,
  gpuLicense,
  gresTypes,
  workerPort,
} from '../names.ts';
import type { JobDefaults } from './job-defaults.ts';
import { partitionFeature } from './node-resources.ts';
import { partitionsOf, type SlurmPartition, selectsNodes, timeLimitsOf } from './partitions.ts';

export interface SlurmConf {
  /** Name of the cluster. SLURM allows up to 40 characters: lower-case letters, digits, `-` and `_` (slurm.conf(5)). */
  readonly clusterName: string;
  /** The active controller first, then the standby nodes. */
  readonly controllers: readonly ControllerHost[];
  readonly settings: SlurmSettings;
  /** Only for slurmctld: what a job gets unless it asks for cores or memory. */
  readonly jobDefaults?: JobDefaults;
  /** Whether SLURM's packages bring the library of its PMIx plugin. Without that, no step would start. */
  readonly hasPmix?: boolean;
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

/** The settings that the lab's own lines replace. */
function defaultsOf(conf: SlurmConf): Readonly<Record<string, string | number>> {
  const { settings, jobDefaults, confines, hasScratch, hasNamespaces, contains = hasNamespaces } = conf;
  const { perGpu } = jobDefaults ?? {};
  const isAccounted = conf.accountingHost !== undefined;
  return {
    MailProg: files.mailProgram,
    PlugStackConfig: files.pluginsConf,
    // Without the first, a job would get the groups that its user has on the controller, whose numbers can mean docker or sudo here. With
    // the second, the shell of salloc runs on the node.
    LaunchParameters: 'disable_send_gids,use_interactive_step',
    // Otherwise, slurmd would give jobs the groups that their user had ten minutes ago. slurmctld needs the setting for AllowGroups.
    ...(conf.local === undefined && { GroupUpdateTime: 0 }),
    MaxArraySize: arraySizeMax,
    MaxJobCount: queueJobsMax,
    ScronParameters: 'enable',
    // Otherwise, some builds of slurmd leave out Intel's efficient cores, and others do not.
    SlurmdParameters: 'allow_ecores',
    // Otherwise, each task of an MPI program would be a program of its own.
    MpiDefault: conf.hasPmix ? 'pmix' : 'none',
    KillWait: killWaitS,
    // A login may lock only 8 MiB, which is too little for InfiniBand and NCCL.
    ...(!sets(settings, 'PropagateResourceLimits') && { PropagateResourceLimitsExcept: 'MEMLOCK' }),
    // Otherwise, a job that none of its partitions allows would wait for ever.
    EnforcePartLimits: 'ANY',
    ...(!hasOwnPreemption(settings) && { PreemptType: 'preempt/partition_prio', PreemptMode: 'REQUEUE' }),
    // SLURM forwards X11 only with control groups. Its usual place for the cookie is TmpFS, where users cannot write.
    ...(contains && allowsNamespaces(settings) && { PrologFlags: confines ? 'Contain,X11' : 'Contain' }),
    X11Parameters: 'home_xauthority',
    ...(hasNamespaces && allowsNamespaces(settings) && { JobContainerType: 'job_container/tmpfs' }),
    ...(hasScratch && { TmpFS: scratchFolder }),
    ...(perGpu && { DefCpuPerGPU: perGpu.cpus, DefMemPerGPU: perGpu.memoryMib }),
    // job_submit.lua puts some jobs first, also without accounting.
    PriorityType: 'priority/multifactor',
    ...(isAccounted && fairShare),
    // SLURM then also refuses users without an association (accounting/fair-share.ts).
    ...(isAccounted && { AccountingStorageEnforce: 'limits' }),
    // task-prolog.sh notes in these why a job could not start, and where its output begins.
    ...(isAccounted && { AccountingStoreFlags: 'job_comment,job_extra' }),
  };
}

/** The value that the lab's own lines give to a key. The last line counts. */
const valueIn = ({ extra }: SlurmSettings, key: string) =>
  extra.findLast(line => line.toLowerCase().startsWith(`${key.toLowerCase()}=`))?.slice(key.length + 1);
const sets = (settings: SlurmSettings, key: string) => valueIn(settings, key) !== undefined;
export const hasOwnOpenMode = (settings: SlurmSettings) => sets(settings, 'JobFileAppend');
const hasOwnPreemption = (settings: SlurmSettings) => sets(settings, 'PreemptType');

/** Renders slurm.conf(5). The output is deterministic. */
export function slurmConfText(conf: SlurmConf): string {
  const {
    controllers,
    settings,
    jobDefaults,
    confines = false,
    hasGpus = false,
    accountingHost,
    local,
  } = conf;
  const name = conf.clusterName
    .toLowerCase()
    .replace(/[^a-z0-9_-]/g, '-')
    .slice(0, 40);
  const memory = jobDefaults ? `DefMemPerCPU=${jobDefaults.memoryPerCpuMib}\n` : '';
  // job_submit.lua reads this, because SLURM has no such setting.
  const interactiveTime = `# InteractiveMinutes=${minutesOf(settings.interactiveTime)}\n`;
  const extra = settings.extra.map(line => `${line}\n`).join('');
  const licenses = [valueIn(settings, 'Licenses'), `${gpuLicense.name}:${gpuLicense.count}`].filter(Boolean);
  const unlessSet = (key: string, value: string | number) => (sets(settings, key) ? '' : `${key}=${value}\n`);
  const isAccounted = accountingHost !== undefined;
  const defaults = Object.entries(defaultsOf(conf)).map(([key, value]) => unlessSet(key, value));
  const partitions = partitionsOf(settings, hasGpus).map(each => partitionLines(each, settings, isAccounted));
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
${unlessSet('Prolog', files.prolog)}${unlessSet('Epilog', files.epilog)}${unlessSet('TaskProlog', files.taskProlog)}${confines ? confinedLines : unconfinedLines}${measuringLines(confines, isAccounted)}${accountingLines(accountingHost)}SelectType=select/cons_tres
SelectTypeParameters=CR_Core_Memory
# By default, an idle scheduler runs only once a minute, which is too slow after a failover.
# Backfill plans as far ahead as it can, but only for the first waiting job: each plan holds whole machines, with their idle cards.
SchedulerParameters=sched_interval=3,bf_interval=3,bf_window=43200,bf_job_part_count_reserve=1,nohold_on_prolog_fail
# slurmctld and the nodes have different files on purpose, so do not warn about it.
DebugFlags=NO_CONF_HASH
# A node that returns after a crash gets jobs again automatically.
ReturnToService=2
SlurmctldTimeout=30
# Outlast a network gap or a pause of the controller.
MessageTimeout=${messageTimeoutS}
BatchStartTimeout=${messageTimeoutS}
${local === undefined ? '' : `TCPTimeout=${nodeConnectTimeoutS}\n`}# The agent drains a silent node within seconds. It gives up the node's jobs only once they can change no file any more.
SlurmdTimeout=0
# Without this limit, an srun or salloc that dies unnoticed, for example during a failover, would keep its CPUs forever.
InactiveLimit=${settings.keepJobsMinutes * 60}
MaxNodeCount=${slurmNodesMax}
# Dynamic nodes are not in this file, so slurmctld sends messages to each node directly.
TreeWidth=65533
# By default, slurmd runs on the cores that jobs do not get, and unconfined jobs would inherit them.
${unlessSet('TaskPluginParam', 'SlurmdOffSpec')}${unlessSet('GresTypes', gresTypes.join())}${defaults.join('')}${memory}${interactiveTime}${partitions.join('')}${extra}Licenses=${licenses}
# Lines for this machine only.
${local ?? `Include ${files.operatorConf}\n`}`;
}

/** False if the lab has chosen another plugin, or flags that do not include Contain (slurm.conf(5), PrologFlags). */
export const allowsNamespaces = ({ extra }: SlurmSettings) =>
  !extra.some(line => /^(JobContainerType=(?!.*tmpfs)|PrologFlags=(?!.*(Contain|X11|RunInJob)))/i.test(line));

/** A user's only job comes first, and then jobs with GPUs (submission/defaults.lua). Then past use decides, and then age. */
const fairShare = {
  PriorityWeightFairshare: fairShareWeight,
  PriorityWeightAge: 1000,
  PriorityCalcPeriod: 1,
};
/** A GPU costs about as much as sixteen cores. */
const billing = { TRESBillingWeights: 'CPU=1,Mem=0.25G,GRES/gpu=16,GRES/shard=4' };

/** Keys that ClusterOS sets but operators can override. If a key appears more than once, SLURM uses the last value. */
const changeable =
  /^(MpiDefault|LaunchParameters|GroupUpdateTime|MailProg|PlugStackConfig|MaxArraySize|MaxJobCount|GresTypes|ScronParameters|SlurmdParameters|TaskPluginParam|Prolog|Epilog|TaskProlog|ReturnToService|SlurmctldTimeout|MessageTimeout|BatchStartTimeout|SlurmdTimeout|KillWait|InactiveLimit|PropagateResourceLimitsExcept|EnforcePartLimits|PreemptType|PreemptMode|X11Parameters|PriorityType|Licenses)$/i;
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
AccountingStorageTRES=gres/gpu,gres/shard,license/${gpuLicense.name}
`;
}

/** Only background jobs give way. Otherwise, two tiers of the lab's own would begin to preempt each other. */
function preemptionOf({ name }: SlurmPartition, settings: SlurmSettings) {
  if (name === background) return { PriorityTier: '0', GraceTime: String(graceTimeS) };
  return hasOwnPreemption(settings) ? {} : { PreemptMode: 'OFF' };
}

function partitionLines(partition: SlurmPartition, settings: SlurmSettings, isAccounted: boolean): string {
  const { name, default: isDefault } = partition;
  const { maxTime, defaultTime } = timeLimitsOf(settings, partition);
  const ours = {
    DefaultTime: defaultTime,
    ...preemptionOf(partition, settings),
    ...(isAccounted && billing),
  };
  const theirs = Object.keys(partition.options).map(key => key.toLowerCase());
  const kept = Object.entries(ours).filter(([key]) => !theirs.includes(key.toLowerCase()));
  const options = { ...Object.fromEntries(kept), ...partition.options };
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
