// Settings for the `access` service: who may view or change the cluster over the tailnet. Pure.
import { z } from 'zod';
import { accessEntriesMax, trustedNetworksMax } from './limits.ts';
import { settingsError } from './schema.ts';
import { ifReadable, sectionReader } from './section.ts';
import { hasExpired, removedUsers, settingsIn as usersIn } from './users.ts';
import type { ClusterView } from './view.ts';

export const service = 'access';

/** Each role includes the permissions of the roles before it. */
export const accessRoles = ['viewer', 'operator', 'administrator'] as const;
export type AccessRole = (typeof accessRoles)[number];

/** Changes only A to Z. `toLowerCase` would also turn the Kelvin sign (U+212A) into k, and so give one login the role of another. */
const lowerCase = (login: string) => login.replace(/[A-Z]/g, letter => letter.toLowerCase());

const entry = z.strictObject({
  who: z
    .string()
    .max(254)
    .regex(
      /^(tag:[a-zA-Z][a-zA-Z0-9-]*|\*@[^\s*@]+|[^\s*:]+)$/,
      'must be a Tailscale login such as ada@example.com, *@example.com for a whole domain, or a tag such as tag:monitoring',
    )
    // Login names are not case-sensitive, but tags are.
    .transform(value => (value.startsWith('tag:') ? value : lowerCase(value)))
    .describe('A Tailscale login name, `*@DOMAIN` for all users in a domain, or a device tag.'),
  role: z.enum(accessRoles).describe('What the user or device may do.'),
  account: z
    .string()
    .regex(/^[a-z_][a-z0-9_.-]{0,31}$/, 'must be the name of a user on the cluster machines')
    .optional()
    .describe(
      "The person's account on the cluster machines. She may start notebooks as this account, cancel its jobs and read their output. It has no effect for a domain or a tag.",
    ),
});
export const accessShape = z.strictObject({
  entries: z
    .array(entry)
    .max(accessEntriesMax)
    .default([])
    .describe('Who may use the cluster over the tailnet. `clusterctl user access` edits this list.'),
  networks: z
    .array(z.union([z.cidrv4(), z.cidrv6()], { error: 'must be a network, such as 192.168.1.0/24' }))
    .max(trustedNetworksMax)
    .default([])
    .describe(
      'Networks from which users may open the page with a link from `clusterctl user sign-in`. Without Tailscale, the connection is not encrypted.',
    ),
});

export type AccessEntry = z.infer<typeof entry>;
export type AccessSettings = z.infer<typeof accessShape>;

/** Parses `value` and returns the settings, or the reason why they are invalid. */
export function settingsFrom(value: unknown): AccessSettings | { readonly refused: string } {
  const { data, error } = accessShape.safeParse(value);
  if (!data) {
    const why = settingsError(error, ['entries', 'networks', ...Object.keys(entry.shape)]);
    // Omit the entry's index from the message, because operators never see these indexes.
    return { refused: why.replace(/^entries\.\d+\.(\w+): /, '$1: ') };
  }
  const names = data.entries.map(({ who }) => who);
  const twice = names.find((who, at) => names.indexOf(who) !== at);
  return twice === undefined ? data : { refused: `${twice} is listed twice` };
}

export const settingsIn = sectionReader(service, accessShape, settingsFrom);

/** The whole list; empty while the settings are unreadable. To decide who gets in, use {@link currentAccessIn}. */
export const accessIn = (view: Pick<ClusterView, 'settings'>): AccessSettings =>
  ifReadable(() => settingsIn(view)) ?? { entries: [], networks: [] };

/** Who gets in now. An entry ends with its account, which was removed or has expired. It does so too while the users are unreadable. */
export function currentAccessIn(view: Pick<ClusterView, 'settings' | 'wallMs'>): AccessSettings {
  const { entries, networks } = accessIn(view);
  const ended = ifReadable(() => {
    const settings = usersIn(view);
    const expired = settings.users.filter(user => hasExpired(user, view.wallMs));
    return new Set([...removedUsers(settings), ...expired].map(({ name }) => name));
  });
  const isCurrent = ({ who, account }: AccessEntry) =>
    account === undefined || !isPersonal({ who }) || ended?.has(account) === false;
  return { entries: entries.filter(isCurrent), networks };
}

/** The owner of a device, as tailscaled reports it. */
export interface TailnetIdentity {
  /** Empty for a tagged device, which has no owner. */
  readonly login: string;
  readonly tags: readonly string[];
  /** True if the device belongs to another tailnet, and is visible only because a device was shared. */
  readonly isShared: boolean;
}

export interface Grant {
  readonly role: AccessRole;
  readonly account: string | undefined;
}

/** Whether an entry names one person. Only then does its account count, because whoever has an account can run programs as it. */
export const isPersonal = ({ who }: Pick<AccessEntry, 'who'>): boolean => !/^(\*@|tag:)/.test(who);

/** Whether an entry's name is this login. */
export const isSameLogin = (who: string, login: string): boolean => who === lowerCase(login);

/** The highest role granted to a user or device; undefined if there is none. */
export function grantFor(
  { entries }: Pick<AccessSettings, 'entries'>,
  identity: TailnetIdentity,
): Grant | undefined {
  const found = entries.filter(({ who }) => isMatch(who, identity));
  const [best] = found.toSorted((a, b) => accessRoles.indexOf(b.role) - accessRoles.indexOf(a.role));
  return best && { role: best.role, account: found.find(isPersonal)?.account };
}

/** A device from another tailnet matches only by its owner's full login, because that tailnet chooses its own tags and users. */
function isMatch(who: string, { login, tags, isShared }: TailnetIdentity): boolean {
  if (who.startsWith('tag:')) return !isShared && tags.includes(who);
  if (login === '' || tags.length > 0) return false;
  const lower = lowerCase(login);
  return who.startsWith('*@') ? !isShared && lower.endsWith(who.slice(1)) : lower === who;
}
