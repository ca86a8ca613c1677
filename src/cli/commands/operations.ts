// `clusterctl operations`: lists running and finished operations.

import type { Operation__Output } from '../../api/gen/clusteros/v1/Operation.ts';
import { operationText, standingFailures, stepText, whyText } from '../../api/operations.ts';
import { ageText, countText, spanText, tallyText } from '../../model/text.ts';
import { CliError, exitCode } from '../exit.ts';
import { followOperation, patiently } from '../follow.ts';
import { formats, isTable, type Noun, printChanges, printList } from '../output.ts';
import { hint, note } from '../shell.ts';
import { countFrom, type Session, untilStopped, type Verb } from '../verb.ts';

const isoTime = (ms: number) => (ms === 0 ? null : new Date(ms).toISOString());

/** @param nowMs returns the current time on this machine, whereas operation timestamps come from the leader's clock */
const operationNoun = (nowMs: () => number): Noun<Operation__Output> => ({
  columns: [
    { title: 'ID', widthMin: 4, cell: ({ id }) => String(id) },
    { title: 'KIND', widthMin: 7, cell: ({ kind }) => kind },
    { title: 'SERVICE', cell: ({ service }) => service },
    { title: 'ROLE', widthMin: 10, cell: ({ role }) => role },
    { title: 'MACHINE', cell: ({ member }) => member },
    { title: 'STATE', widthMin: 7, cell: ({ outcome }) => outcome },
    { title: 'STARTED', widthMin: 7, cell: ({ openedAtMs }) => `${ageText(nowMs() - openedAtMs)} ago` },
    {
      title: 'DURATION',
      widthMin: 6,
      cell: ({ openedAtMs, closedAtMs }) => (closedAtMs === 0 ? '-' : spanText(closedAtMs - openedAtMs)),
    },
    { title: 'TOKEN', wide: true, cell: ({ token }) => String(token) },
    { title: 'STEP', widthMin: 12, cell: stepText },
    { title: 'REASON', cell: ({ reason }) => reason, wideCell: whyText },
  ],
  json: ({ openedAtMs, closedAtMs, ...operation }) => ({
    ...operation,
    openedAt: isoTime(openedAtMs),
    closedAt: isoTime(closedAtMs),
  }),
});

export function addOperations(program: Verb): void {
  const verb = program
    .verb('operations', 'Show running and finished operations, such as a machine joining SLURM.', formats)
    .option('-w, --watch', `print operations as they change, ${untilStopped}`, false)
    .run(operations);
  verb
    .verb('cancel', 'Stop an operation, and undo its changes.', ['table'])
    .argument('<ID>', 'from "clusterctl operations"')
    .option('--dry-run', 'only show whether it can be cancelled', false)
    .run(cancel);
}

async function cancel(
  session: Session,
  { dryRun }: { readonly dryRun: boolean },
  given: string,
): Promise<void> {
  const { client, shell } = session;
  const id = countFrom('ID', given);
  await client.cancelOperation({ id, dryRun });
  if (dryRun) return note(shell, `Operation ${id} can be cancelled. Nothing was changed.`);
  let all: readonly Operation__Output[] = [];
  const own = () => all.find(each => each.id === id);
  const late = await patiently(session, session.followMs, async () => {
    all = (await client.listOperations()).operations;
    return own()?.outcome === 'running' ? `waiting for operation ${id} to stop` : undefined;
  });
  if (late) throw new CliError(exitCode.timedOut, `timed out ${late}`, 'run "clusterctl operations -w"');
  const ended = own();
  if (ended?.reason === 'not-undone') throw new CliError(exitCode.failed, operationText(ended));
  if (ended?.outcome === 'done')
    throw new CliError(exitCode.failed, `operation ${id} was too far, and has finished`);
  shell.stdout.write(`Cancelled operation ${id}.\n`);
  if (ended?.kind !== 'move-storage') return;
  // The leader opens the move that takes the files back a moment later.
  await patiently(session, session.timeoutMs, async () => {
    const isMoving = (await client.listMembers()).members.some(({ drainReasons }) => 'home' in drainReasons);
    all = (await client.listOperations()).operations.filter(
      each => each.kind === 'move-storage' && each.id > id,
    );
    return isMoving && all.length === 0 ? 'waiting for the machines to take jobs again' : undefined;
  });
  for (const back of all) {
    note(shell, `Operation ${back.id} moves the files back.`);
    await followOperation(session, back.id);
  }
}

async function operations(session: Session, { watch }: { readonly watch: boolean }): Promise<void> {
  const { client, shell } = session;
  const noun = operationNoun(shell.nowMs);
  if (watch)
    return await printChanges(
      session,
      noun,
      client.watchOperations(),
      ({ operations }) => operations,
      JSON.stringify,
    );
  const { operations } = await client.listOperations();
  await printList(session, noun, operations);
  if (!isTable(session)) return;
  const outcomes = tallyText(operations.map(({ outcome }) => outcome));
  note(shell, `${countText(operations.length, 'operation')}${outcomes && ` (${outcomes})`}.`);
  const [failure] = standingFailures(operations, ({ member }) => member);
  if (failure)
    hint(
      shell,
      `${operationText(failure)}. For details, run "clusterctl events --machine ${failure.member}"`,
    );
}
