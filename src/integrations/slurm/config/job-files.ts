// Generates the files that SLURM needs on each machine to enforce job resource limits, and to run MPI programs and containers in jobs.
import { keepBlock } from '../../../host/blocks.ts';
import { confMark } from '../../../host/file-text.ts';
import { homeMountUnit } from '../../../host/home-mount.ts';
import type { Host } from '../../../host/host.ts';
import { readScript, withVariables } from '../../../host/scripts.ts';
import { untraceable } from '../../../host/untraceable.ts';
import { jobCommands, jobProgram } from '../../../model/containers.ts';
import { dataFolder, modulesFolder, projectsFolder, sharedFolder } from '../../../model/folders.ts';
import {
  imagesName,
  loginTmpName,
  scratchFolder,
  scratchReadyFile,
  tmpdirsName,
} from '../../../model/scratch.ts';
import { verifiedFolder } from '../../../model/users.ts';
import { epilogsKept, prologsKept } from '../limits.ts';
import { earlierBytesMark, failureMark, files, folders, repeatMark } from '../names.ts';
import { type GeneratedFile, generate } from './generated-files.ts';

export interface JobSetup {
  /** IPv4 addresses of all members. */
  readonly ips: readonly string[];
  /** The local network interface that has one of these addresses, such as `tailscale0`. */
  readonly device: string | undefined;
  /** Whether slurmd can limit jobs to the resources that they requested. */
  readonly confines: boolean;
  /** The path of the SPANK plugin for this machine's SLURM. */
  readonly plugin?: string | undefined;
  /** This machine's release of SLURM, such as `24.11`. */
  readonly release?: string | undefined;
  /** Whether the shared folders are on NFS. */
  readonly hasNfs?: boolean;
  /** Whether the lab has set JobFileAppend, which the plugin must then leave alone. */
  readonly hasOwnOpenMode?: boolean;
}

export function jobFiles(setup: JobSetup): readonly GeneratedFile[] {
  const { confines, release = '' } = setup;
  return [
    { path: files.prolog, text: prolog, mode: 0o755 },
    { path: files.mailProgram, text: mailProgram, mode: 0o755 },
    { path: files.epilog, text: epilog, mode: 0o755 },
    { path: files.taskProlog, text: taskProlog(setup), mode: 0o755 },
    { path: files.containerScript, text: containerScript, mode: 0o755 },
    { path: files.pluginsConf, text: pluginsConf(setup), mode: 0o644 },
    ...(confines ? [{ path: files.cgroupConf, text: cgroupConf(release), mode: 0o644 }] : []),
  ];
}

const mailProgram = withVariables(
  readScript(new URL('./mail.sh', import.meta.url)),
  { webhook_file: files.hasWebhook, mail_folder: folders.mail },
  confMark,
);

const prolog = withVariables(
  readScript(new URL('./prolog.sh', import.meta.url)),
  {
    gpu_jobs: folders.gpuJobs,
    mount_unit: homeMountUnit,
    generated: confMark,
    verified: verifiedFolder,
    refusal_mark: files.refusalMark,
    repeat_mark: repeatMark,
    prologs: folders.prologs,
    prologs_kept: prologsKept,
    missing_folders: folders.missingFolders,
    namespace_conf: files.namespaceConf,
    untraceable: untraceable.join(' '),
  },
  confMark,
);

/** cgroup.conf(5). */
const cgroupConf = (release: string) => `${confMark}
CgroupPlugin=cgroup/v2
ConstrainCores=yes
ConstrainRAMSpace=yes
# Otherwise, a job beyond its memory would go on in the swap space, and slow the whole machine down.
ConstrainSwapSpace=yes
ConstrainDevices=yes
${release >= '24.11' ? '# A busy systemd needs more than the default of one second to create the scope of the jobs.\nSystemdTimeout=30000\n' : ''}`;

const scratchVariables = { scratch: scratchFolder, scratch_ready: scratchReadyFile, tmpdirs: tmpdirsName };

