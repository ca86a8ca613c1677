// What each kind of operation holds, and so which operations wait for each other or exclude each other. Pure.
import { type OperationKind, type OperationOf, type OperationView, stepIndexOf } from './operations.ts';
import type { ClusterState } from './state/cluster-state.ts';

/** Each resource, with the words for it. The last three belong to one member. */
const resources = {
  folders: 'the shared folders',
  copies: 'the copies of the shared folders',
  repository: 'the repository of the backups',
  turn: 'the turn to reboot',
  /** An operation that holds this alone may stop the machine. */
  uptime: 'the machine',
  membership: 'the machine',
  name: 'the name of the machine',
} as const;

interface Claim {
  readonly resource: keyof typeof resources;
  /** The ID of the member; absent for all members. */
  readonly member?: string;
  /** Two claims on one resource conflict unless both are shared. */
  readonly mode: 'shared' | 'exclusive';
  /** What a new operation does about a conflict. It is refused if the other one would make its plan wrong. */
  readonly otherwise: 'wait' | 'refuse';
  /** The step from which it is held; by default, the first one. */
  readonly from?: string;
}

const claim =
  (mode: Claim['mode']) =>
  (
    resource: Claim['resource'],
    otherwise: Claim['otherwise'],
    more: Omit<Claim, 'resource' | 'mode' | 'otherwise'> = {},
  ) => ({
    resource,
    mode,
    otherwise,
    ...more,
  });
const shared = claim('shared');
const exclusive = claim('exclusive');

type Table = {
  readonly [Kind in OperationKind]: (operation: Pick<OperationOf<Kind>, 'node' | 'spec'>) => readonly Claim[];
};

const table: Table = {
  'move-storage': () => [
    exclusive('folders', 'wait'),
    exclusive('copies', 'refuse'),
    shared('membership', 'refuse'),
    shared('uptime', 'wait'),
  ],
  'move-disk': ({ node: member }) => [
    shared('copies', 'refuse'),
    shared('membership', 'refuse', { member }),
    shared('uptime', 'wait', { member }),
  ],
  backup: ({ node: member }) => [
    exclusive('repository', 'wait'),
    shared('folders', 'wait'),
    shared('uptime', 'wait', { member }),
  ],
  'check-backup': ({ node: member }) => [
    exclusive('repository', 'wait'),
    shared('uptime', 'wait', { member }),
  ],
  'restore-files': ({ node: member }) => [shared('folders', 'refuse'), shared('uptime', 'wait', { member })],
  // Its settings may move the storage first.
  restore: () => [exclusive('repository', 'wait'), exclusive('folders', 'wait', { from: 'files' })],
  rename: ({ node: member }) => [
    exclusive('name', 'refuse', { member }),
    shared('membership', 'refuse', { member }),
  ],
  // To remove a lost member is the way out of every operation that waits for it.
  remove: ({ node: member, spec }) =>
    spec.waits
      ? [
          exclusive('membership', 'refuse', { member }),
          exclusive('uptime', 'wait', { member, from: 'voters' }),
        ]
      : [],
  reboot: ({ node: member }) => [
    exclusive('turn', 'wait', { from: 'drain' }),
    exclusive('uptime', 'wait', { member, from: 'reboot' }),
  ],
  // These follow a role assignment, which has a fencing token of its own.
  join: () => [],
  leave: () => [],
  recover: () => [],
};

/** The steps in which an upgrade may restart a member's daemons. */
export const upgradeTurn: readonly string[] = ['evacuate', 'install', 'reboot', 'check', 'confirm'];
/** What the changes need that are not in the table. */
const changes = {
  /** Its plan lists the members by name. */
  upgrade: shared('name', 'refuse'),
  /** To copy a former home. While that runs, a move waits for its process. */
  files: shared('folders', 'refuse'),
  /** To choose another one. */
  repository: exclusive('repository', 'refuse'),
};

/** An operation that is in the way. `id` is 0 for a move of the storage that is about to begin. */
export interface Conflict {
  readonly id: number;
  readonly kind: OperationKind | 'upgrade';
  readonly resource: Claim['resource'];
}

