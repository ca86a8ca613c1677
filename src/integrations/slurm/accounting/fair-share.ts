// Gives each user an association in the accounting, with the shares and limits of `clusterctl user set` (sacctmgr(1)). SLURM then computes
// the priorities (slurm.schedmd.com/fair_tree.html).

import { keepFiles, textOrEmpty } from '../../../host/file-text.ts';
import { entriesOf } from '../../../host/getent.ts';
import type { Host } from '../../../host/host.ts';
import { firstUserId } from '../../../host/limits.ts';
import { accountName } from '../../../model/accounts.ts';
import { isSystemId } from '../../../model/limits.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { settingsIn, type User } from '../../../model/users.ts';
import type { ClusterView } from '../../../model/view.ts';
import { outputOf, squeue } from '../commands.ts';
import { pidOf, slurmctld } from '../daemons/daemons.ts';
import { userJobsMax } from '../limits.ts';
import { files, folders, newcomerPrefix } from '../names.ts';
import { isControllerReady } from '../plan/candidates.ts';

/** The associations in this account belong to ClusterOS. Users that an operator has put into another account are left alone. */
const account = 'clusteros';
/** How often to look for users from a directory service, and for changes made by hand. */
const intervalMs = 300_000;

/** Whether some user has a limit of her own. */
export const hasLimits = (view: ClusterView): boolean =>
  settingsIn(view)?.users.some(each => (each.maxJobs ?? each.maxCores ?? each.maxGpus) !== undefined) ===
  true;

const sacctmgr = (host: Host, ...args: readonly string[]) =>
  outputOf(host, `"sacctmgr ${args.slice(0, 3).join(' ')}"`, [
    'sacctmgr',
    '--immediate',
    '--noheader',
    '--parsable2',
    ...args,
  ]);

type Limits = Partial<Pick<User, 'shares' | 'maxJobs' | 'maxCores' | 'maxGpus'>>;

/** -1 removes a limit. */
const optionsOf = ({ shares = 1, maxJobs = -1, maxCores = -1, maxGpus = -1 }: Limits) => [
  `fairshare=${shares}`,
  `grpjobs=${maxJobs}`,
  `grptres=cpu=${maxCores},gres/gpu=${maxGpus}`,
];

async function associationsOn(host: Host) {
  const rows = await sacctmgr(host, 'show', 'associations', 'format=account,user,fairshare,grpjobs,grptres');
  return rows.split('\n').map(row => {
    const [its, user = '', shares, jobs, tres = ''] = row.split('|');
    const limit = (name: string) => Number(new RegExp(`${name}=(\\d+)`).exec(tres)?.[1] ?? -1);
    return {
      account: its,
      isOurs: its === account,
      user,
      shares: Number(shares),
      maxJobs: Number(jobs || -1),
      maxCores: limit('cpu'),
      maxGpus: limit('gres/gpu'),
    };
  });
}

/** The UIDs of those whom job_submit.lua has told to try again, because they have no association yet. */
export async function newcomersOn(host: Host): Promise<readonly string[]> {
  const names = (await host.listFolder(folders.mail)).filter(name => name.startsWith(newcomerPrefix));
  return names.map(name => name.slice(newcomerPrefix.length)).filter(uid => /^\d+$/.test(uid));
}

/**
 * The people who have an account on this machine or a job, and those with one of `uids`. slurmctld must be able to look a user up when the
 * association appears.
 */
async function peopleOn(host: Host, uids: readonly string[]): Promise<ReadonlySet<string>> {
  const accounts = (await outputOf(host, 'listing the users', ['getent', 'passwd']))
    .split('\n')
    .map(line => line.split(':'));
  const names = accounts
    .filter(([, , uid]) => Number(uid) >= firstUserId && !isSystemId(Number(uid)))
    .map(([name = '']) => name);
  const queued = (await squeue(host, '--all', '--format', '%u')).split('\n');
  const asked = (await entriesOf(host, 'passwd', uids)).map(([name = '']) => name);
  // squeue prints the UID of a user who has no account.
  const known = [...names, ...queued.filter(name => !/^\d+$/.test(name)), ...asked];
  return new Set(known.filter(name => accountName.safeParse(name).success));
}

