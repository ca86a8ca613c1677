// Says who has sent a request to the page, or to the API over the tailnet.
import type { IncomingMessage } from 'node:http';
import { LocalApiError } from '../../integrations/tailscale/local-api.ts';
import { accessIn, currentAccessIn, grantFor } from '../../model/access.ts';
import { hostOf } from '../address.ts';
import { anonymousUserOn, type Caller } from '../request/caller.ts';
import type { AdminContext } from '../request/handler.ts';
import { isOnPageNetwork } from '../request/page-networks.ts';
import { denied, Refusal, unauthenticated } from '../request/refusal.ts';
import type { TailnetWatcher } from '../tailnet/tailnet-watcher.ts';

export type Tailnet = Pick<TailnetWatcher, 'ownerOf'> | undefined;

/** Asks tailscaled who has the device at an address. @throws Refusal if the caller has no access */
export async function tailnetCallerAt(
  { agent }: AdminContext,
  tailnet: Tailnet,
  ip: string,
): Promise<Caller> {
  if (!tailnet) throw denied('only Tailscale can say who you are, and this cluster does not use it');
  const member = agent.records().find(({ address }) => hostOf(address) === ip);
  // Any user on a member's machine, not just the device owner, can connect from this address.
  if (member) return anonymousUserOn(agent.nameOf(member.id));
  const owner = await tailnet.ownerOf(ip).catch((error: unknown) => {
    if (!(error instanceof LocalApiError)) throw error;
    throw denied(`tailscaled could not identify ${ip}: ${error.message}`);
  });
  if (!owner) throw denied(`${ip} is not a device in this tailnet`);
  // A member without the tag has an owner, and more addresses than the one in its record.
  const sameDevice = agent.records().find(({ facts }) => facts.tailnetDevice === owner.stableId);
  if (sameDevice) return anonymousUserOn(agent.nameOf(sameDevice.id));
  const grant = grantFor(currentAccessIn({ settings: agent.state.settings, wallMs: agent.wallMs }), owner);
  const name = owner.login || owner.name;
  const grantee = owner.login || owner.tags[0] || owner.name;
  if (grant) return { name, grantee, role: grant.role, account: grant.account ?? '' };
  const { account } = grantFor(accessIn(agent.state), owner) ?? {};
  if (account) throw denied(`the account ${account} has expired or was removed: ask an administrator`);
  throw denied(
    `${name} does not have access to this cluster: ask an administrator to run "clusterctl user access grant ${grantee} viewer"`,
  );
}

/** The secret of the browser's session; empty if it has none. It is never a cookie, because every port of this host would get that. */
export const sessionIn = ({ headers }: IncomingMessage): string =>
  /^Bearer ([\w-]{1,64})$/.exec(headers.authorization ?? '')?.[1] ?? '';

/**
 * Identifies a browser by its session, or else by `otherwise`. A session never gives more than the viewer role and the user's own account.
 * @throws Refusal, with the reason `not-signed-in` if signing in would help
 */
export async function browserCaller(
  admin: AdminContext,
  request: IncomingMessage,
  otherwise: (ip: string) => Promise<Caller>,
): Promise<Caller> {
  const { remoteAddress: ip = '' } = request.socket;
  if (!isOnPageNetwork(admin, ip)) return await otherwise(ip);
  const user = admin.signIns.userOf(sessionIn(request));
  if (user) return { name: user.name, grantee: '', role: 'viewer', account: user.name };
  return await otherwise(ip).catch((error: unknown) => {
    if (!(error instanceof Refusal)) throw error;
    throw unauthenticated('you are not signed in: in your login, run "clusterctl user sign-in"');
  });
}
