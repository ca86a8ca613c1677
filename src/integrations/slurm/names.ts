// Names, ports and paths used by the SLURM integration. SLURM's own paths match the Debian packages.
import { containerScript } from '../../model/containers.ts';
import type { SecretKey } from '../../reconcile/controller.ts';

export const service = 'slurm';
/** munged accepts keys of 32 to 1024 bytes (munged(8)). There is no downside to a long key. */
export const mungeKey: SecretKey = { name: 'slurm/munge.key', bytes: 1024 };
/** The steps that a node completes to take on each role, in order. */
const parts: Readonly<Record<string, readonly string[]>> = {
  controller: ['munge', 'slurmctld', 'answering'],
  worker: ['munge', 'slurmd', 'registered'],
  accounting: ['slurmctld', 'database', 'slurmdbd', 'registered'],
};
export const partsOf = (role: string): readonly string[] => parts[role] ?? [];
export const controllerPort = 6817;
export const workerPort = 6818;
export const accountingPort = 6819;

export const files = {
  mungeKey: '/etc/munge/munge.key',
  /** Read by slurmd, job steps and SLURM's commands. Lists the controller first, then the standby nodes. */
  slurmConf: '/etc/slurm/slurm.conf',
  /** Read by slurmctld. Lists only the local machine as controller, so that slurmctld does not wait for a dead controller. */
  controllerConf: '/etc/slurm/clusteros-slurmctld.conf',
  /** An operator's own slurm.conf lines for this machine. ClusterOS creates the file and never changes it again. */
  operatorConf: '/etc/slurm/local.conf',
  /** Temporary file that holds a configuration while ClusterOS validates it. */
  checkedConf: '/etc/slurm/clusteros-checked.conf',
  /** Lists this machine's GPUs. */
  gresConf: '/etc/slurm/gres.conf',
  /** Specifies how slurmd limits jobs to the resources that they requested. */
  cgroupConf: '/etc/slurm/cgroup.conf',
  /** Script that runs as root before each job. */
  prolog: '/etc/slurm/clusteros-prolog',
  /** Exists if the Prolog has refused a job because of its user or group. */
  refusalMark: '/run/clusteros-job-refused',
  /** Script that runs as root after each job. */
  epilog: '/etc/slurm/clusteros-epilog',
  /** Script that runs before each task of a job. */
  taskProlog: '/etc/slurm/clusteros-task-prolog',
  /** Makes SLURM give each job its own /tmp and /dev/shm, and the script that moves this /tmp to the scratch space. */
  namespaceConf: '/etc/slurm/job_container.conf',
  jobTmp: '/etc/slurm/clusteros-job-tmp',
  /** Script that makes an SSH session part of its user's job. */
  adopt: '/etc/slurm/clusteros-adopt',
  /** The targets of the links in /usr/local/bin. */
  accountingClient: '/etc/slurm/clusteros-accounting-client',
  seff: '/etc/slurm/clusteros-seff',
  singularity: '/etc/slurm/clusteros-singularity',
  /** Lists the SPANK plugins: the machine's own, and the one for containers. */
  pluginsConf: '/etc/slurm/clusteros-plugstack.conf',
  containerScript,
  /** The package has this library, which slurmd preloads (worker/spare-reserve.c). */
  reserveGuard: '/usr/lib/clusteros/spare-reserve.so',
  /** The package has this PAM module, which gives an SSH session the /tmp of its job (config/enter-job.c). */
  enterJob: '/usr/lib/clusteros/pam_enter_job.so',
  /** slurmctld looks for this script in the same folder as its configuration file. */
  jobSubmit: '/etc/slurm/job_submit.lua',
  /** Each line has a UID whose jobs the script refuses, and the reason. */
  refusedUsers: '/etc/slurm/clusteros-refused-users',
  /** The script reads here what each node has. */
  nodeTable: '/etc/slurm/clusteros-nodes',
  /** Has the folders that are the same on all members, one to a line. */
  sharedFolders: '/etc/slurm/clusteros-shared-folders',
  /** Has the names of the accounting's QOS, with commas between them. */
  qosNames: '/etc/slurm/clusteros-qos-names',
  /** Has a line USER|GPUS|CORES for each user with a cap. -1 means none. */
  userCaps: '/etc/slurm/clusteros-user-caps',
  /** Configuration file for slurmdbd(8), which records job accounting. */
  accountingConf: '/etc/slurm/slurmdbd.conf',
  /** Dump of the accounting database. It is in the state folder, so standby nodes copy it too. */
  /** The highest job ID in the history of a lost cluster that was restored. */
  restoredJobId: '/var/lib/slurm/slurmctld/restored-job-id',
  accountingDump: '/var/lib/slurm/slurmctld/accounting.sql.gz',
  /** Has a line USER|ACCOUNT for each association that the lab has made itself. job_submit.lua reads it. */
  labAssociations: '/var/lib/slurm/slurmctld/lab-associations',
  /** The reservations that lack a node while it registers again. */
  keptReservations: '/var/lib/slurm/slurmctld/kept-reservations.json',
  /** Exists once the cluster has had a GPU. */
  gpuMark: '/var/lib/slurm/slurmctld/has-had-gpus',
  /** slurmctld writes this file as the user slurm, so the folder must belong to that user. */
  controllerPid: '/run/slurmctld/slurmctld.pid',
  controllerLease: '/run/clusteros-slurmctld.lease',
  /** Exists if slurmd has run since this machine booted. Contains the gres.conf that it started with. */
  workerBooted: '/run/clusteros-slurmd.started',
  /** A ring with a line for each of the last batch scripts that have started on this machine. */
  starts: '/var/spool/slurmd/clusteros-starts',
  /** Exists while this machine is the controller and has a standby. */
  hasStandby: '/run/clusteros-has-standby',
  /** Exists while this node is out of its reservations in order to register again. */
  workerReserved: '/run/clusteros-slurmd.reserved',
  mailProgram: '/etc/slurm/clusteros-mail',
  /** Exists while the agent sends the mail of jobs to a webhook. */
  hasWebhook: '/run/clusteros-webhook',
  workerPid: '/run/slurmd.pid',
  accountingPid: '/run/slurmdbd.pid',
  controllerLog: '/var/log/slurm/slurmctld.log',
  workerLog: '/var/log/slurm/slurmd.log',
  accountingLog: '/var/log/slurm/slurmdbd.log',
} as const;

