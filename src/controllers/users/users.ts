// The users controller: gives every member the same accounts, groups, SSH keys and home folders.

import { confMark, keepFiles, textOf } from '../../host/file-text.ts';
import { withTheirId } from '../../host/getent.ts';
import { isMounted } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { entriesAt } from '../../host/owners.ts';
import { projectsFolder, storageInUse } from '../../model/home.ts';
import { isSystemId } from '../../model/limits.ts';
import type { ServiceReport } from '../../model/report.ts';
import { messageOf, oneLine } from '../../model/service-error.ts';
import type { UserSettings } from '../../model/users.ts';
import {
  changesBetween,
  noUsers,
  reusedId,
  settingsFrom,
  settingsIn,
  settingsOf,
  takenIds,
  type User,
  withProjectGroups,
} from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Controller, SettingsValidator } from '../../reconcile/controller.ts';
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

export function usersController({ configDir }: Pick<Context, 'configDir'>) {
  // This file lists the accounts that ClusterOS created on this machine. It is kept outside the data folder, because installing from a USB
  // stick copies the accounts but not that folder.
  const listFile = `${configDir}/accounts.json`;
  return {
    name: service,
    settings,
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
  } satisfies Controller;
}

const settings: SettingsValidator = {
  onEveryMember: true,
  async validate(host, view, wanted, context) {
    const decided = view.settings[service];
    const before = settingsOf(decided) ?? noUsers;
    const system = await systemGroups(host);
    const after = settingsFrom(wanted, before, name => system.includes(name));
    if ('refused' in after) return after;
    // A backup says whose files they are, and may have keys that 0.2.0 accepted although they are incomplete.
    const refusal =
      (context?.isRestored ? undefined : (reusedId(before, after) ?? keyRefusal(before, after))) ??
      (await refusalOf(host, before, after, await hasHomes(host, view)).catch(error => ({
        refused: messageOf(error),
      })));
    if (refusal) return refusal;
    const changes = [...changesBetween(before, after), ...warningsAbout(before, after)];
    if (changes.some(each => each.includes('group sudo')) && !(await host.which('sudo')))
      changes.push('sudo is not installed: run "clusterctl package add sudo"');
    return {
      settings: { ...after },
      changes,
      disruptions: [...removalsIn(before, after), ...takenIds(before, after)],
    };
  },
};

function removalsIn(before: UserSettings, after: UserSettings): readonly string[] {
  return before.users.flatMap(({ name, uid, home }) => {
    const kept = after.users.find(each => each.name === name);
    if (kept && kept.uid !== uid) return `take the files of UID ${uid} away from ${name}`;
    if (kept) return kept.home === home ? [] : `leave the files of ${name} in ${home}`;
    return `remove ${name} from all members and terminate the user's processes. The user's home folder and queued jobs will be kept`;
  });
}

/** The accounts have no password, so sudo must not ask for one. */
async function matchSudo(host: Host, users: readonly User[]): Promise<void> {
  const lines = users
    .filter(({ groups }) => groups.includes('sudo'))
    .map(({ uid }) => `#${uid} ALL=(ALL:ALL) NOPASSWD: ALL\n`);
  const text = `${confMark}\n# "#" before a number is a UID (sudoers(5)).\n${lines.join('')}`;
  await keepFiles(host, { '/etc/sudoers.d/clusteros': lines.length > 0 ? text : undefined }, 0o440);
}

/** False until the shared storage is mounted. */
async function hasHomes(host: Host, view: ClusterView): Promise<boolean> {
  return (storageInUse(view) ?? 'none') === 'none' || isMounted(host);
}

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
    // An account with the same name but a different ID belongs to a different user. A backup of 0.2.0 may list slurm.
    const present = () =>
      withTheirId(
        host,
        wanted.users.filter(({ uid }) => !isSystemId(uid)),
      );
    // Delete removed users' keys first, so that those users cannot log in again. The second `matchSshKeys` call reports any problems.
    await matchSshKeys(host, await withSshKeys(host, await present()));
    const problems = [
      ...(await matchAccounts(host, listFile, { ...wanted, users: withProjectGroups(wanted) })),
    ];
    const users = await present();
    await matchSudo(host, users);
    const hasShared = await hasHomes(host, view);
    const homes = await matchHomes(host, users, hasShared);
    const projects = wanted.projects.map(({ name }) => `${projectsFolder}/${name}`);
    // A user gets keys once the home folder is known to be theirs, and keeps them while the home folders are unavailable.
    const known = await withSshKeys(host, users);
    const mayLogIn = (user: User) =>
      !homes.missing.includes(user) ? !homes.foreign.includes(user) : known.includes(user);
    problems.push(...homes.problems, ...(await matchSshKeys(host, users.filter(mayLogIn))));
    const isWaiting =
      !hasShared || homes.missing.length > 0 || (await entriesAt(host, projects)).size < projects.length;
    if (problems.length > 0) return [failing('accounts-differ', problems.join('; '))];
    if (isWaiting)
      return [{ ...report, state: 'starting', step: 'home', detail: 'waiting for the folders in /cluster' }];
    return [{ ...report, state: 'ready', settingsVersion: decided.version }];
  } catch (error) {
    return [failing('unexpected', messageOf(error))];
  }
}
