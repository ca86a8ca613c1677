// `clusterctl invite approval` and `clusterctl member approve`: let an operator decide which new machines may join.

import type { ApprovalMode } from '../../api/gen/clusteros/v1/ApprovalMode.ts';
import type { NewMachine__Output } from '../../api/gen/clusteros/v1/NewMachine.ts';
import { formats, isTable, type Noun, printList } from '../output.ts';
import { note } from '../shell.ts';
import { type Session, type Verb, wordFrom } from '../verb.ts';

const machineNoun: Noun<NewMachine__Output> = {
  columns: [
    { title: 'WAITING', widthMin: 6, cell: ({ name }) => name },
    { title: 'ADDRESS', cell: ({ address }) => address },
    { title: 'ID', cell: ({ id }) => id },
  ],
};

export function addApproval(program: Verb): void {
  program
    .verb('approval', 'List the machines that are waiting for approval, or turn approval on or off.', formats)
    .argument('[MODE]', '"on" requires approval for new machines; "off" lets them join automatically')
    .run((session, _flags, mode?: string) =>
      approval(session, mode === undefined ? '' : wordFrom('MODE', mode, ['on', 'off'])),
    );
}

export function addApprove(member: Verb): void {
  member
    .verb('approve', 'Approve a new machine that is waiting to join.', ['table'])
    .argument('<NAME>', 'name or ID of the machine')
    .run(async ({ client, shell }, _flags, name: string) => {
      await client.changeApproval({ member: name });
      note(shell, `${name} can now join.`);
    });
}

/** @param mode `on` or `off` to change the setting, or empty to keep it */
async function approval(session: Session, mode: ApprovalMode): Promise<void> {
  const { client, shell } = session;
  const { required, waiting, joining } = await client.changeApproval({ mode });
  if (waiting.length > 0 || !isTable(session)) await printList(session, machineNoun, waiting);
  if (!isTable(session)) return;
  if (joining.length > 0)
    note(
      shell,
      `These machines were waiting and can now join: ${joining.map(({ name }) => name).join(', ')}.`,
    );
  note(
    shell,
    required
      ? 'New machines require approval unless they have a ticket. To approve one, run "clusterctl member approve NAME".'
      : 'New machines with the cluster key join automatically. To require approval, run "clusterctl invite approval on".',
  );
}
