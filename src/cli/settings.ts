// Previews, confirms and applies a change of the configuration.

import { AdminError } from '../api/admin-client.ts';
import type { ConfigChange__Output } from '../api/gen/clusteros/v1/ConfigChange.ts';
import type { FilePlan__Output } from '../api/gen/clusteros/v1/FilePlan.ts';
import type { ClusterConfig } from '../model/config.ts';
import { exitCode } from './exit.ts';
import { planLines } from './file-plan.ts';
import { followOperation, patiently } from './follow.ts';
import { print } from './output.ts';
import { withProgress } from './progress.ts';
import { confirmReinstatements, type ReinstateFlags, reinstatementText } from './reinstate.ts';
import type { Shell } from './shell.ts';
import { confirm, hint, note, plain } from './shell.ts';
import type { Session } from './verb.ts';

export interface ChangeFlags extends ReinstateFlags {
  /** Only show the changes. */
  readonly dryRun: boolean;
  /** Do not ask for confirmation. */
  readonly yes?: boolean;
  /** The word that confirms a disruption. */
  readonly expected?: string;
  /** The caller shows the result of each member. */
  readonly showsResults?: boolean;
  /** The command goes on to change something else, so it must not say that nothing was changed. */
  readonly continues?: boolean;
  /** Asks the questions that the plan for users' files raises. */
  readonly onPlan?: (plan: FilePlan__Output) => Promise<void>;
}

/** A request that has lost against this many others gives up. */
const attemptsMax = 20;

/** Returns the configuration, which the agent has already validated, and its version. */
export async function configOf({ client }: Session): Promise<{ config: ClusterConfig; version: number }> {
  const { json, version } = await client.getConfig();
  return { config: JSON.parse(json), version };
}

const pendingText = ({ pending }: Pick<ConfigChange__Output, 'pending'>) =>
  pending.map(({ detail }) => detail).join('; ');

/**
 * Shows what a request would change, asks if that disrupts anything, and sends it. Returns exit code 6 if the members do not use the new
 * settings yet.
 * @param send gets the version of the configuration that the preview was made from, once there is one
 */
export async function applyChange(
  session: Session,
  { dryRun, yes = false, expected = 'apply', showsResults, continues, onPlan, reinstate = [] }: ChangeFlags,
  send: (
    options: { dryRun: boolean; force: boolean; reinstate: readonly string[] },
    previewed?: number,
  ) => Promise<ConfigChange__Output>,
): Promise<number> {
  const { client, shell } = session;
  const plan = await withProgress(
    session,
    send({ dryRun: true, force: false, reinstate }),
    async () => 'checking the changes',
  );
  if (continues && !dryRun && plan.changes.length === 0) return exitCode.done;
  if (dryRun || plan.changes.length === 0) {
    if (plan.changes.length > 0) note(shell, 'Planned changes:');
    await printChange(session, plan, true);
    note(
      shell,
      `${plan.changes.length === 0 ? 'The cluster already has these settings. ' : ''}Nothing was changed.`,
    );
    return exitCode.done;
  }
  const force = plan.disruptions.length > 0;
  if ((force || plan.reinstatements.length > 0) && !yes)
    for (const line of ['Planned changes:', ...plan.changes]) note(shell, line);
  for (const line of planLines(plan.plan)) note(shell, line);
  const confirmed = await confirmReinstatements(shell, plan.reinstatements, { reinstate, yes });
  if (!yes && plan.plan) await onPlan?.(plan.plan);
  if (force)
    await confirm(shell, plan.disruptions.map(each => `This will ${plain(each)}.`).join('\n'), expected, yes);
  const saved = await withProgress(
    session,
    send({ dryRun: false, force, reinstate: confirmed }, plan.version),
    async () => pendingText(await client.getConfig()) || 'saving the changes',
  );
  await printChange(session, saved, false);
  const change = saved.operations.length === 0 ? saved : await followChange(session, saved);
  const { pending, idle } = change;
  if (idle.length > 0)
    for (const line of ['The settings have been saved, but not all can take effect.', ...idle])
      note(shell, line);
  else if (pending.length === 0 && !showsResults) note(shell, 'The changes are in effect.');
  return reportUse(shell, change) || (idle.length > 0 ? exitCode.unhealthy : exitCode.done);
}

/** Follows the operations that a change has opened. Resolves with the change as it is after them. @throws CliError */
async function followChange(session: Session, change: ConfigChange__Output): Promise<ConfigChange__Output> {
  for (const id of change.operations) {
    note(
      session.shell,
      `Operation ${id} continues if you press Ctrl-C. To stop it, run "clusterctl operations cancel ${id}".`,
    );
    await followOperation(session, id);
  }
  let { pending } = change;
  await patiently(session, session.timeoutMs, async () => {
    const all = (await session.client.getConfig()).pending;
    pending = all.filter(({ section }) => change.pending.some(each => each.section === section));
    return pendingText({ pending }) || undefined;
  });
  return { ...change, pending };
}

/** Applies `edit` to the current configuration. If somebody else changes it meanwhile, starts again. */
export async function changeConfig(
  session: Session,
  flags: ChangeFlags,
  edit: (config: ClusterConfig) => Partial<Record<keyof ClusterConfig, unknown>>,
  secrets: { readonly webhook?: string; readonly heartbeatUrl?: string } = {},
): Promise<number> {
  for (let attempt = 1; ; attempt++) {
    const { config, version } = await configOf(session);
    const document = JSON.stringify({ ...config, ...edit(config) });
    try {
      return await applyChange(session, flags, options =>
        session.client.applyConfig({ ...options, document, version, ...secrets }),
      );
    } catch (error) {
      if (!isStale(error) || attempt === attemptsMax) throw error;
    }
  }
}

export const isStale = (error: unknown) =>
  error instanceof AdminError && error.code === 'settings-changed-meanwhile';

export function printChange(session: Session, change: ConfigChange__Output, isPlan: boolean): Promise<void> {
  const lines = [
    ...change.changes,
    ...(isPlan
      ? [
          ...[...change.disruptions, ...change.reinstatements.map(reinstatementText)].map(
            each => `this will ${each}`,
          ),
          ...planLines(change.plan),
          ...change.idle,
        ]
      : []),
  ];
  return print(session, change, lines.map(line => `${plain(line)}\n`).join(''));
}

/** If a section is not in use yet, prints a note and returns exit code 6. Otherwise, returns 0. */
export function reportUse(shell: Shell, { pending }: Pick<ConfigChange__Output, 'pending'>): number {
  const [first] = pending;
  if (!first) return exitCode.done;
  note(shell, 'The settings have been saved, but are not in use yet.');
  note(shell, pendingText({ pending }));
  hint(shell, `run "clusterctl service show ${first.section}" to see the progress`);
  return exitCode.unhealthy;
}
