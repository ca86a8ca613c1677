// `clusterctl doctor`: checks the agent's machine, and stops at the first problem.
import type { Finding__Output } from '../../api/gen/clusteros/v1/Finding.ts';
import { exitCode } from '../exit.ts';
import { doctorTimeoutMsDefault } from '../limits.ts';
import { formats, type Noun, printList } from '../output.ts';
import { note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import { addTest } from './doctor-test.ts';
import { addBundle } from './logs.ts';

const findingNoun: Noun<Finding__Output> = {
  columns: [
    { title: 'CHECK', widthMin: 10, cell: ({ stage }) => stage },
    { title: 'STATE', widthMin: 7, cell: ({ state }) => state },
    { title: 'MESSAGE', cell: ({ text }) => text },
  ],
};

export function addDoctor(program: Verb): void {
  const verb = program
    .verb(
      'doctor',
      'Diagnose this machine and print the fix. If no agent is running, use "node-agent doctor".',
      formats,
      doctorTimeoutMsDefault,
    )
    .run(doctor);
  addTest(verb);
  addBundle(verb);
}

async function doctor(session: Session): Promise<number> {
  const rows: Finding__Output[] = [];
  try {
    for await (const finding of session.client.diagnose()) rows.push(finding);
  } finally {
    // Print partial results too, because they may explain why the agent stopped responding.
    if (rows.length > 0) await printList(session, findingNoun, rows);
    for (const { stage, fix } of rows)
      if (fix !== '') note(session.shell, `hint for the "${stage}" check: ${fix}`);
  }
  return rows.at(-1)?.state === 'broken' ? exitCode.unhealthy : exitCode.done;
}
