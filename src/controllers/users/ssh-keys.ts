// Lets users log in to this machine with their SSH keys. The keys are stored in a folder owned by root. Login therefore works even if the
// home folders are unavailable. Root ownership also prevents a removed user from leaving a key behind.
import { confMark, textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { reloadSshd } from '../../host/sshd.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { ServiceError } from '../../model/service-error.ts';
import type { User } from '../../model/users.ts';
import { loginObstacle } from './sshd-rules.ts';

const folder = '/etc/ssh/clusteros';
const privilegeFolder = '/run/sshd';
const configFolder = '/etc/ssh/sshd_config.d';
/** sshd uses the first value it finds for a setting (sshd_config(5)), and Debian's sshd_config includes this folder first. */
const configFile = `${configFolder}/50-clusteros-users.conf`;

/**
 * Installs these users' keys and deletes all others. Does nothing if sshd is not installed.
 * @throws Error if sshd's settings are invalid
 */
export async function matchSshKeys(host: Host, users: readonly User[]): Promise<void> {
  const installed = await host.listFolder(folder);
  if ((await host.which('sshd')) === undefined || (users.length === 0 && installed.length === 0)) return;
  await host.ensureFolder(folder, { mode: 0o755 });
  for (const name of installed)
    if (!users.some(each => each.name === name)) await host.removeFile(`${folder}/${name}`);
  for (const { name, sshKeys } of users) {
    const text = sshKeys.map(key => `${key}\n`).join('');
    if ((await textOf(host, `${folder}/${name}`)) !== text)
      await host.writeFile(`${folder}/${name}`, text, { mode: 0o644 });
  }
  const places = keyFilesIn(await settingsFor(host));
  if (places === undefined || places.includes(folder)) return;
  await host.ensureFolder(configFolder, { mode: 0o755 });
  const config = `${confMark}\nAuthorizedKeysFile ${places} ${folder}/%u\n`;
  await host.writeFile(configFile, config, { mode: 0o644 });
  await reloadSshd(host);
}

/** Names each user whose keys sshd would refuse, with the fix. @throws Error if sshd's settings are invalid */
export async function loginProblems(host: Host, users: readonly User[]): Promise<readonly Problem[]> {
  const withKeys = users.filter(({ sshKeys }) => sshKeys.length > 0);
  if (withKeys.length === 0 || (await host.which('sshd')) === undefined) return [];
  const found = new Map<string, string[]>();
  for (const { name } of withKeys) {
    const settings = await settingsFor(host, name);
    if (settings === undefined) continue;
    const { stdout } = await host.run('id', ['--groups', '--name', name], { timeoutMs: commandTimeoutMs });
    const fix = keyFilesIn(settings)?.includes(folder)
      ? loginObstacle(settings, name, stdout.trim().split(' '))
      : `add ${folder}/%u to AuthorizedKeysFile`;
    if (fix !== undefined) found.getOrInsert(fix, []).push(name);
  }
  return [...found].map(([change, names]) =>
    newProblem('login-refused', { names: names.join(', '), change }),
  );
}

/** Changes when somebody edits sshd's settings. */
export async function sshdFiles(host: Host): Promise<string> {
  const paths = [
    '/etc/ssh/sshd_config',
    ...(await host.listFolder(configFolder)).map(name => `${configFolder}/${name}`),
  ];
  return (await Promise.all(paths.map(path => textOf(host, path)))).join();
}

/** Returns the users whose keys are already installed. */
export async function withSshKeys(host: Host, users: readonly User[]): Promise<readonly User[]> {
  const installed = await host.listFolder(folder);
  return users.filter(({ name }) => installed.includes(name));
}

/** Returns sshd's settings, for one user if `name` is given. Returns undefined until host keys exist, because sshd needs them for that. */
async function settingsFor(host: Host, name?: string): Promise<string | undefined> {
  // With ssh.socket, which is Ubuntu's default, this folder exists only once somebody has connected.
  if (!(await host.sizeOf(privilegeFolder))) await host.ensureFolder(privilegeFolder, { mode: 0o755 });
  const args = ['-T', ...(name === undefined ? [] : ['-C', `user=${name}`])];
  const { exitCode, stdout, stderr } = await host.run('sshd', args, { timeoutMs: commandTimeoutMs });
  // Newer releases of OpenSSH print the keywords with capitals.
  if (exitCode === 0) return stdout.replace(/^\w+/gm, keyword => keyword.toLowerCase());
  if (stderr.includes('no hostkeys available')) return undefined;
  const [why = ''] = stderr.trim().split('\n');
  throw new ServiceError(newProblem('sshd-unreadable', { why }));
}

const keyFilesIn = (settings: string | undefined) =>
  settings === undefined ? undefined : (/^authorizedkeysfile (.*)$/m.exec(settings)?.[1] ?? '');

/** Deletes the keys and the sshd setting that points to them. */
export async function removeSshKeys(host: Host): Promise<void> {
  for (const name of await host.listFolder(folder)) await host.removeFile(`${folder}/${name}`);
  if ((await textOf(host, configFile)) === undefined) return;
  await host.removeFile(configFile);
  await reloadSshd(host);
}
