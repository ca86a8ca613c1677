// Shows the progress of work that continues without this command.

import { AdminError } from '../api/admin-client.ts';
import { operationText } from '../api/operations.ts';
import { spanText } from '../model/text.ts';
import { CliError, exitCode } from './exit.ts';
import { untilDone } from './progress.ts';
import { note } from './shell.ts';
import type { Session } from './verb.ts';

/** The work may take hours, so the agent or a member may be unreachable for this long meanwhile. */
const silenceMsMax = 120_000;

/** Like {@link untilDone}, but continues while an agent restarts. */
export function patiently(session: Session, timeoutMs: number, poll: () => Promise<string | undefined>) {
  let heardMs = performance.now();
  return untilDone(session, timeoutMs, async () => {
    try {
      const state = await poll();
      heardMs = performance.now();
      return state;
    } catch (error) {
      const isPassing = error instanceof AdminError && error.reason !== 'denied';
      if (!isPassing || performance.now() - heardMs > silenceMsMax) throw error;
      return `waiting: ${error.detail}`;
    }
  });
}

/**
 * Waits until an operation of the leader has ended.
 * @param live returns more recent progress than the operation has; empty if there is none
 * @throws CliError if the operation fails, or is still running after `timeoutMs`
 */
export async function followOperation(
  session: Session,
  id: number,
  {
    timeoutMs = session.followMs,
    live,
  }: { readonly timeoutMs?: number; readonly live?: (step: string) => Promise<string> } = {},
): Promise<void> {
  const state = await patiently(session, timeoutMs, async () => {
    const operation = (await session.client.listOperations()).operations.find(each => each.id === id);
    if (!operation)
      throw new CliError(exitCode.notFound, `operation ${id} is no longer listed`, 'run "clusterctl events"');
    if (operation.outcome === 'failed') throw new CliError(exitCode.failed, operationText(operation));
    if (operation.outcome === 'done') {
      for (const { detail } of operation.steps)
        if (detail !== '') note(session.shell, `Operation ${id} ${detail}.`);
      return undefined;
    }
    const step = operation.steps.find(each => each.state !== 'done')?.name ?? '';
    return (await live?.(step)) || operationText(operation);
  });
  if (state !== undefined)
    throw new CliError(
      exitCode.timedOut,
      `timed out after ${spanText(timeoutMs)}: ${state}`,
      'it continues without this command: run "clusterctl operations -w"',
    );
}
