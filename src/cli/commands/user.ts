// `clusterctl user`: lists and changes the users that exist on all members. Users are stored in the settings of the `users` service.

import type { FilePlan__Output } from '../../api/gen/clusteros/v1/FilePlan.ts';
import type { ClusterConfig } from '../../model/config.ts';
import { CliError, exitCode, usageError } from '../exit.ts';
import { placeName, placesToReown } from '../file-plan.ts';
import { readInput } from '../files.ts';
import { homeTimeoutMsDefault, moveTimeoutMsDefault } from '../limits.ts';
import { detailFormats, formats, type Noun, printList } from '../output.ts';
import { quotaField, quotaOption } from '../quota.ts';
import { applyChange, changeConfig, configOf } from '../settings.ts';
import { countFrom, type Session, type Verb } from '../verb.ts';
import { addAccess } from './access.ts';
import { addSignIn, welcome } from './sign-in.ts';
import { addUsage } from './usage.ts';
import { addAccounts, offerCopies } from './user-accounts.ts';

const examples = `Examples:
  clusterctl user add ada --ssh-key ada.pub        # create the user ada on all machines
  clusterctl user add bob --ssh-key bob.pub --tailscale-login bob@example.com
  clusterctl user key ada laptop.pub desktop.pub   # replace ada's SSH keys
  clusterctl user set ada --sudo --max-gpus 2
  clusterctl user remove ada
`;

const limits = {
  shares: ['--shares', 'weight in fair share; with 2, the user is entitled to twice as much as the others'],
  maxJobs: ['--max-jobs', 'most jobs that run at once'],
  maxCores: ['--max-cores', 'most cores that all running jobs have together'],
  maxGpus: ['--max-gpus', 'most GPUs that all running jobs have together'],
} as const;
type Limit = keyof typeof limits;
const limitNames = Object.keys(limits) as Limit[];

const expiresOption = [
  '--expires <DATE>',
  'from this day on, such as 2027-09-30, the user cannot log in or submit jobs. Her files stay; "none" resets it',
] as const;

/** The agent checks the date. */
const expiresField = (text: string | undefined) =>
  text === undefined ? {} : { expires: text === 'none' ? undefined : text };

type User = ClusterConfig['users'][number];

const userNoun: Noun<User> = {
  columns: [
    { title: 'NAME', widthMin: 8, cell: ({ name }) => name },
    { title: 'UID', cell: ({ uid }) => String(uid ?? '') },
    { title: 'GROUPS', cell: ({ groups = [] }) => groups.join(',') },
    { title: 'SSH KEYS', cell: ({ sshKeys = [] }) => sshKeys.map(keyName).join(', ') },
    {
      title: 'LIMITS',
      cell: user =>
        [
          ...limitNames.flatMap(key => (key in user ? `${limits[key][0].slice(2)}=${user[key]}` : [])),
          ...(user.quota ? [`quota=${user.quota}`] : []),
          ...(user.expires ? [`expires=${user.expires}`] : []),
        ].join(),
    },
  ],
};

/** The key's comment, such as `ada@laptop`, or the key's last few characters if it has no comment. */
function keyName(key: string): string {
  const [type, text = '', ...comment] = key.split(' ');
  return comment.join(' ') || `${type} ...${text.slice(-8)}`;
}