type Cluster = Pick<ClusterState, 'upgrade'> & {
  readonly operations: readonly OperationView[];
  readonly settings: Readonly<Record<string, { readonly settings: unknown }>>;
};
type Wish = Pick<OperationView, 'kind' | 'node' | 'spec'>;

const claimsOf = (wish: Wish) => (table[wish.kind] as (wish: Wish) => readonly Claim[])(wish);

/** A step stays `pending` until its claims are free. */
const isHeld = ({ steps }: OperationView, { from }: Claim) =>
  (steps.find(({ name }) => name === from) ?? steps[0])?.state !== 'pending';

function claimsIn({ operations, upgrade, settings }: Cluster) {
  const running = operations.filter(({ outcome }) => outcome === 'running');
  const all = running.flatMap(each =>
    claimsOf(each).map(claim => ({
      ...claim,
      id: each.id,
      kind: each.kind as Conflict['kind'],
      isHeld: isHeld(each, claim),
    })),
  );
  const add = (id: number, kind: Conflict['kind'], claims: readonly Claim[]) =>
    all.push(...claims.map(each => ({ ...each, id, kind, isHeld: true })));
  // A move is in the settings before it has an operation, also when it turns back.
  if (
    Object.hasOwn(Object(settings.home?.settings), 'move') &&
    !running.some(({ kind }) => kind === 'move-storage')
  )
    add(0, 'move-storage', claimsOf({ kind: 'move-storage', node: '' }));
  if (upgrade && !['done', 'aborted'].includes(upgrade.state)) add(upgrade.id, 'upgrade', [changes.upgrade]);
  for (const [member, { step }] of Object.entries(upgrade?.members ?? {}))
    if (upgradeTurn.includes(step))
      add(upgrade?.id ?? 0, 'upgrade', [exclusive('uptime', 'wait', { member })]);
  return all;
}

function firstConflict(own: readonly Claim[], others: readonly (Claim & Conflict)[]): Conflict | undefined {
  const found = others.find(other =>
    own.some(
      ({ resource, member, mode }) =>
        resource === other.resource &&
        [mode, other.mode].includes('exclusive') &&
        (member === undefined || other.member === undefined || member === other.member),
    ),
  );
  return found && { id: found.id, kind: found.kind, resource: found.resource };
}

/** The operation because of which a new one is refused. */
export function refusalOf(cluster: Cluster, wish: Wish | keyof typeof changes): Conflict | undefined {
  const own = typeof wish === 'string' ? [changes[wish]] : claimsOf(wish);
  return firstConflict(
    own.filter(({ otherwise }) => otherwise === 'refuse'),
    claimsIn(cluster),
  );
}

/** The operation for which the step at `index` must wait. By default, that is the present step. */
export function blockerOf(cluster: Cluster, operation: OperationView, index = stepIndexOf(operation)) {
  const { id, steps } = operation;
  if (steps[index]?.state !== 'pending') return undefined;
  return firstConflict(
    claimsOf(operation).filter(({ from = steps[0]?.name }) => from === steps[index]?.name),
    claimsIn(cluster).filter(each => each.isHeld && each.id !== id),
  );
}

/** Like {@link blockerOf}, but only what keeps the step from beginning. A reboot asks about the uptime itself, unless it is forced. */
export function enforcedBlockerOf(
  cluster: Cluster,
  operation: OperationView,
  index = stepIndexOf(operation),
) {
  const blocker = blockerOf(cluster, operation, index);
  return operation.kind === 'reboot' && blocker?.resource === 'uptime' ? undefined : blocker;
}

/** The operation that needs this member running. Reboots and upgrades keep out of each other's way by their own rules. */
export const userOfUptime = (cluster: Cluster, member: string): Conflict | undefined =>
  firstConflict(
    [exclusive('uptime', 'wait', { member })],
    claimsIn(cluster).filter(({ isHeld, kind }) => isHeld && kind !== 'reboot' && kind !== 'upgrade'),
  );

export const conflictText = ({ id, kind, resource }: Conflict): string =>
  `${id === 0 ? 'the move to another storage' : `operation ${id} (${kind})`} holds ${resources[resource]}`;
