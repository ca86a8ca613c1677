// `clusterctl doctor test`: tries the cluster with real jobs, and prints a report that a lab can publish.
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import { askHealth } from '../../api/health.ts';
import { CliError, exitCode } from '../exit.ts';
import { detailFormats, print, tableText } from '../output.ts';
import { withProgress } from '../progress.ts';
import { note } from '../shell.ts';
import type { Result } from '../trials/trials.ts';
import type { Session, Verb } from '../verb.ts';

/** With the questions to the agent, the command ends within two minutes. */
const timeoutMs = 110_000;

export function addTest(doctor: Verb): void {
  doctor
    .verb(
      'test',
      'Try jobs, limits, GPUs, MPI, the shared folders and a pod, and print a report. Run this on a machine of the cluster.',
      detailFormats,
      timeoutMs,
    )
    .run(test);
}

/** Leaves out the address and the tags. */
const machineOf = ({ name, version, tags, facts }: Member__Output) => ({
  name,
  kind: tags.kind ?? 'server',
  system: `${facts?.os} ${facts?.arch}`,
  kernel: facts?.kernel ?? '',
  size: `${facts?.cores} cores, ${Math.round((facts?.memoryMib ?? 0) / 1024)} GiB`,
  link: facts?.link ?? '',
  gpus: facts?.gpus.map(({ count, model }) => `${count} ${model}`).join(', ') ?? '',
  versions: Object.entries({ clusteros: version, ...facts?.versions })
    .map(pair => pair.join(' '))
    .join(', '),
});

const tableOf = <Row extends object>(rows: readonly Row[]) =>
  tableText<Row>(
    Object.keys(rows[0] ?? {}).map(key => ({
      title: key.toUpperCase(),
      cell: row => String(Reflect.get(row, key)),
    })),
  )(rows);

/** A card that SLURM does not offer gets no job, and must not be missing from the report. */
async function withheldGpus({ client }: Session): Promise<readonly Result[]> {
  const { nodes } = await client.getWorkload();
  return nodes.flatMap(({ member: on, gpus }) =>
    gpus
      .filter(({ health }) => health !== 'ok')
      .map(({ model, health, detail }) => ({
        test: model,
        on,
        result: health === 'failing' ? 'FAILED' : 'untested',
        detail: health === 'failing' ? detail : 'not offered to jobs: see "clusterctl gpu list"',
      })),
  );
}

function summaryOf(results: readonly Result[]): string {
  const count = (wanted: Result['result']) => results.filter(({ result }) => result === wanted).length;
  const untested =
    count('untested') === 0 ? '' : `, ${count('untested')} untested: nothing shows that these work`;
  return `Tests: ${count('passed')} passed, ${count('FAILED')} failed${untested}`;
}

async function test(session: Session): Promise<number> {
  const { Trials } = await import('../trials/trials.ts');
  const trials = new Trials(session);
  const [health, withheld] = await Promise.all([askHealth(session.client), withheldGpus(session)]);
  const members = health.members.filter(({ admitted }) => admitted);
  const run = trials.run(members).catch((error: unknown) => {
    // A lab whose SLURM does not answer needs the report most.
    if (!(error instanceof CliError)) throw error;
    trials.results.push({ test: 'job', on: '', result: 'FAILED', detail: error.message });
  });
  await withProgress(session, run, async () => `testing: ${trials.results.length} done`);
  const results = [...trials.results, ...withheld].toSorted(
    (a, b) => a.test.localeCompare(b.test) || a.on.localeCompare(b.on),
  );
  // The texts of problems can name people and servers, so the report has only their codes.
  const problems = health.problems.map(({ member, service, code }) =>
    [member, service, code].filter(Boolean).join(' '),
  );
  const machines = members.map(machineOf);
  const status = `Status: ${[health.verdict, ...problems].join('; ')}`;
  const text = `${tableOf(machines)}\n${tableOf(results)}\n${summaryOf(results)}\n${status}\n`;
  await print(session, { machines, results, verdict: health.verdict, problems }, text);
  note(
    session.shell,
    'ClusterOS has never been tested with real GPUs, on Ubuntu, or with the servers of Tailscale. This report has no secrets, so you can attach it to a bug report.',
  );
  return hasPassed(results) ? exitCode.done : exitCode.unhealthy;
}

export function hasPassed(results: readonly Result[]): boolean {
  const hasRun = results.some(({ test, result }) => test === 'job' && result === 'passed');
  return hasRun && results.every(({ result }) => result === 'passed' || result === 'off');
}