/** Keeps one user from filling the queue. Every job has the QOS `normal`, unless the lab has made others. A limit of the lab stays. */
async function limitSubmissions(host: Host): Promise<void> {
  const present = await sacctmgr(host, 'show', 'qos', 'normal', 'format=name,maxsubmitjobsperuser');
  if (present.trim() === 'normal|')
    await sacctmgr(host, 'modify', 'qos', 'normal', 'set', `maxsubmitjobsperuser=${userJobsMax}`);
}

async function matchAssociations(
  host: Host,
  users: readonly User[],
  people: ReadonlySet<string>,
): Promise<void> {
  const before = await associationsOn(host);
  const ofLab = before
    .filter(({ isOurs, user }) => !isOurs && user !== '')
    .map(each => `${each.user}|${each.account}\n`);
  await keepFiles(host, { [files.labAssociations]: `\n${ofLab.join('')}`.toLowerCase() });
  // The database ignores the case of a name, and adding one twice would fail for everybody.
  const known = new Set(before.map(({ user }) => user.toLowerCase()));
  const added = [...people].filter(name => !known.has(name.toLowerCase()));
  if (added.length > 0 && !before.some(({ isOurs }) => isOurs))
    await sacctmgr(host, 'add', 'account', account);
  if (added.length > 0) await sacctmgr(host, 'add', 'user', `name=${added.join()}`, `account=${account}`);
  const ours = (await associationsOn(host)).filter(({ isOurs, user }) => isOurs && user !== '');
  for (const present of ours) {
    const where = ['user', 'where', `name=${present.user}`, `account=${account}`];
    const user = users.find(({ name }) => name === present.user);
    if (user && `${optionsOf(user)}` !== `${optionsOf(present)}`)
      await sacctmgr(host, 'modify', ...where, 'set', ...optionsOf(user));
    // A directory service may know users that it does not list.
    if (user || people.has(present.user) || (await entriesOf(host, 'passwd', [present.user]))[0]?.[0])
      continue;
    await outputOf(
      host,
      `removing ${present.user} from the accounting`,
      ['sacctmgr', '--immediate', 'delete', ...where],
      undefined,
      /Job\(s\) (active|running)/,
    );
  }
}

/** When the accounting begins, SLURM blocks the waiting jobs that have no association, until somebody gives them an account. */
async function unblockJobs(host: Host): Promise<void> {
  const waiting = await squeue(host, '--all', '--states', 'PENDING', '--format', '%F %r');
  for (const id of new Set(waiting.match(/^\d+(?= InvalidAccount$)/gm)))
    await outputOf(
      host,
      `giving job ${id} an account`,
      ['scontrol', 'update', `JobId=${id}`, `Account=${account}`],
      undefined,
      /no longer pending|already finished/,
    );
}

/** Returns a step that updates the associations when the users have changed. It rejects with a ServiceError. */
export function regularAssociations() {
  let last = { goal: '', atMs: Number.NEGATIVE_INFINITY };
  let accountingVersion = 0;
  return async (host: Host, view: ClusterView, { token }: ServiceReport): Promise<Partial<ServiceReport>> => {
    const { version = 0 } = view.settings.users ?? {};
    const goal = `${token} ${await pidOf(host, slurmctld)} ${version} ${await textOrEmpty(host, '/etc/passwd')}`;
    const newcomers = await newcomersOn(host);
    const isCurrent = goal === last.goal && view.nowMs - last.atMs < intervalMs;
    if (!isControllerReady(view) || (isCurrent && newcomers.length === 0))
      return { status: { accountingVersion } };
    for (const uid of newcomers) await host.removeFile(`${folders.mail}/${newcomerPrefix}${uid}`);
    const { users = [] } = settingsIn(view) ?? {};
    // A directory service may know a user of the cluster without listing her.
    const people = await peopleOn(host, [...newcomers, ...users.map(({ uid }) => String(uid))]);
    await limitSubmissions(host);
    await matchAssociations(host, users, people);
    await unblockJobs(host);
    last = { goal, atMs: view.nowMs };
    // The account of a new user may still be on its way to this machine.
    if (users.every(({ name }) => people.has(name))) accountingVersion = version;
    return { status: { accountingVersion } };
  };
}