export function addUser(program: Verb): void {
  const user = program
    .command('user')
    .description('Add and remove users, show what they have used, and give them the web page.')
    .addHelpText('before', examples);
  user
    .verb('list', 'List the users that ClusterOS creates on all machines.', formats)
    .run(async session => printList(session, userNoun, (await configOf(session)).config.users));
  user
    .verb(
      'add',
      'Add a user to all machines. The user has the same UID everywhere, and logs in with an SSH key. Adopts an existing account.',
      detailFormats,
      homeTimeoutMsDefault,
    )
    .argument('<USER>', 'name of the user (lowercase letters, digits, ".", _ and -)')
    .option('--ssh-key <FILE...>', 'SSH public key files, or - for standard input')
    .option('--tailscale-login <LOGIN>', 'such as ada@example.com: she may use the web page as this user')
    .option('--group <GROUP...>', 'groups to add the user to. Missing groups are created')
    .option(
      '--uid <UID>',
      'UID of the user, for example to match files on a file server (default: a new UID)',
    )
    .option(
      '--home <FOLDER>',
      'home folder, for a lab that shares /home itself (default: /cluster/home/USER)',
    )
    .option(
      '--also <MACHINE:FOLDER...>',
      'if an existing account gets another UID: further places whose files are hers',
    )
    .option(...quotaOption)
    .option(...expiresOption)
    .option('--dry-run', 'show what would change, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run(add);
  addSet(user);
  user
    .verb('key', "Replace a user's SSH keys on all machines.", detailFormats, moveTimeoutMsDefault)
    .argument('<USER>', 'name of the user')
    .argument('<FILE...>', 'SSH public key files, or - for standard input')
    .option('--dry-run', 'show what would change, without changing anything', false)
    .run(async (session, { dryRun }, name: string, files: string[]) => {
      const sshKeys = await keysIn(files);
      return await changeUser(session, name, user => ({ ...user, sshKeys: [...sshKeys] }), dryRun);
    });
  user
    .verb(
      'remove',
      "Remove a user from all machines. Terminates the user's processes and cancels their jobs, but keeps their home folder.",
      detailFormats,
      moveTimeoutMsDefault,
    )
    .argument('<USER>', 'name of the user')
    .option('--dry-run', 'show what would change, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run((session, { dryRun, yes }, name: string) =>
      applyChange(session, { dryRun, yes, expected: name }, options =>
        session.client.removeUser({ name, ...options }),
      ),
    );
  addAccounts(user);
  addUsage(user);
  addAccess(user);
  addSignIn(user);
}

function addSet(user: Verb): void {
  const change = user
    .verb(
      'set',
      "Change a user's groups, share, limits and expiry date.",
      detailFormats,
      homeTimeoutMsDefault,
    )
    .argument('<USER>', 'name of the user')
    .option('--sudo', 'let the user become root on every machine, without a password')
    .option('--no-sudo', 'take that right away')
    .option('--group <GROUP...>', 'groups to add the user to. Missing groups are created')
    .option('--remove-group <GROUP...>', 'groups to remove the user from')
    .option(...quotaOption)
    .option(...expiresOption);
  for (const [flag, about] of Object.values(limits))
    change.option(`${flag} <N>`, `${about}; "none" resets it`);
  change.option('--dry-run', 'show what would change, without changing anything', false).run(set);
}

interface AddFlags {
  readonly sshKey?: readonly string[];
  readonly group?: readonly string[];
  readonly uid?: string;
  readonly tailscaleLogin?: string;
  readonly also?: readonly string[];
  readonly home?: string;
  readonly quota?: string;
  readonly expires?: string;
  readonly dryRun: boolean;
  readonly yes: boolean;
}

export async function add(session: Session, flags: AddFlags, name: string): Promise<number> {
  const { sshKey = [], group: groups = [], uid, home, tailscaleLogin = '', dryRun, yes } = flags;
  if (uid !== undefined && (!/^\d{1,10}$/.test(uid) || Number(uid) >= 2 ** 32))
    throw usageError(`invalid value "${uid}" for --uid`, 'use a number, such as 2001');
  const { quota } = quotaField(flags.quota);
  const { expires } = expiresField(flags.expires);
  const user = {
    name,
    groups,
    renumberIn: [...(flags.also ?? [])],
    sshKeys: await keysIn(sshKey),
    ...(uid && { uid: Number(uid) }),
    ...(home && { home }),
    ...(quota !== undefined && { quota }),
    ...(expires !== undefined && { expires }),
  };
  const onPlan = async ({ places }: FilePlan__Output) => {
    user.renumberIn.push(...(await placesToReown(session.shell, places, name)).map(placeName));
  };
  const code = await applyChange(session, { dryRun, yes, expected: name, onPlan }, options =>
    session.client.addUser({ user, tailscaleLogin, ...options }),
  );
  if (dryRun) return code;
  await offerCopies(session, name);
  await welcome(session, name, code === exitCode.done);
  return code;
}

interface SetFlags extends Partial<Record<Limit, string>> {
  readonly sudo?: boolean;
  readonly expires?: string;
  readonly quota?: string;
  readonly group?: readonly string[];
  readonly removeGroup?: readonly string[];
  readonly dryRun: boolean;
}

function set(session: Session, flags: SetFlags, name: string): Promise<number> {
  const { sudo, group = [], removeGroup = [], dryRun } = flags;
  const added = sudo ? [...group, 'sudo'] : group;
  const removed = sudo === false ? [...removeGroup, 'sudo'] : removeGroup;
  const given = limitNames.flatMap(key => {
    const text = flags[key];
    return text === undefined ? [] : [[key, text === 'none' ? undefined : countFrom(limits[key][0], text)]];
  });
  if (added.length + removed.length + given.length === 0 && (flags.quota ?? flags.expires) === undefined)
    throw usageError('no change was given', 'run "clusterctl user set --help"');
  const edit = ({ groups = [], ...user }: User) => ({
    ...user,
    ...Object.fromEntries(given),
    ...quotaField(flags.quota),
    ...expiresField(flags.expires),
    groups: [...new Set([...groups, ...added])].filter(each => !removed.includes(each)),
  });
  return changeUser(session, name, edit, dryRun);
}

/** Replaces a user's record with the result of `edit`. */
function changeUser(
  session: Session,
  name: string,
  edit: (user: User) => User,
  dryRun: boolean,
): Promise<number> {
  return changeConfig(session, { dryRun, reinstate: [name] }, ({ users }) => {
    if (!users.some(each => each.name === name))
      throw new CliError(exitCode.notFound, `user ${name} not found`, 'run "clusterctl user list"');
    return { users: users.map(user => (user.name === name ? edit(user) : user)) };
  });
}

/** Reads public SSH keys. @throws CliError (usage) that names the file and the fix */
async function keysIn(files: readonly string[]): Promise<readonly string[]> {
  const { keysFrom } = await import('../../setup/key-file.ts');
  const keys: string[] = [];
  for (const file of files) {
    const found = keysFrom(await readInput(file), file);
    if ('why' in found) throw usageError(`${file} ${found.why}`, found.fix);
    keys.push(...found);
  }
  return keys;
}
