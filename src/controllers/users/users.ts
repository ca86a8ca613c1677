// The users controller: gives every member the same accounts, groups, SSH keys and home folders.

import { readRecord, recordFileIn } from '../../host/account-record.ts';
import { confMark, keepFiles, textOf } from '../../host/file-text.ts';
import { withTheirId } from '../../host/getent.ts';
import { isMounted } from '../../host/home-mount.ts';
import type { Host } from '../../host/host.ts';
import { noteIssued, readKnownIds } from '../../host/known-ids.ts';
import { entriesAt } from '../../host/owners.ts';
import { advancePlan, savePlan } from '../../host/renumber.ts';
import { localGrants } from '../../host/subordinate-ids.ts';
import { queuedJobs } from '../../integrations/slurm/controller/submitters.ts';
import type { Facts } from '../../model/facts.ts';
import { lastKnownId, namesIn, noKnownIds } from '../../model/former-ids.ts';
import { isShared, projectsFolder, storageInUse } from '../../model/home.ts';
import { isSystemId } from '../../model/limits.ts';
import { oneLine } from '../../model/one-line.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import type { ServiceReport } from '../../model/report.ts';
import { reportText, withProblems } from '../../model/report.ts';
import { messageOf, problemFrom } from '../../model/service-error.ts';
import { countText } from '../../model/text.ts';
import { longWaitMs } from '../../model/time-scale.ts';
import type { UserSettings } from '../../model/users.ts';
import {
  changesBetween,
  hasExpired,
  noUsers,
  reusedId,
  settingsFrom,
  settingsIn,
  takenIds,
  type User,
  verifiedFolder,
  withProjectGroups,
} from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Controller, SettingsValidator } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport } from '../../reconcile/reconciler.ts';
import { matchAccounts, systemGroups } from './accounts.ts';
import { adoptionRequests, planRenumberings, renumberingsOn } from './adoption.ts';
import { endExpiredSessions } from './expiry.ts';
import { matchHomes } from './homes.ts';
import { keepMemberSsh, ownHostKey, sshMembers } from './member-ssh.ts';
import { keyRefusal, refusalOf, warningsAbout } from './new-accounts.ts';
import { remainingAccessRequests } from './remaining-access.ts';
import { dropPlaceholders, keepPlaceholders, reserveRange } from './reserved-ids.ts';
import { loginProblems, matchSshKeys, removeSshKeys, sshdFiles, withSshKeys } from './ssh-keys.ts';
import { keepGrants, overlapRefusal, overlapsOn } from './subordinate-ids.ts';

const service = 'users';
/** Interval between passes while all is well. A pass runs sshd, and several programs for each user. */
const accountsRestMs = longWaitMs(120_000);

/** Changes when somebody edits the accounts, or who may log in, on this machine. */
const accountFiles = async (host: Host) =>
  `${await textOf(host, '/etc/passwd')}${await textOf(host, '/etc/group')}${await sshdFiles(host)}${JSON.stringify(await localGrants(host))}`;

export function usersController({
  configDir,
  view: currentView,
  counterparts,
  isOnLoopback,
  trustedMs,
}: Pick<Context, 'configDir' | 'view' | 'counterparts' | 'isOnLoopback' | 'trustedMs'>) {
  // This file lists the accounts that ClusterOS created on this machine. It is kept outside the data folder, because installing from a USB
  // stick copies the accounts but not that folder.
  const listFile = recordFileIn(configDir);
  return {
    name: service,
    settings: settingsValidator(counterparts),
    async facts(host): Promise<Facts> {
      // The pass reports a file that cannot be read. It must not keep the agent from starting.
      const { holders } = await readKnownIds(host).catch(() => noKnownIds);
      return holders.length > 0 ? { lastKnownId: Math.max(...holders.map(({ id }) => id)) } : {};
    },
    requests: { ...adoptionRequests(listFile, currentView), ...remainingAccessRequests(listFile) },
    async withdraw(host): Promise<string | undefined> {
      await markVerified(host, []);
      await removeSshKeys(host);
      await keepMemberSsh(host, [], []);
      if (await textOf(host, listFile)) await matchSudo(host, []);
      const problems = await matchAccounts(host, listFile, noUsers);
      if (problems.length > 0) throw new Error(reportText({ problems }));
      await dropPlaceholders(host, noUsers);
      await keepGrants(host, noUsers, []);
      await reserveRange(host, false);
      return undefined;
    },
    roleGroups: [
      {
        name: 'accounts',
        restMs: () => accountsRestMs,
        watch: async host =>
          `${await accountFiles(host)}${await ownHostKey(host)}${JSON.stringify(await sshMembers(host, (await currentView()).nodes))}`,
        pass: (host, view) =>
          pass(host, view, {
            listFile,
            planFile: `${configDir}/renumber.json`,
            hasMemberSsh: !isOnLoopback,
            trustedMs,
          }),
      },
    ],
  } satisfies Controller;
}

