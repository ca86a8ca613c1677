// Rotates the key of a running cluster and creates tickets. A ticket lets a machine join without the cluster key. All reachable members
// store the new key before the leader commits the change, so that they can switch immediately. A member that was offline receives the new
// key when it reconnects.
import type { ExpectKeyReply } from '../../api/gen/clusteros/v1/ExpectKeyReply.ts';
import { isQuorum } from '../../election/quorum.ts';
import { isReachable, type MemberRecord } from '../../membership/member.ts';
import { ticketLifeMaxMs } from '../../model/limits.ts';
import type { Agent } from '../agent.ts';
import { clusterKeyBytes, ticketPrefix } from '../identity/cluster-key.ts';
import { type ClusterKeys, keyIdOf, proofOf } from '../identity/cluster-keys.ts';
import { resealed, sealerFrom } from '../identity/sealing.ts';
import { formerKeysMax, keyPollMs, keySwitchTimeoutMs } from '../limits.ts';
import { type KeyCheck, KeyRefusal } from '../peers/key-exchange.ts';
import { decide, refusalTexts } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { waitLimitMs } from '../request/handler.ts';
import { invalid, Refusal, unavailable } from '../request/refusal.ts';

/** Replaces the cluster key, and waits until all reachable members use the new key. */
export const rotateClusterKey: Handler<'RotateClusterKey'> = async (admin, { dryRun }) => {
  const { agent, keys, peers } = admin;
  const { clusterKey, secrets } = agent.state;
  const namesOf = (members: readonly MemberRecord[]) => members.map(({ id }) => agent.nameOf(id)).sort();
  const members = agent.records().filter(({ id }) => agent.isAdmitted(id));
  const present = members.filter(({ state }) => isReachable(state));
  const away = namesOf(members.filter(each => !present.includes(each)));
  const reply = { key: 'the cluster key', away };
  if (dryRun) return { ...reply, awaited: namesOf(present) };
  if (clusterKey !== undefined && clusterKey.id !== keys.id)
    throw unavailable('busy', 'this machine does not have the current cluster key yet: try again');

  const key = agent.secretBytes(clusterKeyBytes);
  const ask = (sent: Uint8Array) =>
    Promise.all(present.map(each => peers.expectKey(each, sent).catch(() => undefined)));
  const stored = await ask(key);
  const holders = present.filter(({ id }, at) => stored[at]?.proof === proofOf(key, id));
  const ids = holders.map(({ id }) => id);
  if (!isQuorum(agent.configuration, new Set(ids)))
    throw unavailable(
      'not-stored',
      `cannot replace the cluster key: too few voters stored the new key (failed on ${namesOf(members.filter(each => !holders.includes(each))).join(', ')}). Run "clusterctl members" to check the voters, then try again`,
    );
  const former = Buffer.concat([keys.current, ...keys.former()].slice(0, formerKeysMax));
  await decide(admin, {
    kind: 'replace-cluster-key',
    id: keyIdOf(key),
    from: clusterKey?.id ?? '',
    former: sealerFrom(key, count => agent.secretBytes(count)).seal(former),
    // Leave a secret unchanged if it cannot be decrypted.
    secrets: Object.fromEntries(
      Object.values(secrets).map(sealed => [sealed, resealed(sealed, keys, key) ?? sealed] as const),
    ),
    having: ids,
  });

  const untilMs = agent.nowMs + waitLimitMs(admin, keySwitchTimeoutMs);
  for (;;) {
    const used = await ask(new Uint8Array());
    const using = present.filter((_member, at) => used[at]?.using === agent.state.clusterKey?.id);
    const awaited = present.filter(each => !using.includes(each));
    if (awaited.length === 0 || agent.nowMs >= untilMs)
      return { ...reply, using: namesOf(using), awaited: namesOf(awaited) };
    await agent.until(() => false, keyPollMs);
  }
};

/**
 * Stores a new cluster key before the cluster switches to it. If `key` is empty, stores nothing and just returns the current key's ID.
 * @param self id of this node
 */
export async function expectKey(
  keys: ClusterKeys,
  self: string,
  key: Uint8Array,
): Promise<Required<ExpectKeyReply>> {
  if (key.length === 0) return { proof: '', using: keys.id };
  await keys.expect(key);
  return { proof: proofOf(key, self), using: keys.id };
}

/** Creates a ticket. A new machine's key file can contain the ticket instead of the cluster key. */
export const createTicket: Handler<'CreateTicket'> = async (admin, { lifeMs }) => {
  const { agent, keys } = admin;
  if (lifeMs < 1000 || lifeMs > ticketLifeMaxMs)
    throw invalid('bad-life', 'invalid ticket lifetime: must be between 1s and 7d');
  const secret = agent.secretBytes(clusterKeyBytes);
  const atMs = Math.round(agent.wallMs);
  const untilMs = atMs + Math.round(lifeMs);
  const sealed = keys.seal(secret);
  await decide(admin, { kind: 'create-ticket', ticket: keyIdOf(secret), sealed, atMs, untilMs });
  return { ticket: `${ticketPrefix}${Buffer.from(secret).toString('base64')}`, untilMs };
};

/** @throws KeyRefusal unless `keyId` names a ticket that `node` may use */
export function checkTicket({ state: { tickets }, wallMs }: Agent, node: string, keyId: string): void {
  const ticket = Object.hasOwn(tickets, keyId) ? tickets[keyId] : undefined;
  if (!ticket)
    throw new KeyRefusal(
      'the cluster has a new key: copy the cluster key file from another machine, and start the agent again',
    );
  if (ticket.untilMs <= wallMs) throw new KeyRefusal(refusalTexts['ticket-expired']);
  if (![undefined, node].includes(ticket.node)) throw new KeyRefusal(refusalTexts['ticket-used']);
}

/** Decides which nodes may exchange an old key or a ticket for the cluster key. */
export function keyCheckOf(admin: AdminContext): KeyCheck {
  const { agent, keys } = admin;
  return async (node, keyId) => {
    if (agent.isRemoved(node))
      throw new KeyRefusal('an operator has removed this machine from the cluster', true);
    if (agent.isAdmitted(node)) {
      // If this agent's key is unconfirmed, its cluster state may be stale and may not yet show the caller's removal.
      if (!keys.isConfirmed)
        throw new Error('this agent has not yet confirmed that its cluster key is current');
      return;
    }
    // Reject an invalid ticket here, so that the attempt does not add an entry to the Raft log.
    checkTicket(agent, node, keyId);
    const command = { kind: 'use-ticket' as const, ticket: keyId, node, atMs: Math.round(agent.wallMs) };
    await decide(admin, command).catch((error: unknown) => {
      throw error instanceof Refusal && error.reason.startsWith('ticket-')
        ? new KeyRefusal(error.message)
        : error;
    });
  };
}
