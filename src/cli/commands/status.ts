// `clusterctl status`: shows cluster health, one line per check.
import { type AdminClient, AdminError } from '../../api/admin-client.ts';
import type { Check, Health } from '../../api/health.ts';
import { activeReports, askHealth } from '../../api/health.ts';
import { overviewOf, summaryOf } from '../../api/overview.ts';
import { spanText } from '../../model/text.ts';
import { exitCode } from '../exit.ts';
import { type Column, detailFormats, isTable, print, tableText } from '../output.ts';
import { note, plain } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

export function addStatus(program: Verb): void {
  program
    .verb(
      'status',
      'Show the health of the cluster. Exits with code 6 if something needs attention.',
      detailFormats,
    )
    .option('--short', 'show only the two-line summary that appears at login', false)
    .run(async (session, { short }) => {
      const health = await askHealth(session.client);
      await (short ? printShort : printChecks)(session, health);
      return health.healthy ? exitCode.done : exitCode.unhealthy;
    });
}

async function printChecks(session: Session, health: Health): Promise<void> {
  const { shell, header } = session;
  const { status, healthy, verdict, members, checks, problems, losses } = health;
  const table = tableText(columnsOf(health), { header, width: shell.stdout.columns })(checks);
  await print(session, { ...status, healthy, verdict, checks, problems, losses }, table);
  if (!isTable(session)) return;
  const { name, address, version, uptimeMs } = status;
  for (const { name, fix } of checks) if (fix !== '') note(shell, `The "${name}" check did not pass. ${fix}`);
  const runs = (service: string) =>
    members.filter(member => activeReports(member).some(each => each.service === service)).length;
  if (runs('slurm') > 1 && runs('home') === 0)
    note(
      shell,
      'Each machine has its own home folders. To learn how to share them, run "clusterctl home --help".',
    );
  if (
    runs('backup') === 0 &&
    members.some(({ services }) => services.some(({ role }) => role === 'file-server'))
  )
    note(shell, 'The home folders have no backup. Run "clusterctl backup --help".');
  note(shell, `Reported by ${name} (${address}), version ${version}, up ${spanText(uptimeMs)}.`);
}

/** Prints a one-sentence health summary. Then prints the suggested fix or, if there is none, the current workload. */
async function printShort({ client, shell }: Session, health: Health): Promise<void> {
  const { summary, fix } = summaryOf(health);
  const printLine = (line: string) => shell.stdout.write(`${plain(line)}\n`);
  printLine(`Cluster ${health.status.clusterName}: ${health.verdict}. ${summary}`);
  printLine(fix || (await workloadText(client, health)));
}

async function workloadText(client: AdminClient, health: Health): Promise<string> {
  try {
    const { members, jobsRunning, jobsWaiting } = overviewOf(health, await client.getWorkload(), 0);
    const up = members.filter(({ isUp }) => isUp).length;
    return `Machines: ${up} of ${members.length} up. Jobs: ${jobsRunning} running, ${jobsWaiting} waiting.`;
  } catch (error) {
    // The agent has to query other members and SLURM, so a timeout here does not mean that the agent is hung.
    if (!(error instanceof AdminError) || error.reason !== 'timed-out') throw error;
    return 'Counting the jobs took too long. Run "clusterctl top" to see them.';
  }
}

/** The table header shows the overall result. */
function columnsOf({ status, checks, verdict }: Health): Column<Check>[] {
  const cluster = status.clusterId === '' ? 'no cluster' : `cluster ${status.clusterName}`;
  const passed = checks.filter(({ ok }) => ok).length;
  return [
    { title: cluster, widthMin: 12, cell: ({ name }) => name },
    { title: verdict.toUpperCase(), widthMin: 9, cell: ({ state }) => state },
    { title: `${passed} of ${checks.length} checks passed`, cell: ({ detail }) => detail },
  ];
}