const settingsValidator = (counterparts: Context['counterparts']): SettingsValidator => ({
  onEveryMember: true,
  async validate(host, view, wanted, context) {
    const before = settingsIn(view);
    const system = await systemGroups(host);
    const known = await readKnownIds(host);
    const start = {
      ...before,
      lastId: Math.max(before.lastId, lastKnownId(view)),
      rangeOwners: before.rangeOwners.length > 0 ? before.rangeOwners : known.rangeOwners,
    };
    const after = settingsFrom(wanted, start, name => system.includes(name));
    if ('refused' in after) return after;
    // A backup says whose files they are, and may have keys that 0.2.0 accepted although they are incomplete.
    const newcomerRefusal = async () =>
      reusedId(before, after) ??
      keyRefusal(before, after) ??
      (await overlapRefusal(view, counterparts, before, after));
    const refusal =
      (context?.isRestored ? undefined : await newcomerRefusal()) ??
      (await refusalOf(host, before, after, await hasHomes(host, view)).catch(error => ({
        refused: messageOf(error),
      })));
    if (refusal) return refusal;
    const changes = [
      ...changesBetween(before, after),
      ...warningsAbout(before, after),
      ...expiredBy(before, after, view.wallMs),
    ];
    const everIssued = { ...before, issued: { ...namesIn(known), ...before.issued } };
    const { disruptions, plan } = await planRenumberings(view, counterparts, {
      users: context?.isRestored
        ? []
        : after.users.filter(
            user => user.renumber && !before.users.some(each => each.renumber && each.uid === user.uid),
          ),
      counts: context?.isDryRun === true,
    });
    return {
      settings: { ...after },
      changes,
      disruptions: [
        ...(await removalsIn(host, before, after)),
        ...takenIds(everIssued, after),
        ...disruptions,
      ],
      ...(plan.places.length > 0 && { plan }),
    };
  },
});

/** A date in the past may be a mistake. */
const expiredBy = (before: UserSettings, after: UserSettings, wallMs: number): readonly string[] =>
  after.users
    .filter(user => hasExpired(user, wallMs))
    .filter(({ name, expires }) => !before.users.some(each => each.name === name && each.expires === expires))
    .map(
      ({ name, expires }) =>
        `${expires} has come, so ${name} cannot log in or submit jobs from now on. Her logins, notebooks and editors end`,
    );

async function removalsIn(host: Host, before: UserSettings, after: UserSettings): Promise<readonly string[]> {
  const removes = before.users.some(({ name }) => !after.users.some(each => each.name === name));
  const jobs = removes && (await host.which('squeue')) ? await queuedJobs(host).catch(() => undefined) : [];
  return before.users.flatMap(({ name, uid, home }) => {
    const kept = after.users.find(each => each.name === name);
    if (kept && kept.uid !== uid) return `take the files of UID ${uid} away from ${name}`;
    if (kept) return kept.home === home ? [] : `leave the files of ${name} in ${home}`;
    const count = jobs?.filter(each => each.uid === uid).length;
    return [
      `remove ${name} from all machines and terminate the user's processes. The home folder is kept, and so is an account that a machine had before`,
      ...(count === 0
        ? []
        : [`cancel ${count === undefined ? 'all jobs' : countText(count, 'job')} of ${name}`]),
    ];
  });
}

async function markVerified(host: Host, users: readonly User[]): Promise<void> {
  const gone = (await host.listFolder(verifiedFolder)).map(uid => [`${verifiedFolder}/${uid}`, undefined]);
  await keepFiles(
    host,
    Object.fromEntries([...gone, ...users.map(({ uid }) => [`${verifiedFolder}/${uid}`, ''])]),
  );
}

/** Gives the users who have agreed to it their UID. Resolves with what that waits for; undefined if nothing. @throws Error */
async function renumber(
  host: Host,
  member: string,
  users: readonly User[],
  { listFile, planFile }: Machine,
): Promise<string | undefined> {
  const willing = users.filter(user => user.renumber);
  let waiting = await advancePlan(host, planFile);
  if (!waiting && willing.length > 0) {
    await savePlan(host, planFile, await renumberingsOn(host, listFile, member, willing));
    waiting = await advancePlan(host, planFile);
  }
  return waiting && [waiting.text, waiting.progress].filter(Boolean).join(': ');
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
  return storageInUse(view) === 'none' || isMounted(host);
}

interface Machine extends Pick<Context, 'trustedMs'> {
  readonly listFile: string;
  readonly planFile: string;
  /** Whether users may log in from one member to another. */
  readonly hasMemberSsh: boolean;
}

