// Generates the files that SLURM needs on each machine to enforce job resource limits, and to run MPI programs and containers in jobs.
import { keepBlock } from '../../../host/blocks.ts';
import { confMark } from '../../../host/file-text.ts';
import { homeMountUnit } from '../../../host/home-mount.ts';
import type { Host } from '../../../host/host.ts';
import { readScript, withVariables } from '../../../host/scripts.ts';
import { untraceable } from '../../../host/untraceable.ts';
import { jobProgram } from '../../../model/containers.ts';
import { projectsFolder, sharedFolder } from '../../../model/folders.ts';
import {
  imagesName,
  loginTmpName,
  scratchFolder,
  scratchReadyFile,
  tmpdirsName,
} from '../../../model/scratch.ts';
import { verifiedFolder } from '../../../model/users.ts';
import { epilogsKept } from '../limits.ts';
import { files, folders } from '../names.ts';
import { type GeneratedFile, generate } from './generated-files.ts';

/**
 * @param ips IPv4 addresses of all members
 * @param device local network interface that has one of these addresses, such as `tailscale0`
 * @param confines whether slurmd can limit jobs to the resources that they requested
 * @param plugin path of the SPANK plugin for this machine's SLURM
 * @param release this machine's release of SLURM, such as `24.11`
 */
export function jobFiles(
  ips: readonly string[],
  device: string | undefined,
  confines: boolean,
  plugin?: string,
  release = '',
): readonly GeneratedFile[] {
  return [
    { path: files.prolog, text: prolog, mode: 0o755 },
    { path: files.mailProgram, text: mailProgram, mode: 0o755 },
    { path: files.epilog, text: epilog, mode: 0o755 },
    { path: files.taskProlog, text: taskProlog(ips, plugin !== undefined, device), mode: 0o755 },
    { path: files.containerScript, text: containerScript, mode: 0o755 },
    { path: files.pluginsConf, text: pluginsConf(plugin), mode: 0o644 },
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

/** Makes SSH sessions from members part of their user's job. Without `isWanted`, undoes that. */
export async function keepAdoption(host: Host, isWanted: boolean): Promise<void> {
  if ((await host.readFile(sshdSessions)) === undefined) return;
  const text = withVariables(
    readScript(new URL('./adopt.sh', import.meta.url)),
    {
      namespaces: folders.namespaces,
      scopes: folders.scopes,
      gpu_jobs: folders.gpuJobs,
    },
    confMark,
  );
  if (isWanted) await generate(host, { path: files.adopt, text, mode: 0o755 });
  const line = `session optional pam_exec.so quiet stdout type=open_session ${files.adopt}`;
  await keepBlock(host, sshdSessions, isWanted ? [line] : []);
}

const taskProlog = (ips: readonly string[], hasPlugin: boolean, device = '') =>
  withVariables(
    readScript(new URL('./task-prolog.sh', import.meta.url)),
    {
      network: networkOf(ips),
      device,
      has_plugin: String(hasPlugin),
      gres_conf: files.gresConf,
      scratch: scratchFolder,
      login_tmp: loginTmpName,
      spool: folders.spool,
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
    _spool: folders.spool,
  },
  confMark,
);

/** spank(8). The plugin is optional, so that SLURM's commands still work while a package is replaced. */
const pluginsConf = (plugin: string | undefined) => `${confMark}
include ${folders.conf}/plugstack.conf
${plugin === undefined ? '' : `optional ${plugin}\n`}`;
