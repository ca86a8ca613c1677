// Writes the settings for a machine that boots the ClusterOS image. Runs the same checks as that machine, which may have no screen.
import {
  lstatSync,
  mkdirSync,
  mkdtempDisposableSync,
  rmSync,
  statfsSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseDocument } from 'yaml';
import { loadConfig } from '../agent/config.ts';
import { ticketPrefix } from '../agent/identity/cluster-key.ts';
import { invitationFrom } from '../agent/identity/invitation.ts';
import { BootError, type Problem } from '../boot/exit.ts';
import { contentProblem, type ImportedFile, partitionLabel, textFrom } from '../boot/import/files.ts';
import { realHost } from '../host/host.ts';

export type StickFile = ImportedFile;

/** Decodes and validates a settings file. Returns its text, or a problem that never quotes a secret. */
export async function checkedText(kind: StickFile, bytes: Uint8Array): Promise<string | Problem> {
  const decoded = textFrom(bytes);
  if (typeof decoded !== 'string') return decoded;
  const text =
    kind === 'tailscale.env' && /^[\w-]+\n$/.test(decoded) ? `TAILSCALE_AUTHKEY=${decoded}` : decoded;
  return (kind === 'node.yaml' ? await agentProblem(text) : contentProblem(kind, text)) ?? text;
}

/** Checks node.yaml with the agent's own parser. */
async function agentProblem(text: string): Promise<Problem | undefined> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'clusteros-usb-'));
  const file = join(folder.path, 'node.yaml');
  writeFileSync(file, text, { mode: 0o600 });
  try {
    await loadConfig({ file, environment: {}, flags: [] });
    return undefined;
  } catch (error) {
    const why = (error as Error).message.replaceAll(file, 'the file');
    return { why, fix: 'run "node-agent info" to list all settings' };
  }
}

/** Adds an invitation's ticket to the files, and its tailnet settings unless the files have their own. @throws BootError */
export function addInvitation(files: Map<StickFile, string>, text: string): void {
  const { ticket, tailnet, peers = [] } = invitationFrom(text) ?? {};
  files.set('cluster.key', `${ticketPrefix}${ticket}\n`);
  if (!tailnet && !files.has('node.yaml'))
    throw BootError.usage(
      'this cluster does not use Tailscale, so the machine needs its own address',
      `add --config with a file that contains: { bind: ADDRESS:7443, peers: [ ${peers.join(', ')} ], integrations: { tailscale: { enabled: false } } }`,
    );
  if (!tailnet) return;
  const settings = parseDocument(files.get('node.yaml') ?? '');
  // The machine looks for the tag, which no member may have.
  if (!settings.has('peers')) settings.set('peers', peers);
  if (!files.has('node.yaml') && tailnet.tag !== 'tag:cluster')
    settings.setIn(['integrations', 'tailscale', 'tag'], tailnet.tag);
  files.set('node.yaml', String(settings));
  for (const [name, value] of [
    ['TAILSCALE_TAGS', tailnet.tag],
    ['TAILSCALE_LOGIN_SERVER', tailnet.loginServer],
  ]) {
    const env = files.get('tailscale.env');
    if (env && !new RegExp(`^${name}=`, 'm').test(env))
      files.set('tailscale.env', `${env}${name}=${value}\n`);
  }
}

async function run(program: string, ...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await realHost().run(program, args, { timeoutMs: 60_000 });
  if (exitCode === 0) return stdout;
  throw BootError.failed(
    `${program} failed: ${stderr.trim()}`,
    `mount the partition ${partitionLabel}, and name its folder instead`,
  );
}

/** Returns the settings partition of a stick; undefined if `target` is meant to be a folder. @throws BootError */
export async function partitionOf(target: string): Promise<string | undefined> {
  const stats = statSync(target, { throwIfNoEntry: false });
  if (stats ? stats.isDirectory() : !target.startsWith('/dev/')) return undefined;
  if (!stats?.isBlockDevice())
    throw BootError.usage(`${target} is neither a folder nor a disk`, 'run "lsblk" to list the disks');
  if (process.geteuid?.() !== 0)
    throw BootError.refused(`only root can write to ${target}`, 'run the command with sudo');
  for (const path of (await run('lsblk', '--list', '--noheadings', '--output=PATH', target))
    .trim()
    .split('\n')) {
    const { stdout } = await realHost().run(
      'blkid',
      ['--probe', '--match-tag=LABEL', '--output=value', path],
      { timeoutMs: 60_000 },
    );
    if (stdout.trim() === partitionLabel) return path;
  }
  throw BootError.usage(
    `${target} has no partition named ${partitionLabel}`,
    'write the ClusterOS image to the stick first',
  );
}

/** Writes the files to a folder, or to the settings partition of a stick. @throws BootError */
export async function writeStick(target: string, files: ReadonlyMap<StickFile, string>): Promise<void> {
  const write = (folder: string) => {
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    // A desktop mounts a stick as its user, but FAT has no links.
    const isFat = statfsSync(folder).type === 0x4d44;
    if (!isFat && ![0, process.geteuid?.(), Number(process.env.SUDO_UID)].includes(lstatSync(folder).uid))
      throw BootError.refused(
        `${folder} belongs to another user, who could replace the files`,
        'name a new folder',
      );
    for (const [name, text] of files) {
      rmSync(join(folder, name), { force: true });
      writeFileSync(join(folder, name), text, { mode: 0o600, flush: true, flag: 'wx' });
    }
  };
  const partition = await partitionOf(target);
  if (partition === undefined) return write(target);
  // A desktop mounts a stick by itself, and writing past that mount would damage the file system.
  const point = (await run('lsblk', '--noheadings', '--output=MOUNTPOINT', partition)).trim();
  if (point !== '') return write(point);
  if (!(await realHost().which('mcopy')))
    throw BootError.failed('mcopy is not installed', 'run "apt-get install mtools"');
  using folder = mkdtempDisposableSync('/run/clusteros-stick-');
  write(folder.path);
  await run('mcopy', '-o', '-i', partition, ...[...files.keys()].map(name => join(folder.path, name)), '::/');
  await run('sync', partition);
}