const epilog = withVariables(
  readScript(new URL('./epilog.sh', import.meta.url)),
  {
    gpu_jobs: folders.gpuJobs,
    missing_folders: folders.missingFolders,
    ended_jobs: folders.endedJobs,
    epilogs_kept: epilogsKept,
    namespaces: folders.namespaces,
    scopes: folders.scopes,
    untraceable: untraceable.join(' '),
    ...scratchVariables,
  },
  confMark,
);

/** The files with which each job gets its own /tmp and /dev/shm (job_container.conf(5)). */
export const namespaceFiles: readonly GeneratedFile[] = [
  {
    path: files.jobTmp,
    text: withVariables(
      readScript(new URL('./job-tmp.sh', import.meta.url)),
      { untraceable: untraceable.join(' '), ...scratchVariables },
      confMark,
    ),
    mode: 0o755,
  },
  {
    path: files.namespaceConf,
    text: `${confMark}
# With Shared, a job sees the shared folders when they are mounted again. The script has a time limit of its own.
BasePath=${folders.namespaces} AutoBasePath=true Shared=true CloneNSScript=${files.jobTmp} CloneNSScript_Wait=0
`,
    mode: 0o644,
  },
];

const sshdSessions = '/etc/pam.d/sshd';

/** Makes the SSH sessions that a job opens part of that job. Without `isWanted`, undoes that. */
export async function keepAdoption(host: Host, isWanted: boolean): Promise<void> {
  if ((await host.readFile(sshdSessions)) === undefined) return;
  const text = withVariables(
    readScript(new URL('./adopt.sh', import.meta.url)),
    { namespaces: folders.namespaces, scopes: folders.scopes },
    confMark,
  );
  if (isWanted) await generate(host, { path: files.adopt, text, mode: 0o755 });
  const lines = [
    `session optional pam_exec.so quiet stdout type=open_session ${files.adopt}`,
    // With the dash, PAM is silent if the module is missing, as for an agent that runs from a checkout (pam.conf(5)).
    `-session optional ${files.enterJob}`,
  ];
  await keepBlock(host, sshdSessions, isWanted ? lines : []);
}

const taskProlog = ({ ips, plugin, device = '', hasNfs }: JobSetup) =>
  withVariables(
    readScript(new URL('./task-prolog.sh', import.meta.url)),
    {
      network: networkOf(ips),
      device,
      has_plugin: String(plugin !== undefined),
      job_commands: hasNfs ? jobCommands : '',
      gres_conf: files.gresConf,
      scratch: scratchFolder,
      login_tmp: loginTmpName,
      spool: folders.spool,
      scratch_ready: scratchReadyFile,
      modules: modulesFolder,
      lmod_init: '/usr/share/lmod/lmod/init/bash',
      earlier_mark: earlierBytesMark,
      failure_mark: failureMark,
      missing_folders: folders.missingFolders,
    },
    confMark,
  );

/** The smallest IPv4 network that contains all the given addresses, such as 100.64.0.0/10. */
export function networkOf(ips: readonly string[]): string {
  const numbers = ips.map(ip => ip.split('.').reduce((sum, part) => sum * 256 + Number(part), 0));
  const [first = 0] = numbers;
  const length = Math.clz32(numbers.reduce((differing, each) => differing | (each ^ first), 0));
  const size = 2 ** (32 - length);
  const start = Math.floor(first / size) * size;
  return `${[24, 16, 8, 0].map(shift => Math.floor(start / 2 ** shift) % 256).join('.')}/${length}`;
}

const containerScript = withVariables(
  readScript(new URL('./container.sh', import.meta.url)),
  {
    _job_program: jobProgram,
    _scratch: scratchFolder,
    _scratch_ready: scratchReadyFile,
    _images: imagesName,
    _shared: sharedFolder,
    _projects: projectsFolder,
    _data: dataFolder,
    _spool: folders.spool,
  },
  confMark,
);

/** spank(8). The plugin is optional, so that SLURM's commands still work while a package is replaced. */
const pluginsConf = ({ plugin, hasOwnOpenMode }: JobSetup) => `${confMark}
include ${folders.conf}/plugstack.conf
${plugin === undefined ? '' : `optional ${plugin}${hasOwnOpenMode ? ' lab-open-mode' : ''}\n`}`;
