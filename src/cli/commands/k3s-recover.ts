// `clusterctl k3s recover`: recovers Kubernetes from one server's datastore or from a snapshot. `clusterctl k3s forget`: starts an empty
// Kubernetes cluster after all servers are lost.
import type { Datastore__Output } from '../../api/gen/clusteros/v1/Datastore.ts';
import type { Snapshot__Output } from '../../api/gen/clusteros/v1/Snapshot.ts';
import { ageText } from '../../model/text.ts';
import { CliError, exitCode, usageError } from '../exit.ts';
import { followOperation } from '../follow.ts';
import { recoverTimeoutMsDefault } from '../limits.ts';
import { confirm, hint, note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import { isServer, noteSilent, snapshotsOn } from './k3s-snapshots.ts';
import { memberNamed } from './members.ts';

interface Flags {
  readonly dryRun: boolean;
  readonly yes: boolean;
}

interface RecoverFlags extends Flags {
  /**
   * Name or ID of the server. Defaults to the server that has the snapshot or, if no snapshot is given, the server with the newest
   * datastore.
   */
  readonly server: string;
  /** Snapshot name or name prefix. If undefined, the server's own datastore is used. */
  readonly snapshot?: string;
}

export function addRecovery(k3s: Verb): void {
  k3s
    .verb(
      'recover',
      'Recover Kubernetes after losing most servers. One server restarts from its own datastore or a snapshot, and the others rejoin it.',
      ['table'],
      recoverTimeoutMsDefault,
    )
    .option(
      '--snapshot <SNAPSHOT>',
      'restore this snapshot. You can omit the node name and timestamp that k3s appends',
    )
    .option(
      '--server <NAME>',
      'name or ID of the server to recover from (default: the server with the snapshot, or with the newest datastore)',
      '',
    )
    .option('--dry-run', 'show what would happen, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run(recover);
  k3s
    .verb(
      'forget',
      'Start an empty Kubernetes cluster. Use this only if all datastores and snapshots are lost.',
      ['table'],
    )
    .option('--dry-run', 'show what would happen, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run(forget);
}

/** Starts the recovery and waits for it to finish. If the command times out, the recovery continues in the background. */
async function recover(session: Session, { server, snapshot, ...flags }: RecoverFlags): Promise<void> {
  const { client, shell, timeoutMs } = session;
  const { members } = await client.listMembers();
  const wanted = server === '' ? '' : memberNamed(members, server).name;
  const source = snapshot === undefined ? undefined : await snapshotNamed(session, snapshot, wanted);
  const member = source?.member ?? (await withDatastore(session, wanted));
  const others = members.filter(each => each.name !== member && each.state !== 'dead' && isServer(each));
  const what = [
    source === undefined
      ? `${member} will recover Kubernetes from its own datastore.`
      : `${member} will restore Kubernetes from the snapshot ${source.name}, which is ${ageText(shell.nowMs() - source.atMs)} old. Changes made after the snapshot will be lost.`,
    others.length > 0 &&
      `The other k3s servers (${others.map(({ name }) => name).join(', ')}) will stop first and rejoin afterwards.`,
    'The Kubernetes API will be unavailable during the recovery, but pods will keep running. Each server will keep a copy of its old datastore.',
  ];
  if (!(await isConfirmed(session, what.filter(Boolean).join(' '), member, flags))) return;
  const request = { service: 'k3s', member, snapshot: source?.name ?? '' };
  const { operation } = await client.recoverService(request);
  await followOperation(session, operation, { timeoutMs });
  shell.stdout.write(
    `Kubernetes is running again on ${member}. Any other servers will rejoin automatically.\n`,
  );
  hint(shell, 'run "clusterctl service show k3s" to see the progress');
}

async function forget(session: Session, flags: Flags): Promise<void> {
  const { client, shell } = session;
  for (const { member } of await datastores(session))
    hint(shell, `to keep the data on ${member}, run "clusterctl k3s recover --server ${member}" instead`);
  const what =
    'This will abandon the current Kubernetes cluster and start an empty one. All pods will stop, and all kubeconfigs will become invalid. Each machine will keep its old data in /var/lib/rancher/k3s.before-*. You will not be able to restore snapshots of the old cluster. Servers that are currently unreachable will leave the old cluster when they return.';
  if (!(await isConfirmed(session, what, 'forget', flags))) return;
  await client.forgetService({ service: 'k3s' });
  shell.stdout.write('Abandoned the Kubernetes cluster. The machines are starting an empty one.\n');
  hint(shell, 'run "clusterctl service show k3s" to see the progress');
}

/** Asks the user to confirm a change by typing `expected`. For a dry run, only prints the change and resolves with false. */
async function isConfirmed(
  { shell }: Session,
  what: string,
  expected: string,
  { dryRun, yes }: Flags,
): Promise<boolean> {
  if (!dryRun) await confirm(shell, what, expected, yes);
  else {
    shell.stdout.write(`${what}\n`);
    note(shell, 'Nothing was changed.');
  }
  return !dryRun;
}

/** Prints and returns the datastore status of each server that responds, newest first. */
async function datastores(session: Session): Promise<readonly Datastore__Output[]> {
  const { shell } = session;
  const reply = await session.client.listDatastores();
  noteSilent(shell, reply);
  const stores = reply.datastores;
  for (const { member, term, index, changedAtMs, running } of stores)
    note(
      shell,
      `The datastore on ${member} ends at entry ${index} (term ${term}) and was last updated ${ageText(shell.nowMs() - changedAtMs)} ago.${running ? '' : ` k3s is not running on ${member}.`}`,
    );
  return stores;
}

/**
 * Returns the server to recover from: `wanted` if it is set, or else the server with the newest datastore.
 * @throws CliError if no datastore is found
 */
async function withDatastore(session: Session, wanted: string): Promise<string> {
  const stores = await datastores(session);
  const chosen = wanted === '' ? stores[0] : stores.find(({ member }) => member === wanted);
  if (chosen) return chosen.member;
  throw new CliError(
    exitCode.failed,
    wanted === ''
      ? 'no reachable machine has a Kubernetes datastore'
      : `${wanted} has no Kubernetes datastore, or did not respond`,
    stores.length > 0
      ? 'run the command without --server to use the newest datastore'
      : 'run "clusterctl k3s snapshot list" and restore the newest snapshot. If there are no snapshots, run "clusterctl k3s forget"',
  );
}

/** Finds a snapshot by name or name prefix. @throws CliError unless exactly one snapshot matches */
async function snapshotNamed(session: Session, name: string, server: string): Promise<Snapshot__Output> {
  const { snapshots } = await snapshotsOn(session);
  const here = snapshots.filter(({ member }) => server === '' || member === server);
  const exact = here.filter(each => each.name === name);
  const found = exact.length > 0 ? exact : here.filter(each => each.name.startsWith(`${name}-`));
  const [only] = found;
  if (only && found.length === 1) return only;
  if (only)
    throw usageError(
      `several snapshots match "${name}": ${found.map(each => `${each.name} on ${each.member}`).join(', ')}`,
      'use the full name of the snapshot. If several servers have this snapshot, add --server',
    );
  throw new CliError(
    exitCode.notFound,
    `snapshot ${name} not found on ${server || 'any reachable server'}`,
    'run "clusterctl k3s snapshot list" to see the available snapshots',
  );
}
