// Undoes what ClusterOS has done to this machine, once the cluster does not need it any more. Every step can be repeated.

import { spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import { loadConfig } from '../agent/config.ts';
import { exitCode } from '../agent/start-error.ts';
import { BootError } from '../boot/exit.ts';
import { nodeSettingsFile } from '../boot/tailnet/node-settings.ts';
import { readRecord, recordFileIn } from '../host/account-record.ts';
import { textOrEmpty } from '../host/file-text.ts';
import { realHost } from '../host/host.ts';
import { commandTimeoutMs } from '../host/limits.ts';
import { restoreOriginal } from '../host/originals.ts';
import { agentUnit, systemctl } from '../host/systemd.ts';
import { aptGet, ask, installedOn, simulate } from '../integrations/apt/apt.ts';
import { partOf } from '../integrations/apt/guarded.ts';
import { Installer } from '../integrations/apt/install.ts';
import { setFormerClusterAside } from '../integrations/slurm/former-cluster.ts';
import { automaticFolder } from '../model/backup.ts';
import { copiesFolder, formerFolder, sharedFolder } from '../model/home.ts';
import { scratchImage } from '../model/scratch.ts';
import { reopenHomes } from './open-homes.ts';

const host = realHost();
/** deploy/release/install.sh writes both files. */
const installedList = '/etc/clusteros/installed-packages';
const keysOnlyFile = '/etc/ssh/sshd_config.d/50-clusteros-keys-only.conf';

/** Whether the agent has stopped because the cluster has removed it, or has no identity to be a member with. */
export async function isOut(): Promise<boolean> {
  const { values } = await loadConfig({ file: undefined, environment: {}, flags: [] });
  const unit = await systemctl(host, 'show', '--property=ActiveState,ExecMainStatus', agentUnit);
  const isExpelled =
    unit.includes('ActiveState=failed') && unit.includes(`ExecMainStatus=${exitCode.denied}\n`);
  return isExpelled || (await host.listFolder(values.dataDir)).length === 0;
}

/** The account of the cluster from whose session this command runs, if any. Leaving deletes it, and kills all its processes. */
export async function doomedOperator(): Promise<string | undefined> {
  const { values } = await loadConfig({ file: undefined, environment: {}, flags: [] });
  const { users } = await readRecord(host, recordFileIn(dirname(values.clusterKey)));
  // The login UID stays the same through sudo and su (audit_setloginuid(3)), but only PAM sets it.
  const uids = [await textOrEmpty(host, '/proc/self/loginuid')];
  for (let pid = String(process.ppid); Number(pid) > 1;) {
    const status = await textOrEmpty(host, `/proc/${pid}/status`);
    uids.push(/^Uid:\s+(\d+)/m.exec(status)?.[1] ?? '');
    pid = /^PPid:\s+(\d+)/m.exec(status)?.[1] ?? '';
  }
  return Object.entries(users).find(([, uid]) => uids.includes(String(uid)))?.[0];
}

function onTerminal([program = '', ...args]: readonly string[], what: string): void {
  if (spawnSync(program, args, { stdio: ['ignore', 2, 2] }).status !== 0)
    throw BootError.failed(`cannot ${what}`, 'fix the problem above, and run "clusterctl leave" again');
}

const progressIntervalMs = 5000;
const removalTimeoutMs = 3600_000;

/** Runs apt or dpkg. Their hundreds of lines matter only if they fail. */
async function quietly([program = '', ...args]: readonly string[], say: Departure['say']): Promise<void> {
  const timer = setInterval(say, progressIntervalMs, 'still removing packages');
  const options = { timeoutMs: removalTimeoutMs, env: { DEBIAN_FRONTEND: 'noninteractive' } };
  const { exitCode, stdout, stderr } = await host
    .run(program, args, options)
    .finally(() => clearInterval(timer));
  if (exitCode === 0) return;
  for (const line of (stderr || stdout).trim().split('\n').slice(-10)) say(line);
  throw BootError.failed(
    'cannot remove the packages',
    'fix the problem above, and run "clusterctl leave" again',
  );
}

/** Returns those of `names` that no other package needs. Marks them as installed automatically. */
async function unneeded(names: readonly string[]): Promise<readonly string[]> {
  const installed = await installedOn(host);
  // Somebody may be connected through Tailscale, and a desktop may use the driver.
  const ours = names.filter(
    name =>
      installed.has(name) &&
      !['Tailscale', 'a driver', 'the kernel', 'the boot chain'].includes(partOf(name) ?? ''),
  );
  if (ours.length === 0) return [];
  await ask(host, 'apt-mark', 'auto', ...ours);
  // What another package only recommends was not there before either.
  const changes = await simulate(host, 'autoremove', '-oAPT::AutoRemove::RecommendsImportant=false');
  const unused = changes.map(({ name }) => name).filter(name => ours.includes(name));
  const foreign = (await simulate(host, 'remove', ...unused)).find(({ name }) => !unused.includes(name));
  if (foreign)
    throw BootError.refused(
      `apt would also remove ${foreign.name}`,
      'run "apt-get autoremove", or add --keep-packages',
    );
  return unused;
}

/** A package of the lab's list may have data, such as a database, which a purge would delete. */
async function removePackages(configDir: string, say: (text: string) => void): Promise<void> {
  const ofSetup = (await textOrEmpty(host, installedList)).split('\n');
  const ofLab = await new Installer(host, `${configDir}/packages.json`, () => {}).all();
  const unused = await unneeded([...ofSetup, ...ofLab]);
  if (unused.length === 0) return;
  say(`Removing the ${unused.length} packages that ClusterOS has installed.`);
  const purged = unused.filter(name => ofSetup.includes(name));
  await quietly([...aptGet, 'remove', ...unused], say);
  if (purged.length > 0) await quietly(['dpkg', '--purge', ...purged], say);
  // The package leaves this unit behind. systemctl fails if there is none.
  for (const verb of unused.includes('nfs-common') ? ['stop', 'reset-failed'] : [])
    await host.run('systemctl', [verb, 'run-rpc_pipefs.mount'], { timeoutMs: commandTimeoutMs });
  if (!(await host.which('sshd'))) await host.removeFile(keysOnlyFile);
}

/** Describes each place on this machine that still has files of the users. */
async function placesOfFiles(isLast: boolean): Promise<readonly string[]> {
  const has = async (folder: string) => (await host.listFolder(folder)).length > 0;
  const places = [
    (await has(copiesFolder)) &&
      `${copiesFolder}: ${isLast ? 'the homes and the projects' : 'an earlier copy of the shared folders'}. "mount FOLDER/files.img /media" shows them`,
    (await has(automaticFolder)) && `${automaticFolder}: the automatic backups, which are encrypted`,
    (await has(sharedFolder)) && `${sharedFolder}: the homes and the projects that only this machine had`,
    (await has(formerFolder)) &&
      `${formerFolder}: the originals of files that have moved into the shared folders`,
    (await host.listFolder('/')).includes(scratchImage.slice(1)) &&
      `${scratchImage}: scratch files; "mount -o loop ${scratchImage} /mnt" shows them`,
  ];
  return places.filter(each => each !== false);
}

export interface Departure {
  /** Whether the cluster may end with this machine, because no hand-over was seen. Its keys and its state are then kept. */
  readonly isLast: boolean;
  readonly keepsPackages: boolean;
  readonly say: (text: string) => void;
}

/** Resolves with the places on this machine that have files. @throws BootError, ServiceError */
export async function undoSetup({ isLast, keepsPackages, say }: Departure): Promise<readonly string[]> {
  const { values } = await loadConfig({ file: undefined, environment: {}, flags: [] });
  const configDir = dirname(values.clusterKey);
  const run = (program: string, ...args: readonly string[]) =>
    onTerminal([program, ...args], 'put the keys away');
  await systemctl(host, 'disable', '--now', agentUnit);
  onTerminal(['node-agent', 'withdraw'], "stop the cluster's services");
  // The cluster's users are gone from this machine by now.
  for (const line of await reopenHomes(host, configDir)) say(line);
  const saved = `/var/backups/clusteros-${new Date().toISOString().replaceAll(':', '')}`;
  const hasState = (await host.listFolder(values.dataDir)).length > 0;
  if (isLast && hasState) {
    // Only these can open the cluster's backups.
    await host.ensureFolder(saved, { mode: 0o700 });
    run('cp', '--archive', '--no-target-directory', configDir, `${saved}/settings`);
    run('cp', '--archive', '--no-target-directory', values.dataDir, `${saved}/data`);
    run('sync', '--file-system', saved);
  }
  const queue = hasState ? await setFormerClusterAside(host, Date.now()) : undefined;
  await host.removeFile(values.clusterKey);
  run('rm', '-rf', '--one-file-system', '--', values.dataDir);
  // Until here, only the unit's failure shows that the member was removed.
  await host.run('systemctl', ['reset-failed', agentUnit], { timeoutMs: commandTimeoutMs });
  await restoreOriginal(host, nodeSettingsFile);
  // rmdir leaves a folder that is not empty.
  await host.run('rmdir', ['/etc/ssh/clusteros', '/etc/systemd/logind.conf.d'], {
    timeoutMs: commandTimeoutMs,
  });
  if (!keepsPackages) await removePackages(configDir, say);
  const state =
    isLast && hasState
      ? [
          `${saved}: the cluster's key and state. A file from "clusterctl backup export" can be restored only with this key`,
        ]
      : [];
  const jobs = isLast && queue ? [`${queue}: the queue and the history of the jobs`] : [];
  return [...(await placesOfFiles(isLast)), ...jobs, ...state];
}
