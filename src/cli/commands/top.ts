// `clusterctl top`: shows the nodes, jobs and pods, and refreshes the display until the user presses Ctrl-C.
import { setTimeout as sleep } from 'node:timers/promises';
import { askHealth } from '../../api/health.ts';
import { nameText, stateText, timeLeftText } from '../../api/job-text.ts';
import { type Overview, type OverviewMember, overviewOf } from '../../api/overview.ts';
import { someOf, spanText } from '../../model/text.ts';
import { topIntervalMs } from '../limits.ts';
import { type Column, detailFormats, print, tableText } from '../output.ts';
import { plain, type Shell } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import { clipped, widthOf, wrapped } from '../wrap.ts';

const shortened = 'the queue is too long, so some jobs are not shown';
const nameWidthMax = 12;
const gib = (mib: number) => (mib / 1024).toFixed(1);
/** Shows `-` if the member did not report its usage. */
const used = (member: OverviewMember, text: string) => (member.memoryAvailableMib > 0 ? text : '-');

const nodeColumns: readonly Column<OverviewMember>[] = [
  { title: 'MACHINE', widthMin: 12, cell: ({ name }) => name },
  { title: 'STATE', widthMin: 8, cell: ({ state }) => state },
  { title: 'LOAD', widthMin: 5, cell: member => used(member, member.load.toFixed(2)) },
  {
    title: 'CORES',
    widthMin: 7,
    cell: member => used(member, `${member.coresAllocated}/${member.cores}`),
  },
  {
    title: 'MEMORY GIB',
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
  { title: 'JOB IDS', cell: ({ jobs }) => someOf(jobs) },
];

type Job = Overview['jobs'][number];

const jobColumns: readonly Column<Job>[] = [
  { title: 'JOB', cell: ({ id }) => clipped(id, nameWidthMax) },
  { title: 'NAME', cell: ({ name }) => clipped(nameText(name), nameWidthMax) },
  { title: 'USER', cell: ({ user }) => user },
  { title: 'GPUS', cell: ({ gpus }) => String(gpus || '') },
];

const runningColumns = (nowMs: number): readonly Column<Job>[] => [
  ...jobColumns,
  { title: 'CORES', cell: ({ cores }) => String(cores) },
  { title: 'RAN FOR', cell: ({ startedAtMs }) => spanText(nowMs - startedAtMs) },
  {
    title: 'STATE',
    cell: job => (job.state === 'RUNNING' ? timeLeftText(job, nowMs) : stateText(job.state)),
  },
  { title: 'MACHINES', cell: ({ nodes }) => nodes },
];

/** A table of their own leaves room for the reason. */
const waitingColumns: readonly Column<Job>[] = [
  ...jobColumns,
  { title: 'WAITS BECAUSE', cell: ({ note }) => note },
];

const podColumns: readonly Column<Overview['pods'][number]>[] = [
  { title: 'POD', widthMin: 12, cell: ({ namespace, name }) => `${namespace}/${name}` },
  { title: 'OWNER', widthMin: 8, cell: ({ owner }) => owner },
  { title: 'STATE', widthMin: 9, cell: ({ state }) => state },
  { title: 'RESTARTS', cell: ({ restarts }) => String(restarts) },
  { title: 'MACHINE OR REASON', cell: ({ node, why }) => [node, why].filter(Boolean).join(': ') },
];

const serviceColumns: readonly Column<Overview['podServices'][number]>[] = [
  { title: 'SERVICE', widthMin: 12, cell: ({ namespace, name }) => `${namespace}/${name}` },
  { title: 'OWNER', widthMin: 8, cell: ({ owner }) => owner },
  { title: 'OPEN TO', cell: ({ isOnTailnet }) => (isOnTailnet ? 'tailnet' : 'cluster') },
  { title: 'ADDRESSES', cell: ({ addresses }) => addresses.join(' ') },
];

export function addTop(program: Verb): void {
  program
    .verb(
      'top',
      'Show the job queue, the pods and the load on each machine. Refreshes until you press Ctrl-C.',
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
    const text = textOf(overview, shell);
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

function textOf(overview: Overview, shell: Shell): string {
  const { cluster, verdict, summary, fix, members, jobs, jobsRunning, jobsWaiting, problems, atMs } =
    overview;
  const { waiting = [], running = [] } = Object.groupBy(jobs, ({ state }) =>
    state === 'PENDING' ? 'waiting' : 'running',
  );
  const sentence = (text: string) => `${wrapped(plain(text), widthOf(shell)).join('\n')}\n`;
  const text = [
    sentence(`${cluster}: ${verdict}. ${summary}`),
    sentence(fix),
    tableText(nodeColumns)(members),
    `\nJobs: ${jobsRunning} running, ${jobsWaiting} waiting.\n`,
    running.length === 0 ? '' : tableText(runningColumns(atMs))(running),
    waiting.length === 0 ? '' : `\n${tableText(waitingColumns)(waiting)}`,
    overview.pods.length === 0 ? '' : `\n${tableText(podColumns)(overview.pods)}`,
    overview.podServices.length === 0 ? '' : `\n${tableText(serviceColumns)(overview.podServices)}`,
    ...problems.map(sentence),
  ].join('');
  // A line that wraps would push the top out of the screen.
  return shell.stdout.columns ? clipped(text, shell.stdout.columns) : text;
}
