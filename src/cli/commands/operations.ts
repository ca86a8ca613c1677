// `clusterctl operations`: lists running and finished operations.
import type { Operation__Output } from '../../api/gen/clusteros/v1/Operation.ts';
import { operationText, standingFailures, stepText, whyText } from '../../api/operations.ts';
import { ageText, countText, spanText, tallyText } from '../../api/text.ts';
import { formats, isTable, type Noun, printChanges, printList } from '../output.ts';
import { hint, note } from '../shell.ts';
import { type Session, untilStopped, type Verb } from '../verb.ts';

const isoTime = (ms: number) => (ms === 0 ? null : new Date(ms).toISOString());

/** @param nowMs returns the current time on this machine, whereas operation timestamps come from the leader's clock */
const operationNoun = (nowMs: () => number): Noun<Operation__Output> => ({
  columns: [
    { title: 'ID', widthMin: 4, cell: ({ id }) => String(id) },
    { title: 'KIND', widthMin: 7, cell: ({ kind }) => kind },
    { title: 'SERVICE', cell: ({ service }) => service },
    { title: 'ROLE', widthMin: 10, cell: ({ role }) => role },
    { title: 'MEMBER', cell: ({ member }) => member },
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
  program
    .verb('operations', 'Show running and finished operations, such as a node joining SLURM.', formats)
    .option('-w, --watch', `print operations as they change, ${untilStopped}`, false)
    .run(operations);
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
    hint(shell, `${operationText(failure)}. For details, run "clusterctl events --member ${failure.member}"`);
}
