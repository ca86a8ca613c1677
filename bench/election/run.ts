// Compares leader election in ClusterOS and in etcd, and prints one Markdown table.
import { type Measure, runBench } from '../testbed/bench.ts';
import { logProgress } from '../testbed/progress.ts';
import { Report } from '../testbed/report.ts';
import { missingPrograms } from '../testbed/requirements.ts';
import { type CommandLine, parseCommandLine, usage } from './command-line.ts';
import { etcd } from './etcd.ts';
import { memberCount } from './limits.ts';
import { nodeAgent } from './node-agent.ts';
import { RowContext } from './row-context.ts';

process.exitCode = await runBench<CommandLine>({
  usage,
  parse: parseCommandLine,
  missing: ({ withEtcd }) =>
    missingPrograms({ strace: 'strace', ...(withEtcd ? { etcd: 'etcd-server' } : {}) }),
  run,
});

/** @returns true if every row was measured */
async function run({ rows, runs, withEtcd, out }: CommandLine, measure: Measure): Promise<boolean> {
  const contenders = withEtcd ? [nodeAgent, etcd] : [nodeAgent];
  const report = await Report.begin(contenders, out);
  for (const row of rows) {
    report.table.beginRow();
    for (const contender of contenders) {
      const what = `${row.name} of ${contender.name}`;
      logProgress(`${what}: ${row.about}`);
      const figures = await measure(what, resources =>
        row.measure(new RowContext(contender, runs, resources)),
      );
      report.add(contender.name, memberCount, row.about, figures);
    }
  }
  return report.end();
}
