// Contacts the cluster from a machine that is not a member yet.
import { randomBytes } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type ServiceError, status } from '@grpc/grpc-js';
import { issueCredentials } from '../agent/identity/certificates.ts';
import { identityFrom, peekIdentity } from '../agent/identity/identity.ts';
import { type ClusterFacts, factsFrom, type Invitation } from '../agent/identity/invitation.ts';
import { channelFor } from '../agent/peers/client.ts';
import { refusalFrom } from '../agent/peers/refusals.ts';
import { v1 } from '../api/proto.ts';
import type { Problem } from '../boot/exit.ts';
import { clockFix } from './checks.ts';

const answerTimeoutMs = 5000;
export const inviteFix =
  'run "clusterctl invite" on a machine of the cluster, and use the command that it prints';

/** Asks the invitation's members whether its ticket is valid. Resolves with the current facts, or with the problem. */
export async function describeCluster(
  { ticket, peers }: Invitation,
  dataDir: string,
): Promise<ClusterFacts | (Problem & { readonly isSilent?: true })> {
  // After an interruption, this machine's own identity may have spent the ticket.
  const identity = (await peekIdentity(dataDir)) ?? identityFrom(randomBytes(32));
  const credentials = await issueCredentials(Buffer.from(ticket, 'base64'), identity, Date.now());
  const clients = peers.map(address => new v1.KeyService(address, ...channelFor(credentials)));
  const answers = clients.map(
    client =>
      new Promise<string>((resolve, reject) => {
        client.describeCluster({}, { deadline: Date.now() + answerTimeoutMs }, (error, reply) =>
          reply ? resolve(reply.facts) : reject(error),
        );
      }),
  );
  try {
    return await Promise.any(answers.map(answer => answer.then(factsFrom)));
  } catch (error) {
    const errors: readonly ServiceError[] = (error as AggregateError).errors;
    const refusals = errors.map(each => refusalFrom(each, true));
    const removed = refusals.find(({ reason }) => reason === 'removed');
    if (removed)
      return {
        why: removed.detail,
        fix: 'run "apt-get purge clusteros" to delete its old identity, and then the same command again',
      };
    // A member that still knows the ticket says why it refuses it.
    const told = errors.find(({ code }) => code === status.UNAUTHENTICATED);
    if (told) return { why: told.details, fix: inviteFix };
    if (refusals.some(({ reason }) => reason === 'old-key'))
      return { why: "this machine's ticket is invalid or has expired", fix: inviteFix };
    if (refusals.some(({ reason }) => reason === 'clock'))
      return { why: "the clock differs from the cluster's by days", fix: clockFix };
    const fix =
      'check that a machine of the cluster is on, that this machine is on the same network or tailnet, and that no firewall blocks the port';
    return { why: `the cluster does not answer at ${peers.join(', ')}`, fix, isSilent: true };
  } finally {
    for (const client of clients) client.close();
  }
}

/** The address from which this machine would reach `ip`; undefined without a route. Connecting a UDP socket sends nothing (udp(7)). */
export async function addressTowards(ip: string): Promise<string | undefined> {
  await using socket = createSocket('udp4');
  socket.connect(9, ip);
  return await once(socket, 'connect').then(
    () => socket.address().address,
    () => undefined,
  );
}
