// Gives each user an association in the accounting, with the shares and limits of `clusterctl user set` (sacctmgr(1)). SLURM then computes
// the priorities (slurm.schedmd.com/fair_tree.html).

import { confMark, keepFiles, textOrEmpty } from '../../../host/file-text.ts';
import { entriesOf } from '../../../host/getent.ts';
import type { Host } from '../../../host/host.ts';
import { firstUserId } from '../../../host/limits.ts';
import { accountName } from '../../../model/accounts.ts';
import { isSystemId } from '../../../model/limits.ts';
import type { ServiceReport } from '../../../model/report.ts';
import { background, settingsIn as slurmSettingsIn } from '../../../model/slurm.ts';
import { hasExpired, settingsIn } from '../../../model/users.ts';
import type { ClusterView } from '../../../model/view.ts';
import { outputOf, squeue } from '../commands.ts';
import { pidOf, slurmctld } from '../daemons/daemons.ts';
import { userJobsMax } from '../limits.ts';
import { files, folders, newcomerPrefix } from '../names.ts';
import { isControllerReady } from '../plan/candidates.ts';
import { type Association, associationFrom, limitsFor, optionsOf, shardsPerCardIn } from './caps.ts';

/** The associations in this account belong to ClusterOS. Users that an operator has put into another account are left alone. */
const account = 'clusteros';
/** How often to look for users from a directory service, and for changes made by hand. */
const intervalMs = 300_000;

/** Whether there is a limit that only the accounting can enforce. */
export const hasLimits = (view: ClusterView): boolean =>
  slurmSettingsIn(view).maxGpusPerUser !== undefined ||
  settingsIn(view).users.some(each => (each.maxJobs ?? each.maxCores ?? each.maxGpus) !== undefined);

const sacctmgr = (host: Host, ...args: readonly string[]) =>
  outputOf(host, `"sacctmgr ${args.slice(0, 3).join(' ')}"`, [
    'sacctmgr',
    '--immediate',
    '--noheader',
    '--parsable2',
    ...args,
  ]);

async function associationsOn(host: Host): Promise<readonly Association[]> {
  const format = 'format=account,user,partition,fairshare,grpjobs,grptres';
  return (await sacctmgr(host, 'show', 'associations', format)).split('\n').map(associationFrom);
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

/** Every job has the QOS `normal`, unless the lab has made others. */
async function matchQos(host: Host): Promise<void> {
  const listing = await sacctmgr(host, 'show', 'qos', 'format=name,maxsubmitjobsperuser,flags');
  const all = listing
    .trim()
    .split('\n')
    .map(line => line.split('|'));
  await keepFiles(host, { [files.qosNames]: `${confMark}\n${all.map(([each]) => each)}\n` });
  const [name, jobsMax, flags = ''] = all.find(([each]) => each === 'normal') ?? [];
  const changes = [
    // This keeps one user from filling the queue. A limit of the lab stays.
    ...(jobsMax === '' ? [`maxsubmitjobsperuser=${userJobsMax}`] : []),
    // Otherwise, a job that is larger than its owner's cap would wait for ever.
    ...(flags.includes('DenyOnLimit') ? [] : ['flags+=DenyOnLimit']),
  ];
  if (name && changes.length > 0) await sacctmgr(host, 'modify', 'qos', 'normal', 'set', ...changes);
}

/** Each user has two associations. What runs under the one for `background` does not count against the limits of the other. */
async function addAssociations(host: Host, people: ReadonlySet<string>): Promise<void> {
  const before = await associationsOn(host);
  const ofLab = before.filter(each => each.account !== account && each.user !== '');
  const lines = ofLab.map(each => `${each.user}|${each.account}\n`);
  await keepFiles(host, { [files.labAssociations]: `\n${lines.join('')}`.toLowerCase() });
  // The database ignores the case of a name, and adding one twice would fail for everybody.
  const known = new Set(before.map(({ user }) => user.toLowerCase()));
  const added = [...people].filter(name => !known.has(name.toLowerCase()));
  const ours = before.filter(each => each.account === account);
  if (added.length > 0 && ours.length === 0) await sacctmgr(host, 'add', 'account', account);
  const add = async (names: readonly string[], ...options: readonly string[]) => {
    if (names.length > 0)
      await sacctmgr(host, 'add', 'user', `name=${names}`, `account=${account}`, ...options);
  };
  await add(added);
  const usersIn = (wanted: string) => ours.filter(each => each.partition === wanted).map(({ user }) => user);
  const lacking = usersIn('').filter(user => people.has(user) && !usersIn(background).includes(user));
  await add([...added, ...lacking], `partition=${background}`);
}

async function matchAssociations(host: Host, view: ClusterView, people: ReadonlySet<string>): Promise<void> {
  const { users } = settingsIn(view);
  const policy = {
    maxGpus: slurmSettingsIn(view).maxGpusPerUser,
    shardsPerCard: shardsPerCardIn(view),
    wallMs: view.wallMs,
  };
  const ours = (await associationsOn(host)).filter(
    each => each.account === account && each.user !== '' && ['', background].includes(each.partition),
  );
  const caps: string[] = [];
  for (const present of ours) {
    const where = ['user', 'where', `name=${present.user}`, `account=${account}`];
    const user = users.find(({ name }) => name === present.user);
    const wanted = limitsFor(present, user, policy);
    if (`${optionsOf(wanted)}` !== `${optionsOf(present)}`)
      await sacctmgr(
        host,
        'modify',
        ...where,
        `partition=${present.partition || '""'}`,
        'set',
        ...optionsOf(wanted),
      );
    if (present.partition !== '') continue;
    if (wanted.maxGpus >= 0 || wanted.maxCores >= 0)
      caps.push(`${present.user}|${wanted.maxGpus}|${wanted.maxCores}\n`);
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
  await keepFiles(host, { [files.userCaps]: caps.length > 0 ? `${confMark}\n${caps.join('')}` : undefined });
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
    const { users } = settingsIn(view);
    const goal = JSON.stringify({
      token,
      pid: await pidOf(host, slurmctld),
      versions: [version, view.settings.slurm?.version],
      shards: shardsPerCardIn(view),
      expired: users.filter(user => hasExpired(user, view.wallMs)).length,
      accounts: await textOrEmpty(host, '/etc/passwd'),
    });
    const newcomers = await newcomersOn(host);
    const isCurrent = goal === last.goal && view.nowMs - last.atMs < intervalMs;
    if (!isControllerReady(view) || (isCurrent && newcomers.length === 0))
      return { status: { accountingVersion } };
    for (const uid of newcomers) await host.removeFile(`${folders.mail}/${newcomerPrefix}${uid}`);
    // A directory service may know a user of the cluster without listing her.
    const people = await peopleOn(host, [...newcomers, ...users.map(({ uid }) => String(uid))]);
    await matchQos(host);
    await addAssociations(host, people);
    await matchAssociations(host, view, people);
    await unblockJobs(host);
    last = { goal, atMs: view.nowMs };
    // The account of a new user may still be on its way to this machine.
    if (users.every(({ name }) => people.has(name))) accountingVersion = version;
    return { status: { accountingVersion } };
  };
}