/** Makes the accounts, their keys and their homes match. Resolves with the users who have their UID here, and with what is still open. */
async function matchAll(host: Host, view: ClusterView, wanted: UserSettings, machine: Machine) {
  const { listFile } = machine;
  // An account with the same name but a different ID belongs to a different user. A backup of 0.2.0 may list slurm.
  const present = () =>
    withTheirId(
      host,
      wanted.users.filter(({ uid }) => !isSystemId(uid)),
    );
  // Delete removed users' keys first, so that those users cannot log in again. The second `matchSshKeys` call reports any problems.
  await matchSshKeys(host, await withSshKeys(host, await present())).catch(() => {});
  const problems: Problem[] = [];
  const noted = (error: unknown) => void problems.push(problemFrom(error));
  await noteIssued(host, wanted).catch(noted);
  await reserveRange(host, true).catch(noted);
  await dropPlaceholders(host, wanted).catch(noted);
  const renumbering = await renumber(host, view.self.name, wanted.users, machine).catch(noted);
  const folders = new Set([
    ...wanted.projects.map(({ name }) => `${projectsFolder}/${name}`),
    ...wanted.users.map(({ home }) => home).filter(isShared),
  ]);
  // The accounts must follow the settings even while the shared folders hang.
  const entries = (await hasHomes(host, view)) ? await entriesAt(host, [...folders]).catch(noted) : undefined;
  const hasHome = ({ home, uid }: User) => storageInUse(view) !== 'none' && entries?.get(home)?.uid === uid;
  const isCurrent = (user: User) => !hasExpired(user, view.wallMs);
  const { users: created } = await readRecord(host, listFile);
  const all = withProjectGroups(wanted).map(user => ({
    ...user,
    // An account of the machine's own keeps its password, with which the group sudo would still make it root.
    groups: isCurrent(user) || Object.hasOwn(created, user.name) ? user.groups : [],
    // A UID that differs is a problem unless it is just being changed.
    renumber: user.renumber && renumbering !== undefined,
  }));
  problems.push(...(await matchAccounts(host, listFile, { ...wanted, users: all }, hasHome)));
  const reused = (await keepPlaceholders(host, wanted).catch(noted)) ?? [];
  const users = await present();
  await keepGrants(host, wanted, users).catch(noted);
  const clashes = [
    ...reused,
    ...(await overlapsOn(host, wanted)).map(cause => newProblem('ids-overlap', { cause })),
  ];
  await markVerified(host, users);
  await matchSudo(host, users.filter(isCurrent));
  problems.push(...((await endExpiredSessions(host, view, users, machine).catch(noted)) ?? []));
  const homes = await matchHomes(host, users, entries !== undefined);
  // A user gets keys once the home folder is known to be theirs, and keeps them while the home folders are unavailable.
  const known = await withSshKeys(host, users);
  const hasOwnHome = (user: User) =>
    !homes.missing.includes(user) ? !homes.foreign.includes(user) : known.includes(user);
  // An account of the machine's own is never locked, so it loses the cluster's keys instead. For the others, sshd says that they have expired.
  const { adopted } = await readRecord(host, listFile);
  const mayLogIn = (user: User) =>
    hasOwnHome(user) && (isCurrent(user) || !Object.hasOwn(adopted, user.name));
  await matchSshKeys(host, users.filter(mayLogIn));
  if (machine.hasMemberSsh)
    await keepMemberSsh(host, await sshMembers(host, view.nodes), users.filter(mayLogIn));
  const lacksFolders = homes.missing.length > 0 || (entries?.size ?? -1) < folders.size;
  return { users, problems: [...problems, ...homes.problems], renumbering, lacksFolders, clashes };
}

async function pass(host: Host, view: ClusterView, machine: Machine): Promise<readonly ServiceReport[]> {
  const decided = view.settings[service];
  // No operator has ever added a user.
  if (!decided) return [];
  const hostKey = await ownHostKey(host);
  const report = (change: Partial<ServiceReport>) => [
    {
      ...readyReport(service, 'accounts'),
      ...change,
      ...(hostKey && { status: { hostKey } }),
      detail: oneLine(change.detail ?? ''),
    },
  ];
  const failing = (...problems: readonly Problem[]) =>
    report({ state: 'failing', step: 'accounts', problems });
  const wanted = settingsIn(view);
  try {
    const { users, problems, renumbering, lacksFolders, clashes } = await matchAll(
      host,
      view,
      wanted,
      machine,
    );
    if (problems.length > 0) return failing(...problems);
    if (renumbering !== undefined)
      return report({ state: 'starting', step: 'accounts', detail: renumbering });
    if (lacksFolders)
      return report({ state: 'starting', step: 'home', detail: 'waiting for the folders in /cluster' });
    const refusals = await loginProblems(host, users);
    // Waiting does not help against a refusal, so the command that has added the user ends at once.
    const version =
      refusals.length === 0 ? { settingsVersion: decided.version } : { rejectedVersion: decided.version };
    return report(withProblems<Partial<ServiceReport>>(version, ...refusals, ...clashes));
  } catch (error) {
    return failing(problemFrom(error));
  }
}
