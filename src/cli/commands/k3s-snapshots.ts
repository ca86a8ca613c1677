// `clusterctl k3s snapshot`: lists and creates snapshots of the Kubernetes datastore.
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import type { Snapshot__Output } from '../../api/gen/clusteros/v1/Snapshot.ts';
import { ageText, sizeText } from '../../model/text.ts';
import { exitCode, usageError } from '../exit.ts';
import { snapshotTimeoutMsDefault } from '../limits.ts';
import { formats, type Noun, printList } from '../output.ts';
import type { Shell } from '../shell.ts';
import { note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

const snapshotNoun = (nowMs: number): Noun<Snapshot__Output> => ({
  columns: [
    { title: 'SNAPSHOT', widthMin: 12, cell: ({ name }) => name },
    { title: 'MACHINE', widthMin: 6, cell: ({ member }) => member },
    { title: 'AGE', widthMin: 4, cell: ({ atMs }) => ageText(nowMs - atMs) },
    { title: 'SIZE', cell: ({ bytes }) => sizeText(bytes) },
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
  const saved = await session.client.saveSnapshot({ name, member: server });
  await printList(session, snapshotNoun(session.shell.nowMs()), [saved]);
}

/** Returns the snapshots from all servers that respond, with the newest snapshot first. */
export async function snapshotsOn({ client, shell }: Session) {
  const reply = await client.listSnapshots();
  noteSilent(shell, reply);
  return { snapshots: reply.snapshots, isComplete: reply.silent.length === 0 };
}

export function noteSilent(
  shell: Shell,
  { servers, silent }: { readonly servers: number; readonly silent: readonly string[] },
): void {
  if (servers === 0) note(shell, 'This cluster has no Kubernetes servers.');
  if (silent.length > 0) note(shell, `no response from ${silent.join(', ')}`);
}

export function isServer({ services, state }: Member__Output): boolean {
  return (
    state !== 'left' &&
    services.some(each => each.service === 'k3s' && each.role === 'server' && each.state !== 'released')
  );
}
