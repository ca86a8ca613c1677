// `clusterctl k3s snapshot`: lists and creates snapshots of the Kubernetes datastore.
import { setTimeout as sleep } from 'node:timers/promises';
import { AdminError } from '../../api/admin-client.ts';
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import { ageText } from '../../api/text.ts';
import { exitCode, usageError } from '../exit.ts';
import { serverCheckMs, snapshotTimeoutMsDefault } from '../limits.ts';
import { formats, type Noun, printList } from '../output.ts';
import { note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

export interface Snapshot {
  readonly name: string;
  readonly member: string;
  readonly bytes: number;
  readonly atMs: number;
}
interface Snapshots {
  readonly snapshots: readonly Omit<Snapshot, 'member'>[];
}

const snapshotNoun = (nowMs: number): Noun<Snapshot> => ({
  columns: [
    { title: 'SNAPSHOT', widthMin: 12, cell: ({ name }) => name },
    { title: 'MEMBER', widthMin: 6, cell: ({ member }) => member },
    { title: 'AGE', widthMin: 4, cell: ({ atMs }) => ageText(nowMs - atMs) },
    { title: 'SIZE', cell: ({ bytes }) => `${(bytes / 1024 / 1024).toFixed(1)} MiB` },
  ],
});

export function addSnapshots(k3s: Verb): void {
  const snapshot = k3s
    .command('snapshot')
    .description('List and create snapshots of the Kubernetes datastore.');
  snapshot.verb('list', 'List the snapshots on all servers, newest first.', formats).run(async session => {
    const { snapshots, isComplete } = await snapshotsOn(session);
    await printList(session, snapshotNoun(session.shell.nowMs()), snapshots);
    return isComplete ? exitCode.done : exitCode.unhealthy;
  });
  snapshot
    .verb('save', 'Create a snapshot.', formats, snapshotTimeoutMsDefault)
    .option('--name <PREFIX>', 'prefix of the snapshot name', '')
    .option('--server <NAME>', 'name or ID of the server that stores the snapshot (default: any server)', '')
    .run(save);
}

async function save(
  session: Session,
  { name, server }: { readonly name: string; readonly server: string },
): Promise<void> {
  if (!/^([a-z0-9]([a-z0-9-]{0,40}[a-z0-9])?)?$/.test(name))
    throw usageError(`invalid value "${name}" for --name`, 'use lowercase letters, digits and "-"');
  const call = { service: 'k3s', verb: 'snapshot-save', argument: name, member: server };
  const { answer, member } = await session.client.callService(call);
  const saved = (JSON.parse(answer) as Snapshots).snapshots.toSorted((a, b) => b.atMs - a.atMs).slice(0, 1);
  await printList(
    session,
    snapshotNoun(session.shell.nowMs()),
    saved.map(each => ({ ...each, member })),
  );
}

/** Returns the snapshots from all servers that respond, with the newest snapshot first. */
export async function snapshotsOn(
  session: Session,
): Promise<{ readonly snapshots: readonly Snapshot[]; readonly isComplete: boolean }> {
  const { answers, isComplete } = await askServers<Snapshots>(session, 'snapshots');
  const snapshots = answers
    .flatMap(({ member, snapshots }) => snapshots.map(each => ({ ...each, member })))
    .sort((a, b) => b.atMs - a.atMs);
  return { snapshots, isComplete };
}

/** Queries all Kubernetes servers, and reports any that do not respond. */
export async function askServers<Answer>(
  { client, shell }: Session,
  verb: string,
): Promise<{
  readonly answers: readonly (Answer & { readonly member: string })[];
  /** Whether all servers responded. */
  readonly isComplete: boolean;
}> {
  const servers = (await client.members()).members.filter(isServer);
  if (servers.length === 0) note(shell, 'This cluster has no Kubernetes servers.');
  const silent: string[] = [];
  const asked = servers.map(async ({ name: member, state }) => {
    try {
      if (state === 'dead') throw new AdminError('unavailable', state);
      const call = client.callService({ service: 'k3s', verb, member });
      const reply = await Promise.race([call, sleep(serverCheckMs, undefined, { ref: false })]);
      if (!reply) throw new AdminError('timed-out', 'timed out');
      return [{ ...(JSON.parse(reply.answer) as Answer), member }];
    } catch (error) {
      if (!(error instanceof AdminError) || ['no-agent', 'denied'].includes(error.reason)) throw error;
      silent.push(`${member} (${error.detail})`);
      return [];
    }
  });
  const answers = (await Promise.all(asked)).flat();
  if (silent.length > 0) note(shell, `no response from ${silent.sort().join(', ')}`);
  return { answers, isComplete: silent.length === 0 };
}

export function isServer({ services, state }: Member__Output): boolean {
  return (
    state !== 'left' &&
    services.some(each => each.service === 'k3s' && each.role === 'server' && each.state !== 'released')
  );
}
