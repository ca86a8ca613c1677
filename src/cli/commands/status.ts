// `clusterctl status`: shows cluster health, one line per check.
import { activeReports, askHealth, type Check, type Health } from '../../api/health.ts';
import { overviewOf } from '../../api/overview.ts';
import { spanText } from '../../api/text.ts';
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
    .option('--short', 'show only two lines, as shown at login', false)
    .run(async (session, { short }) => {
      const health = await askHealth(session.client);
      await (short ? printShort : printChecks)(session, health);
      return health.healthy ? exitCode.done : exitCode.unhealthy;
    });
}

async function printChecks(session: Session, health: Health): Promise<void> {
  const { shell, header } = session;
  const { status, healthy, members, checks } = health;
  const table = tableText(columnsOf(health), { header })(checks);
  await print(session, { ...status, healthy, checks }, table);
  if (!isTable(session)) return;
  const { name, address, version, uptimeMs } = status;
  for (const { name, fix } of checks) if (fix !== '') note(shell, `fix for ${name}: ${fix}`);
  const runs = (service: string) =>
    members.filter(member => activeReports(member).some(each => each.service === service)).length;
  if (runs('slurm') > 1 && runs('home') === 0)
    note(
      shell,
      'Each member has its own home folders. To learn how to share them, run "clusterctl home --help".',
    );
  note(shell, `Reported by ${name} (${address}), version ${version}, up ${spanText(uptimeMs)}.`);
}

/** Prints a one-sentence health summary and the current workload. */
async function printShort({ client, shell }: Session, health: Health): Promise<void> {
  const overview = overviewOf(health, await client.workload(), [], 0);
  const { cluster, verdict, summary, fix, members, jobsRunning, jobsWaiting } = overview;
  const up = members.filter(({ isUp }) => isUp).length;
  const lines = [
    `Cluster ${cluster}: ${verdict}. ${summary}`,
    fix || `Nodes: ${up} of ${members.length} up. Jobs: ${jobsRunning} running, ${jobsWaiting} waiting.`,
  ];
  shell.stdout.write(`${lines.map(plain).join('\n')}\n`);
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
