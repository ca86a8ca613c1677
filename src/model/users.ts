// Settings for the `users` service: the accounts that exist on all members. Pure.

import { z } from 'zod';
import { homesFolder } from './home.ts';
import {
  firstSharedId,
  groupsMax,
  isSystemId,
  sshKeyLengthMax,
  sshKeysMax,
  userLimitMax,
  userNumberMax,
  usersMax,
} from './limits.ts';
import type { Refused } from './schema.ts';
import { settingsError } from './schema.ts';
import { sectionReader } from './section.ts';
import { startOfDayMs } from './time.ts';

/** IDs below 1000 belong to the system, 65534 is `nobody`, and the largest 16-bit and 32-bit IDs mean "none" (Debian policy, 9.2.2). */
const reservedIds: readonly number[] = [65_534, 65_535];
const id = z
  .int()
  .min(1000, 'must be at least 1000: lower IDs are reserved for the system')
  .max(userNumberMax)
  .refine(value => !reservedIds.includes(value), 'must not be 65534 or 65535, which are reserved');
const name = z.string().regex(/^[a-z_][a-z0-9_.-]{0,31}$/, {
  error: ({ input }) =>
    `invalid name "${input}": use 1 to 32 lowercase letters, digits, ".", _ or -, starting with a letter or _`,
});
const absolutePath = z.string().regex(/^(\/[\w.@-]+)+$/, 'must be a path such as /cluster/home/ada');
const sshKey = z
  .string()
  .max(sshKeyLengthMax)
  .regex(
    /^(ssh-|ecdsa-|sk-)[\w@.-]+ [A-Za-z0-9+/]+={0,2}( [^\p{Cc}]*)?$/u,
    'must be a public SSH key, such as "ssh-ed25519 AAAA... ada@laptop"',
  );
const limit = z.int().min(0).max(userLimitMax);
const quota = z
  .string()
  .regex(/^[1-9]\d{0,5}[MG]$|^[1-9]\d{0,2}T$/, 'must be a size such as 500M, 100G or 2T')
  .optional();
/** The units are powers of 1024. */
export const quotaBytes = (text: string): number =>
  Number.parseInt(text, 10) * 1024 ** (2 + 'MGT'.indexOf(text.slice(-1)));
const user = z
  .strictObject({
    name: name.describe('Login name.'),
    uid: id
      .optional()
      .describe(
        'User ID. Defaults to the next free ID. Each user also gets a group with the same name and ID.',
      ),
    home: absolutePath.optional().describe('Home folder. Defaults to `/cluster/home/NAME`.'),
    shell: absolutePath.default('/bin/bash').describe('Login shell.'),
    groups: z
      .array(name)
      .max(groupsMax)
      .default([])
      .transform(names => [...new Set(names)])
      .describe('Additional groups.'),
    sshKeys: z
      .array(sshKey)
      .max(sshKeysMax)
      .default([])
      .describe('Public SSH keys in authorized_keys format, without options.'),
    renumber: z
      .boolean()
      .optional()
      .describe(
        'Whether a machine gives this UID to an account of the same name that it had before, and to its files.',
      ),
    renumberIn: z
      .array(
        z.string().regex(/^[a-z0-9-]+:\/[^\p{Cc}]+$/u, 'must be a machine and a folder, such as atlas:/data'),
      )
      .max(100)
      .optional()
      .describe('Where files get the new UID besides the home and the usual places, as `MACHINE:FOLDER`.'),
    quota: quota.describe(
      'Maximum space for the home in replicated folders, such as `100G`. Defaults to 80 % of the storage.',
    ),
    shares: limit
      .min(1)
      .optional()
      .describe('Weight in fair share. A user with 2 is entitled to twice as much as the others.'),
    maxJobs: limit.optional().describe('Maximum number of jobs that run at once.'),
    maxCores: limit.optional().describe('Maximum number of cores in all running jobs of the user.'),
    maxGpus: limit
      .optional()
      .describe(
        'Maximum number of GPUs in all running jobs of the user. Defaults to `slurm.maxGpusPerUser`.',
      ),
    expires: z.iso
      .date('must be a date such as 2027-09-30')
      .refine(date => date >= '2000', 'must be a date such as 2027-09-30')
      .optional()
      .describe('From this day on (UTC), the user cannot log in or submit jobs. Her files stay.'),
  })
  .transform(each => ({ ...each, home: each.home ?? `${homesFolder}/${each.name}` }));
