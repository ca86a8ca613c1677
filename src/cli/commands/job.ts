// `clusterctl job show`: says why a job waits or has ended.
import type { JobDetails__Output } from '../../api/gen/clusteros/v1/JobDetails.ts';
import type { Route__Output } from '../../api/gen/clusteros/v1/Route.ts';
import { type ResourceRow, resourcesOf, startText, stateText, tasksText } from '../../api/job-text.ts';
import {
  audienceText,
  missingPortsTexts,
  portTitle,
  tunnelCommand,
  tunnelLink,
  tunnelText,
} from '../../api/route-text.ts';
import { ageText } from '../../model/text.ts';
import { clientIpIn } from '../client-ip.ts';
import { credentialFor } from '../credential.ts';
import { waitTimeoutMsDefault } from '../limits.ts';
import { type Column, detailFormats, print, tableText } from '../output.ts';
import { withProgress } from '../progress.ts';
import { plain, plainLines } from '../shell.ts';
import type { Verb } from '../verb.ts';

const examples = `Examples:
  clusterctl job show 17
  clusterctl job show 18_4   # a task of an array
`;

const columns: readonly Column<ResourceRow>[] = [
  { title: 'RESOURCE', cell: ({ what }) => what },
  { title: 'ASKED FOR', cell: ({ asked }) => asked },
  { title: 'USED', cell: ({ used }) => used },
];

export function addJob(program: Verb): void {
  program
    .command('job')
    .description('Find out what has happened to a SLURM job.')
    .addHelpText('before', examples)
    .verb(
      'show',
      'Show why a job waits or has ended, what it used, its ports, and the end of its output.',
      detailFormats,
      waitTimeoutMsDefault,
    )
    .argument('<ID>', 'ID of a job, of an array, or of one of its tasks')
    .run(async (session, _flags, id: string) => {
      const credential = await credentialFor(session, { outputOf: id });
      const asked = session.client.getJob({ id, credential, clientIp: clientIpIn(session.shell) });
      const job = await withProgress(session, asked, async () => 'waiting for SLURM');
      await print(session, job, textOf(job, session.shell.nowMs()));
    });
}

function textOf(job: JobDetails__Output, nowMs: number): string {
  const { id, name, user, state, nodes, tasks, why, fix, outputs } = job;
  const times = Object.entries({
    submitted: job.submittedAtMs,
    started: job.startedAtMs,
    ended: job.endedAtMs,
  })
    .filter(([, atMs]) => atMs > 0)
    .map(([what, atMs]) => `${what} ${ageText(nowMs - atMs)} ago`);
  const lines = [
    tasks.length > 0 && `Array ${id.replace(/_.*/, '')}: ${tasksText(tasks)}. One of its tasks follows.`,
    `Job ${id} "${name}" of ${user}: ${stateText(state)}${nodes.length > 0 ? ` on ${nodes.join(', ')}` : ''} (${times.join(', ')})`,
    '',
    why,
    startText(job, nowMs) || false,
    fix || false,
    '',
  ];
  const ends = outputs.map(({ path, text, problem }) =>
    problem
      ? `\n${plain(`Cannot show ${path}: ${problem}.`)}\n`
      : `\nThe end of ${plain(path)}:\n${plainLines(text || '(empty)').replace(/^/gm, '  ')}\n`,
  );
  const head = lines.filter(line => typeof line === 'string').map(line => `${plain(line)}\n`);
  return [...head, tableText(columns)(resourcesOf(job)), ...ends, portsText(job)].join('');
}

function routeLines({ link, tunnel }: Route__Output): readonly string[] {
  const direct = link ? [`Open ${link}`] : [];
  if (!tunnel) return direct;
  return [...direct, tunnelText(link), tunnelCommand(tunnel), `Then open ${tunnelLink(tunnel)}`];
}

/** Comes last, because the output above it often has the program's own link, which works only on its machine. */
function portsText({ ports, user }: JobDetails__Output): string {
  if (!ports) return '';
  const blocks = ports.listening.map(each => {
    const steps = each.route ? routeLines(each.route) : [];
    const title = `${portTitle(each)}. ${audienceText(each, user)}`;
    return [plain(title), ...steps.map(line => `  ${plain(line)}`)].join('\n');
  });
  return [...blocks, ...missingPortsTexts(ports).map(plain)].map(block => `\n${block}\n`).join('');
}
