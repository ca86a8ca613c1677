// The users integration: gives every member the same accounts, groups, SSH keys and home folders.
import type { ClusterView, ServiceReport } from '../cluster-view.ts';
import type { Context } from '../definition.ts';
import { isMounted } from '../home/mount.ts';
import { settingsIn as homeSettingsIn } from '../home/settings.ts';
import type { Host } from '../host.ts';
import { type Integration, newerSettings, type SettingsChecker } from '../integration.ts';
import { messageOf, oneLine } from '../service-error.ts';
import { matchAccounts, systemGroups, withTheirId } from './accounts.ts';
import { createHomes } from './homes.ts';
import { changesBetween, noUsers, settingsFrom, settingsOf } from './settings.ts';
import { matchSshKeys, removeSshKeys } from './ssh-keys.ts';

const service = 'users';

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
      return (await matchAccounts(host, listFile, noUsers)).join('; ');
    },
    roleGroups: [{ name: 'accounts', pass: (host, view) => pass(host, view, listFile) }],
  };
}

const settings: SettingsChecker = {
  onEveryMember: true,
  inForce: decided => (decided ? settingsOf(decided) : noUsers),
  async judge(host, view, wanted) {
    const decided = view.settings[service];
    const before = decided ? settingsOf(decided) : noUsers;
    // If the current settings are unreadable, refuse the change. Applying it would delete all users and reuse their IDs.
    if (!before) return { refused: newerSettings };
    const system = await systemGroups(host);
    const after = settingsFrom(wanted, before, name => system.includes(name));
    if ('refused' in after) return after;
    return { settings: { ...after }, changes: changesBetween(before, after), harms: [] };
  },
};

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
  const wanted = settingsOf(decided);
  if (!wanted)
    return [
      failing(
        'settings-unreadable',
        'the user settings were written by a newer version of ClusterOS: upgrade ClusterOS on this member',
      ),
    ];
  try {
    // Delete removed users' keys first, so that those users cannot log in again. The second `matchSshKeys` call reports any problems.
    await matchSshKeys(host, await withTheirId(host, wanted.users));
    const accountProblems = await matchAccounts(host, listFile, wanted);
    // An account with the same name but a different ID belongs to a different user.
    const users = await withTheirId(host, wanted.users);
    const problems = [...accountProblems, ...(await matchSshKeys(host, users))];
    const storage = homeSettingsIn(view)?.storage ?? 'none';
    // Create home folders only after /home is mounted, because the mount would hide folders on the local disk.
    const isWaiting = storage !== 'none' && !(await isMounted(host));
    if (!isWaiting) problems.push(...(await createHomes(host, users, storage)));
    if (problems.length > 0) return [failing('accounts-differ', problems.join('; '))];
    if (isWaiting)
      return [{ ...report, state: 'starting', step: 'home', detail: 'waiting for the shared home folders' }];
    return [{ ...report, state: 'ready', settingsVersion: decided.version }];
  } catch (error) {
    return [failing('unexpected', messageOf(error))];
  }
}