const group = z.strictObject({
  name: name.describe('Name of the group.'),
  gid: id
    .optional()
    .describe(
      'Group ID. Defaults to the next free ID. It is used only on machines that do not have this group yet.',
    ),
});
const project = z.strictObject({
  name: name.describe('Name of the project, of its group, and of its folder in `/cluster/projects`.'),
  members: z
    .array(name)
    .max(usersMax)
    .default([])
    .transform(names => [...new Set(names)])
    .describe("The users who can change the project's files."),
  public: z.boolean().optional().describe("Whether all users can read the project's files."),
  quota: quota.describe(
    'Maximum space for the project in replicated folders, such as `2T`. Defaults to 80 % of the storage.',
  ),
});
export const usersShape = z.strictObject({
  users: z.array(user).max(usersMax).default([]).describe('Accounts that exist on all machines.'),
  groups: z.array(group).max(groupsMax).default([]).describe('Groups that exist on all machines.'),
  projects: z.array(project).max(groupsMax).default([]).describe('Folders that several users share.'),
  lastId: z
    .int()
    .min(0)
    .max(userNumberMax)
    .default(firstSharedId - 1)
    .describe(
      'The highest ID that has been given out. It never falls, so not even a new cluster gives out the ID of a removed user.',
    ),
  /** The name that each ID was given to. IDs are never reused, because files keep their owner ID after the user is removed. */
  issued: z.record(z.string().regex(/^\d+$/), name).default({}),
  /** The UIDs in the order of their subordinate IDs (subordinate-ids.ts). A range is never reused either. */
  rangeOwners: z.array(id).default([]),
});

/** A user account. It has no password, so users log in with SSH keys. */
export type User = z.infer<typeof user> & { readonly uid: number };
export type Group = z.infer<typeof group> & { readonly gid: number };
export type UserSettings = Omit<z.infer<typeof usersShape>, 'users' | 'groups'> & {
  readonly users: readonly User[];
  readonly groups: readonly Group[];
};

export type Project = z.infer<typeof project>;

export const noUsers: UserSettings = {
  users: [],
  groups: [],
  projects: [],
  lastId: firstSharedId - 1,
  issued: {},
  rangeOwners: [],
};

/** Whether the user's account has expired. As in shadow(5), it does so at the start of its day, in UTC. */
export const hasExpired = ({ expires }: Pick<User, 'expires'>, wallMs: number): boolean =>
  expires !== undefined && wallMs >= startOfDayMs(expires);

/** The base64 text of an SSH key, without its type and its comment. */
export const encodedKey = (line: string): string => line.split(' ')[1] ?? '';

/** Returns the users with all their groups, including those of their projects. */
export const withProjectGroups = ({ users, projects }: UserSettings): readonly User[] =>
  users.map(user => {
    const own = projects.filter(({ members }) => members.includes(user.name)).map(({ name }) => name);
    return { ...user, groups: [...new Set([...user.groups, ...own])] };
  });

/**
 * Parses `value` and fills in missing IDs and groups, or returns the reason why the settings are invalid. A user or group with no ID in
 * `value` keeps its ID from `before`, or is assigned the next free ID.
 * @param isSystemGroup whether a group, such as `video`, is expected to exist on every machine and therefore needs no ID
 */
export function settingsFrom(
  value: unknown,
  before: UserSettings = noUsers,
  isSystemGroup: (name: string) => boolean = () => false,
): UserSettings | Refused {
  const { data, error } = usersShape.safeParse(value);
  if (!data) return refusalFrom(error);
  const { projects } = data;
  const mistake = projectMistake(data, isSystemGroup);
  if (mistake) return mistake;
  const given = [...data.users.map(({ uid = 0 }) => uid), ...data.groups.map(({ gid = 0 }) => gid)];
  let lastId = Math.max(before.lastId, data.lastId, ...given);
  const nextId = () => {
    do lastId += 1;
    while (isSystemId(lastId));
    return lastId;
  };
  const users = data.users.map(each => ({
    ...each,
    uid: each.uid ?? before.users.find(former => former.name === each.name)?.uid ?? nextId(),
  }));
  const named = new Set([...users.flatMap(each => each.groups), ...projects.map(each => each.name)]);
  const listed = data.groups.map(each => each.name);
  const added = [...named].filter(each => !listed.includes(each) && !isSystemGroup(each));
  const groups = [...data.groups, ...added.map(each => ({ name: each, gid: undefined }))].map(each => ({
    name: each.name,
    gid: each.gid ?? before.groups.find(former => former.name === each.name)?.gid ?? nextId(),
  }));
  const accounts = accountsIn({ users, groups });
  const sharedName = duplicateIn(accounts, 'name');
  if (sharedName)
    return {
      refused: `the name "${sharedName.name}" is used by more than one user or group`,
      path: sharedName.path.slice(0, 2),
    };
  const sharedId = duplicateIn(accounts, 'id');
  if (sharedId)
    return { refused: `ID ${sharedId.id} is used by more than one user or group`, path: sharedId.path };
  // Validate again, because an invalid group or ID added above would make the settings unreadable on every member.
  const complete = usersShape.safeParse({ users, groups, lastId });
  const owners = accounts.map(({ id, name }) => [id, name]);
  const issued = { ...before.issued, ...data.issued, ...Object.fromEntries(owners) };
  // A backup's order comes first, because its files carry those IDs.
  const rangeOwners = [
    ...new Set([...data.rangeOwners, ...before.rangeOwners, ...users.map(({ uid }) => uid)]),
  ];
  return complete.success
    ? { users, groups, projects, lastId, issued, rangeOwners }
    : refusalFrom(complete.error);
}

