// The part of the cluster state that records an upgrade. src/operations/upgrade decides what happens next.
import { z } from 'zod';
import { count, table, text, texts } from './shapes.ts';

const state = z.enum(['running', 'paused', 'failed', 'aborted', 'done']);
const step = z.enum([
  'download',
  'queued',
  'busy',
  'drain',
  'evacuate',
  'install',
  'reboot',
  'check',
  'confirm',
  'rollback',
  'failed',
  'done',
]);
const plan = z.object({
  changes: z.array(z.object({ name: text, from: text, to: text, platform: text, members: texts })).readonly(),
  saved: texts,
  untilMs: count,
});
const progress = z.object({ step, reboots: z.boolean(), detail: text, atMs: count });

/** The latest upgrade in the cluster state. */
export const upgradeShape = plan.extend({
  id: count,
  atMs: count,
  state,
  members: table(progress.extend({ token: count })),
}) satisfies z.ZodType<Upgrade>;

export const upgradeCommands = {
  /** An operator or the schedule starts an upgrade of `nodes`. */
  'start-upgrade': plan.extend({ nodes: texts, atMs: count }),
  /** Pauses, resumes or ends the upgrade `id`. */
  'steer-upgrade': z.object({ id: count, state }),
  /** The leader moves a member to its next step. */
  'advance-upgrade': progress.extend({ id: count, node: text }),
};
type Given<Kind extends keyof typeof upgradeCommands> = z.infer<(typeof upgradeCommands)[Kind]>;
type State = { readonly upgrade?: Upgrade; readonly nodes: object };
type Change = { readonly upgrade: Upgrade } | string;

/** The steps during which a member can be rolled back. */
const steps: readonly z.infer<typeof step>[] = ['install', 'reboot', 'check', 'confirm', 'rollback'];
export const mayMemberRollBack = ({ upgrade }: Pick<State, 'upgrade'>, id: string): boolean =>
  steps.some(each => each === upgrade?.members[id]?.step);
const isMemberUpgrading = (cluster: State) =>
  Object.keys(cluster.nodes).some(id => mayMemberRollBack(cluster, id));
const hasEnded = (upgrade: Upgrade | undefined) =>
  !upgrade || upgrade.state === 'done' || upgrade.state === 'aborted';

/** Whether a member may still go back to its previous agent. */
export const mayRollBack = (cluster: State): boolean =>
  !hasEnded(cluster.upgrade) || isMemberUpgrading(cluster);

export function startUpgrade(
  cluster: State,
  { changes, saved, untilMs, nodes, atMs }: Given<'start-upgrade'>,
  id: number,
): Change {
  const isOver = hasEnded(cluster.upgrade) || cluster.upgrade?.state === 'failed';
  if (!isOver || isMemberUpgrading(cluster)) return 'upgrade-running';
  const members = Object.fromEntries(
    nodes.map(node => [node, { step: 'download', reboots: false, detail: '', atMs, token: id } as const]),
  );
  return { upgrade: { id, atMs, state: 'running', changes, saved, untilMs, members } };
}

export function steerUpgrade(
  { upgrade }: State,
  { id, state }: Given<'steer-upgrade'>,
  token: number,
): Change {
  if (upgrade?.id !== id || hasEnded(upgrade)) return 'no-upgrade';
  // A resumed upgrade tries the failed member again.
  const members = Object.entries(upgrade.members).map(([node, each]) =>
    state === 'running' && each.step === 'failed'
      ? [node, { ...each, step: 'download', detail: '', token }]
      : [node, each],
  );
  return { upgrade: { ...upgrade, state, members: Object.fromEntries(members) } };
}

export function advanceUpgrade(
  { upgrade }: State,
  { id, node, step, reboots, detail, atMs }: Given<'advance-upgrade'>,
  index: number,
): Change {
  const before =
    upgrade?.id === id && Object.hasOwn(upgrade.members, node) ? upgrade.members[node] : undefined;
  if (!upgrade || !before) return 'no-upgrade';
  // An operator may have paused the upgrade since the leader decided.
  if (step === 'install' && upgrade.state !== 'running') return 'no-upgrade';
  const token = step === 'install' ? index : before.token;
  const fails = (step === 'rollback' || step === 'failed') && !hasEnded(upgrade);
  const members = { ...upgrade.members, [node]: { step, reboots, detail, atMs, token } };
  return { upgrade: { ...upgrade, state: fails ? 'failed' : upgrade.state, members } };
}

/** One member's part in an upgrade. src/operations/upgrade/README.md describes the steps. */
export interface UpgradeProgress {
  readonly step: z.infer<typeof step>;
  /** Whether the member's upgrade includes a drain and a reboot. */
  readonly reboots: boolean;
  /** Why the member has failed, or was skipped. */
  readonly detail: string;
  /** The leader's wall-clock time when the step began. */
  readonly atMs: number;
  /** Log index of the entry that began the latest download or installation. The member's reports name it. */
  readonly token: number;
}

export interface Upgrade {
  /** Log index of the entry that started the upgrade. */
  readonly id: number;
  readonly atMs: number;
  readonly state: z.infer<typeof state>;
  /** The frozen versions. `from` is empty for a new package. `members` are the names of the members that found this change. */
  readonly changes: readonly {
    readonly name: string;
    readonly from: string;
    readonly to: string;
    /** Such as `debian 13 amd64`. */
    readonly platform: string;
    readonly members: readonly string[];
  }[];
  /** Where the services have saved their state, for people. */
  readonly saved: readonly string[];
  /** Wall-clock time at which the window of a scheduled upgrade closes; otherwise 0. */
  readonly untilMs: number;
  /** Keyed by node ID. */
  readonly members: Readonly<Record<string, UpgradeProgress>>;
}
