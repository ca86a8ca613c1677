// Lets users log in to this machine with their SSH keys. The keys are stored in a folder owned by root. Login therefore works even if the
// home folders are unavailable. Root ownership also prevents a removed user from leaving a key behind.
import { confMark, textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { reloadSshd } from '../../host/sshd.ts';
import type { User } from '../../model/users.ts';

const folder = '/etc/ssh/clusteros';
const configFolder = '/etc/ssh/sshd_config.d';
/** sshd uses the first value it finds for a setting (sshd_config(5)), and Debian's sshd_config includes this folder first. */
const configFile = `${configFolder}/50-clusteros-users.conf`;

/**
 * Installs these users' keys and deletes all others. Does nothing if sshd is not installed. Resolves with one message for each problem.
 */
export async function matchSshKeys(host: Host, users: readonly User[]): Promise<readonly string[]> {
  const installed = await host.listFolder(folder);
  if ((await host.which('sshd')) === undefined || (users.length === 0 && installed.length === 0)) return [];
  await host.ensureFolder(folder, { mode: 0o755 });
  for (const name of installed)
    if (!users.some(each => each.name === name)) await host.removeFile(`${folder}/${name}`);
  for (const { name, sshKeys } of users) {
    const text = sshKeys.map(key => `${key}\n`).join('');
    if ((await textOf(host, `${folder}/${name}`)) !== text)
      await host.writeFile(`${folder}/${name}`, text, { mode: 0o644 });
  }
  const places = await keyFiles(host);
  if (places === undefined || places.includes(folder)) return [];
  await host.ensureFolder(configFolder, { mode: 0o755 });
  const config = `${confMark}\nAuthorizedKeysFile ${places} ${folder}/%u\n`;
  await host.writeFile(configFile, config, { mode: 0o644 });
  await reloadSshd(host);
  return (await keyFiles(host))?.includes(folder) === false
    ? [
        `sshd is ignoring the SSH keys managed by ClusterOS: add ${folder}/%u to AuthorizedKeysFile in /etc/ssh/sshd_config, then run "systemctl reload ssh"`,
      ]
    : [];
}

/** Returns the users whose keys are already installed. */
export async function withSshKeys(host: Host, users: readonly User[]): Promise<readonly User[]> {
  const installed = await host.listFolder(folder);
  return users.filter(({ name }) => installed.includes(name));
}

/**
 * Returns the files in which sshd looks for keys. Returns undefined until host keys exist, because sshd needs them to print its settings.
 */
async function keyFiles(host: Host): Promise<string | undefined> {
  const { exitCode, stdout } = await host.run('sshd', ['-T'], { timeoutMs: commandTimeoutMs });
  return exitCode === 0 ? (/^authorizedkeysfile (.*)$/m.exec(stdout)?.[1] ?? '') : undefined;
}

/** Deletes the keys and the sshd setting that points to them. */
export async function removeSshKeys(host: Host): Promise<void> {
  for (const name of await host.listFolder(folder)) await host.removeFile(`${folder}/${name}`);
  if ((await textOf(host, configFile)) === undefined) return;
  await host.removeFile(configFile);
  await reloadSshd(host);
}
