// The access controller: checks the settings that give people access over the tailnet. src/agent/http/callers.ts applies them.
import { entriesOf } from '../../host/getent.ts';
import { type AccessSettings, service, settingsFrom, settingsIn } from '../../model/access.ts';
import type { Controller } from '../../reconcile/controller.ts';

export const accessController = {
  name: service,
  settings: {
    async validate(host, view, wanted) {
      const after = settingsFrom(wanted);
      if ('refused' in after) return after;
      const before = settingsIn(view);
      // An unknown account is not an error: after a restore, this member may not have created the account yet.
      const accounts = after.entries.flatMap(({ account }) => account ?? []);
      const known = new Set((await entriesOf(host, 'passwd', accounts)).map(([name = '']) => name));
      return { settings: { ...after }, changes: changesBetween(before, after, known) };
    },
  },
} satisfies Controller;

/** @param accounts the accounts in `after` that exist on this member */
function changesBetween(
  before: AccessSettings,
  after: AccessSettings,
  accounts: ReadonlySet<string>,
): readonly string[] {
  const former = new Map(before.entries.map(entry => [entry.who, entry]));
  const changed = after.entries.flatMap(({ who, role, account }) => {
    const known = former.get(who);
    if (known?.role === role && known.account === account) return [];
    const missing = accounts.has(account ?? '') ? '' : ', which does not exist on this machine';
    const own = account === undefined ? '' : ` with the account ${account}${missing}`;
    return [`${who} is now ${articles[role]} ${role}${own}${known ? ` (previously ${known.role})` : ''}`];
  });
  const removed = before.entries.flatMap(({ who }) => {
    if (after.entries.some(each => each.who === who)) return [];
    const domain = /^[^*].*(@.+)$/.exec(who)?.[1];
    const other = domain && after.entries.find(each => each.who === `*${domain}`);
    return [
      `${who} ${other ? `still has access as ${other.role} through ${other.who}` : 'no longer has access'}`,
    ];
  });
  const was = new Set(before.networks);
  const is = new Set(after.networks);
  const networks = [
    ...[...is.difference(was)].map(each => `users may sign in to the page from ${each}`),
    ...[...was.difference(is)].map(each => `users may no longer open the page from ${each}`),
  ];
  return [...changed, ...removed, ...networks];
}

const articles = { viewer: 'a', operator: 'an', administrator: 'an' } as const;
