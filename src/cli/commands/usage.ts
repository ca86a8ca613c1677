// `clusterctl user usage`: shows what each person has used.
import type { PersonUse__Output } from '../../api/gen/clusteros/v1/PersonUse.ts';
import { sizeText } from '../../model/text.ts';
import { exitCode } from '../exit.ts';
import { homeTimeoutMsDefault } from '../limits.ts';
import { formats, type Noun, printList } from '../output.ts';
import { withProgress } from '../progress.ts';
import { note } from '../shell.ts';
import { durationFrom, type Verb } from '../verb.ts';

const noun: Noun<PersonUse__Output> = {
  columns: [
    { title: 'USER', widthMin: 8, cell: ({ user }) => user },
    { title: 'CORE HOURS', cell: ({ coreHours }) => coreHours.toFixed(2) },
    { title: 'GPU HOURS', cell: ({ gpuHours }) => gpuHours.toFixed(2) },
    { title: 'HOME', cell: ({ homeBytes }) => (homeBytes < 0 ? '' : sizeText(homeBytes)) },
  ],
  json: person => ({ ...person, homeBytes: person.homeBytes < 0 ? null : person.homeBytes }),
};

export function addUsage(program: Verb): void {
  program
    .verb(
      'usage',
      'Show the core hours, GPU hours and home space of each person.',
      formats,
      homeTimeoutMsDefault,
    )
    .option('--since <DURATION>', 'length of the period', '30d')
    .run(async (session, { since }) => {
      const asked = session.client.getUsage({ sinceMs: durationFrom('--since', since) });
      const { people, problems } = await withProgress(session, asked, async () => 'adding up jobs and files');
      await printList(session, noun, people);
      for (const problem of problems) note(session.shell, `Some figures are missing: ${problem}`);
      return problems.length === 0 ? exitCode.done : exitCode.unhealthy;
    });
}