export const folders = {
  /** slurmd creates its scope here, with a control group for each job. */
  scopes: '/sys/fs/cgroup/system.slice',
  state: '/var/lib/slurm/slurmctld',
  stateParent: '/var/lib/slurm',
  /** Data folder for the accounting database, which runs only on the controller's machine. */
  accounting: '/var/lib/slurm/accounting',
  spool: '/var/spool/slurmd',
  /** SLURM keeps the mount namespace of each running job here. */
  namespaces: '/var/spool/clusteros-jobs',
  log: '/var/log/slurm',
  conf: '/etc/slurm',
  /** The mail program leaves its files here. The folder belongs to the user slurm. */
  mail: '/run/slurmctld',
  /** Has a file for each running job with GPUs, which contains SLURM's numbers of these GPUs. */
  gpuJobs: '/run/clusteros-gpu-jobs',
  /** Has a file for each running job whose folder was missing when it started. Everybody can read it. */
  missingFolders: '/run/clusteros-missing-folders',
  /** A ring of files in which the epilog notes the last jobs that ended on this machine. */
  endedJobs: '/run/clusteros-ended-jobs',
  /** A ring of files in which the Prolog notes the start times of the last jobs. */
  prologs: '/run/clusteros-prologs',
  /** Has an empty file for each of the last starts on the controller's machine. It is in the state folder, so standby nodes copy it too. */
  starts: '/var/lib/slurm/slurmctld/starts',
  /** Has the names of those among them whose scripts wait for that copy. */
  uncopiedStarts: '/run/clusteros-uncopied-starts',
  /** Options from recent job submissions. They are in the state folder, so standby nodes copy them too. */
  requests: '/var/lib/slurm/slurmctld/requests',
  /** Jobs that slurmctld acknowledged but did not save. They are in the state folder, so standby nodes copy them too. */
  unrecorded: '/var/lib/slurm/slurmctld/unrecorded',
  /** Script and environment of the job being resubmitted. The folder is in memory, and only the job's user can read the files. */
  offer: '/run/clusteros-offer',
} as const;

/** job_submit.lua leaves a file with this prefix and a UID in `folders.mail`, for a user whom the accounting does not know. */
export const newcomerPrefix = 'newcomer.';

/** A job's field Extra has this, and then the sizes that its output and error files had before it began to append, such as `120,0`. */
export const earlierBytesMark = 'clusteros-earlier-bytes:';

/** The supervisor writes this message to slurmctld's log, so that both the log and `clusterctl` show why slurmctld stopped. */
export const leaseEndText = 'ClusterOS stopped slurmctld because its lease was not renewed';

/** The kinds of generic resources. SLURM hides only listed devices from jobs, so the cards that jobs must not use are listed as `withheld`. */
export const gresTypes = ['gpu', 'shard', 'withheld'];

/**
 * SLURM limits GPUs and shards separately. Where cards are shared, each job therefore also takes this license for both, and a user's cap
 * applies to that. One card is `perCard`, and the cluster never runs out.
 */
export const gpuLicense = { name: 'milligpu', perCard: 1000, count: 100_000_000 } as const;

/** The comment of a job that had started unknown to SLURM ends with this text and the job's number of restarts. */
export const repeatMark = 'clusteros: the controller failed during run ';

/** A job's comment begins with this text if the task prolog has not let it start. */
export const failureMark = 'not started: ';
