// The users integration: gives every member the same accounts, groups, SSH keys and home folders.

import { confMark, keepFiles, textOf } from '../../host/file-text.ts';
import { withTheirId } from '../../host/getent.ts';
import { isMounted } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { settingsIn as homeSettingsIn } from '../../model/home.ts';
import { isSystemId } from '../../model/limits.ts';
import { messageOf, oneLine } from '../../model/service-error.ts';
import {
  changesBetween,
  noUsers,
  settingsFrom,
  settingsIn,
  settingsOf,
  type User,
} from '../../model/users.ts';
import type { ClusterView, ServiceReport } from '../../model/view.ts';
import { type Integration, newerSettings, type SettingsChecker } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { matchAccounts, systemGroups } from './accounts.ts';
import { matchHomes } from './homes.ts';
import { keyRefusal, refusalOf, warningsAbout } from './new-accounts.ts';
import { matchSshKeys, removeSshKeys, withSshKeys } from './ssh-keys.ts';

const service = 'users';
/** Interval between passes while all is well. A pass runs sshd, and several programs for each user. */
const accountsRestMs = 120_000;

/** Changes when somebody edits the accounts on this machine. */
const accountFiles = async (host: Host) =>
  `${await textOf(host, '/etc/passwd')}${await textOf(host, '/etc/group')}`;

export function usersIntegration({ configDir }: Pick<Context, 'configDir'>): Integration {
  // This file lists the accounts that ClusterOS created on this machine. It is kept outside the data folder, because installing from a USB
  // stick copies the accounts but not that folder.
  const listFile = `${configDir}/accounts.json`;
  return {
    name: service,
    keys: [],
    settings,
    // Every machine supports accounts, so there are no capabilities to report.
    capabilities: async () => [],
    // The settings apply to all members, so the leader has no roles to assign.
    decide: () => [],
    async withdraw(host) {
      await removeSshKeys(host);
      if (await textOf(host, listFile)) await matchSudo(host, []);
      return (await matchAccounts(host, listFile, noUsers)).join('; ');
    },
    roleGroups: [
      {
        name: 'accounts',
        restMs: () => accountsRestMs,
        watch: accountFiles,
        pass: (host, view) => pass(host, view, listFile),
      },
    ],
  };
}

const settings: SettingsChecker = {
  onEveryMember: true,
  inForce: decided => (decided ? settingsOf(decided) : noUsers),
  async judge(host, view, wanted, options) {
    const decided = view.settings[service];
    const before = decided ? settingsOf(decided) : noUsers;
    // If the current settings are unreadable, refuse the change. Applying it would delete all users and reuse their IDs.
    if (!before) return { refused: newerSettings };
    const system = await systemGroups(host);
    const after = settingsFrom(wanted, before, name => system.includes(name));
    if ('refused' in after) return after;
    // Older versions accepted incomplete keys, and one of those must not stop a restore.
    const refused =
      (!options?.isRestored && keyRefusal(before, after)) ||
      (await refusalOf(host, before, after, await hasHomes(host, view)).catch(messageOf));
    if (refused !== '') return { refused };
    const changes = [...changesBetween(before, after), ...warningsAbout(before, after)];
    if (changes.some(each => each.includes('group sudo')) && !(await host.which('sudo')))
      changes.push('sudo is not installed: run "clusterctl package add sudo"');
    return { settings: { ...after }, changes, harms: [] };
  },
};

/** The accounts have no password, so sudo must not ask for one. */
async function matchSudo(host: Host, users: readonly User[]): Promise<void> {
  const lines = users
    .filter(({ groups }) => groups.includes('sudo'))
    .map(({ uid }) => `#${uid} ALL=(ALL:ALL) NOPASSWD: ALL\n`);
  const text = `${confMark}\n# "#" before a number is a UID (sudoers(5)).\n${lines.join('')}`;
  await keepFiles(host, { '/etc/sudoers.d/clusteros': lines.length > 0 ? text : undefined }, 0o440);
}

/** False until the shared home folders are mounted. The mount would hide folders on the local disk. */
async function hasHomes(host: Host, view: ClusterView): Promise<boolean> {
  return storageIn(view) === 'none' || isMounted(host);
}

const storageIn = (view: ClusterView) => homeSettingsIn(view)?.storage ?? 'none';

async function pass(host: Host, view: ClusterView, listFile: string): Promise<readonly ServiceReport[]> {
  const decided = view.settings[service];
  // No operator has ever added a user.
  if (!decided) return [];
  const report = { service, role: 'accounts', token: 0, step: '', reason: '', detail: '' } as const;
  const failing = (reason: string, detail: string): ServiceReport => ({
    ...report,
    state: 'failing',
    step: 'accounts',
    reason,
    detail: oneLine(detail),
  });
  const wanted = settingsIn(view);
  if (!wanted)
    return [
      failing(
        'settings-unreadable',
        'the user settings were written by a newer version of ClusterOS: upgrade ClusterOS on this member',
      ),
    ];
  try {
    // An account with the same name but a different ID belongs to a different user. Older versions let an operator add slurm.
    const present = () =>
      withTheirId(
        host,
        wanted.users.filter(({ uid }) => !isSystemId(uid)),
      );
    // Delete removed users' keys first, so that those users cannot log in again. The second `matchSshKeys` call reports any problems.
    await matchSshKeys(host, await withSshKeys(host, await present()));
    const problems = [...(await matchAccounts(host, listFile, wanted))];
    const users = await present();
    await matchSudo(host, users);
    const homes = (await hasHomes(host, view)) ? await matchHomes(host, users, storageIn(view)) : undefined;
    // A user gets keys once the home folder is known to be theirs, and keeps them while the home folders are unavailable.
    const known = await withSshKeys(host, users);
    const mayLogIn = (user: User) =>
      homes && !homes.missing.includes(user) ? !homes.foreign.includes(user) : known.includes(user);
    problems.push(...(homes?.problems ?? []), ...(await matchSshKeys(host, users.filter(mayLogIn))));
    const isWaiting = !homes || homes.missing.length > 0;
    if (problems.length > 0) return [failing('accounts-differ', problems.join('; '))];
    if (isWaiting)
      return [{ ...report, state: 'starting', step: 'home', detail: 'waiting for the shared home folders' }];
    return [{ ...report, state: 'ready', settingsVersion: decided.version }];
  } catch (error) {
    return [failing('unexpected', messageOf(error))];
  }
}
