// `clusterctl top`: shows the nodes, jobs and pods, and refreshes the display until the user presses Ctrl-C.
import { setTimeout as sleep } from 'node:timers/promises';
import { askHealth } from '../../api/health.ts';
import { type Overview, type OverviewMember, overviewOf } from '../../api/overview.ts';
import { spanText } from '../../model/text.ts';
import { topIntervalMs } from '../limits.ts';
import { type Column, detailFormats, print, tableText } from '../output.ts';
import { plain } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

const shortened = 'the queue is too long, so some jobs are not shown';
const gib = (mib: number) => (mib / 1024).toFixed(1);
/** Shows `-` if the member did not report its usage. */
const used = (member: OverviewMember, text: string) => (member.memoryAvailableMib > 0 ? text : '-');

const nodeColumns: readonly Column<OverviewMember>[] = [
  { title: 'NODE', widthMin: 12, cell: ({ name }) => name },
  { title: 'STATE', widthMin: 8, cell: ({ state }) => state },
  { title: 'LOAD', widthMin: 5, cell: member => used(member, member.load.toFixed(2)) },
  {
    title: 'CORES ALLOCATED',
    widthMin: 7,
    cell: member => used(member, `${member.coresAllocated}/${member.cores}`),
  },
  {
    title: 'MEMORY USED (GIB)',
    widthMin: 11,
    cell: member => {
      const { memoryMib, memoryAvailableMib } = member;
      return used(member, `${gib(memoryMib - memoryAvailableMib)}/${gib(memoryMib)}`);
    },
  },
  {
    title: 'GPUS',
    widthMin: 4,
    cell: ({ gpus, gpusAllocated }) => (gpus > 0 ? `${gpusAllocated}/${gpus}` : ''),
  },
  { title: 'PODS', widthMin: 4, cell: ({ pods }) => String(pods.length || '') },
  { title: 'JOB IDS', cell: ({ jobs }) => jobs.join(' ') },
];

const jobColumns = (nowMs: number): readonly Column<Overview['jobs'][number]>[] => [
  { title: 'JOB', widthMin: 8, cell: ({ id }) => id },
  { title: 'NAME', widthMin: 12, cell: ({ name }) => name },
  { title: 'USER', widthMin: 8, cell: ({ user }) => user },
  { title: 'STATE', widthMin: 9, cell: ({ state }) => state.toLowerCase() },
  {
    title: 'TIME',
    widthMin: 7,
    cell: ({ startedAtMs, submittedAtMs }) => spanText(nowMs - (startedAtMs || submittedAtMs)),
  },
  { title: 'CORES', widthMin: 5, cell: ({ cores }) => String(cores) },
  { title: 'NODES OR REASON', cell: ({ nodes, reason }) => nodes || reason },
];

const podColumns: readonly Column<Overview['pods'][number]>[] = [
  { title: 'POD', widthMin: 12, cell: ({ namespace, name }) => `${namespace}/${name}` },
  { title: 'OWNER', widthMin: 8, cell: ({ owner }) => owner },
  { title: 'STATE', widthMin: 9, cell: ({ state }) => state },
  { title: 'RESTARTS', cell: ({ restarts }) => String(restarts) },
  { title: 'NODE OR REASON', cell: ({ node, why }) => [node, why].filter(Boolean).join(': ') },
];

const serviceColumns: readonly Column<Overview['podServices'][number]>[] = [
  { title: 'SERVICE', widthMin: 12, cell: ({ namespace, name }) => `${namespace}/${name}` },
  { title: 'OWNER', widthMin: 8, cell: ({ owner }) => owner },
  { title: 'OPEN TO', cell: ({ isOnTailnet }) => (isOnTailnet ? 'tailnet' : 'members') },
  { title: 'ADDRESSES', cell: ({ addresses }) => addresses.join(' ') },
];

export function addTop(program: Verb): void {
  program
    .verb(
      'top',
      'Show the job queue, the pods and the load on each member. Refreshes until you press Ctrl-C.',
      detailFormats,
    )
    .run(top);
}

/** On a terminal, refreshes the display until the user presses Ctrl-C. Otherwise, prints the state once. */
async function top(session: Session): Promise<void> {
  const { client, shell, format } = session;
  const { isTTY = false, rows = Number.POSITIVE_INFINITY } = shell.stdout;
  for (;;) {
    const [health, workload] = await Promise.all([askHealth(client), client.getWorkload()]);
    const overview = overviewOf(
      health,
      { ...workload, problems: [...workload.problems, ...(workload.isShortened ? [shortened] : [])] },
      shell.nowMs(),
    );
    const text = textOf(overview);
    if (format !== 'table' || !isTTY) return await print(session, overview, text);
    // Move the cursor to the top left corner, and clear the screen (ECMA-48, CUP and ED).
    shell.stdout.write(`\x1b[H\x1b[J${fitted(text, rows)}`);
    await sleep(topIntervalMs);
  }
}

/** Truncates the text to the terminal height. */
function fitted(text: string, rows: number): string {
  const lines = text.trimEnd().split('\n');
  if (lines.length < rows) return text;
  const shown = Math.max(0, rows - 2);
  return `${lines.slice(0, shown).join('\n')}\n... and ${lines.length - shown} more lines. To see all jobs, run "squeue".`;
}

function textOf(overview: Overview): string {
  const { cluster, verdict, summary, fix, members, jobs, jobsRunning, jobsWaiting, problems, atMs } =
    overview;
  return [
    `${cluster}: ${verdict}. ${plain(summary)}\n${plain(fix)}\n`,
    tableText(nodeColumns)(members),
    `\nJobs: ${jobsRunning} running, ${jobsWaiting} waiting.\n`,
    jobs.length === 0 ? '' : tableText(jobColumns(atMs))(jobs),
    overview.pods.length === 0 ? '' : `\n${tableText(podColumns)(overview.pods)}`,
    overview.podServices.length === 0 ? '' : `\n${tableText(serviceColumns)(overview.podServices)}`,
    ...problems.map(each => `${plain(each)}\n`),
  ].join('');
}