function projectMistake(
  { users, groups, projects }: z.infer<typeof usersShape>,
  isSystemGroup: (name: string) => boolean,
): Refused | undefined {
  for (const [at, { name, members }] of projects.entries()) {
    const refusal = (refused: string, field: string) => ({ refused, path: ['projects', at, field] });
    const stranger = members.find(each => !users.some(user => user.name === each));
    if (stranger !== undefined)
      return refusal(`${stranger} is not a user: run "clusterctl user list"`, 'members');
    if (projects.findIndex(each => each.name === name) !== at)
      return refusal(`the project ${name} is listed twice`, 'name');
    if (isSystemGroup(name) && !groups.some(each => each.name === name))
      return refusal(`the name ${name} belongs to the system: choose another name`, 'name');
  }
  return undefined;
}

function refusalFrom(error: z.ZodError): { readonly refused: string } {
  const names = [usersShape, user.in, group, project].flatMap(each => Object.keys(each.shape));
  return { refused: settingsError(error, names) };
}

/** The users and the groups, each with the path of its ID. */
const accountsIn = ({ users, groups }: Pick<UserSettings, 'users' | 'groups'>) => [
  ...users.map(({ name, uid }, at) => ({ name, id: uid, path: ['users', at, 'uid'] })),
  ...groups.map(({ name, gid }, at) => ({ name, id: gid, path: ['groups', at, 'gid'] })),
];

function duplicateIn<Item>(items: readonly Item[], key: keyof Item): Item | undefined {
  return items.find((each, at) => items.findIndex(other => other[key] === each[key]) !== at);
}

/** Describes the changes for the operator; empty when nothing changes. */
export function changesBetween(before: UserSettings, after: UserSettings): readonly string[] {
  const was = textsOf(before);
  const is = textsOf(after);
  return [...new Set([...was.keys(), ...is.keys()])].flatMap(each => {
    const then = was.get(each);
    const now = is.get(each);
    if (then === now) return [];
    if (now === undefined) return [`${each} is removed (files are kept)`];
    return [then === undefined ? `${each} is new: ${now}` : `${each}: ${now} (was: ${then})`];
  });
}

/** Returns a human-readable description of each user and group. */
function textsOf({ users, groups, projects }: UserSettings): ReadonlyMap<string, string> {
  const userText = ({
    uid,
    home,
    shell,
    groups: its,
    sshKeys,
    name: _name,
    renumber: _renumber,
    renumberIn: _places,
    ...limits
  }: User) => {
    const keys = sshKeys.map(each => {
      const [type, text = '', comment = ''] = each.split(' ');
      return comment || `${type} ...${text.slice(-8)}`;
    });
    const who = [
      `UID ${uid}`,
      home,
      shell,
      ...its.map(each => `group ${each}`),
      ...Object.entries(limits).map(pair => pair.join(' ')),
    ];
    return [...who, keys.length === 0 ? 'no SSH keys' : `SSH keys: ${keys.join(', ')}`].join(', ');
  };
  return new Map([
    ...users.map(each => [`user ${each.name}`, userText(each)] as const),
    ...groups.map(each => [`group ${each.name}`, `GID ${each.gid}`] as const),
    ...projects.map(
      each =>
        [
          `project ${each.name}`,
          `${each.members.join(', ') || 'no users'}${each.quota ? `, quota ${each.quota}` : ''}${each.public ? ', readable by everybody' : ''}`,
        ] as const,
    ),
  ]);
}

/** The stored settings already contain all IDs. */
export const settingsIn = sectionReader<UserSettings>('users', usersShape, stored =>
  settingsFrom(stored, noUsers, () => true),
);

/** The users, and the groups, that the cluster once had. */
export function removedUsers({ users, groups, issued }: UserSettings = noUsers) {
  const present = accountsIn({ users, groups });
  return Object.entries(issued)
    .map(([id, name]) => ({ uid: Number(id), name }))
    .filter(({ uid, name }) => !present.some(each => each.id === uid || each.name === name));
}

/** Exists for each user whose UID is known to be hers on this machine. SLURM's Prolog asks about all others. */
export const verifiedFolder = '/run/clusteros-users';

/** Finds a user or group that would get the ID, and so the files, of somebody else. */
export function reusedId({ issued }: UserSettings, after: UserSettings): Refused | undefined {
  const found = accountsIn(after).find(({ name, id }) => (issued[id] ?? name) !== name);
  return (
    found && {
      refused: `ID ${found.id} was given to ${issued[found.id]}, whose files ${found.name} would get: leave the ID out, or choose another`,
      path: found.path,
    }
  );
}

/** Describes each ID that changes its owner. Only another cluster, or its backup, can have had it. */
export const takenIds = ({ issued }: UserSettings, after: UserSettings): readonly string[] =>
  accountsIn(after)
    .filter(({ name, id }) => (issued[id] ?? name) !== name)
    .map(({ name, id }) => `give ${name} the ID ${id}, which owns the files of ${issued[id]}`);
