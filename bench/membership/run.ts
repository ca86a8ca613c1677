// Compares the failure detection of ClusterOS with that of Serf, and prints one Markdown table.
import { type Measure, runBench } from '../testbed/bench.ts';
import { logProgress } from '../testbed/progress.ts';
import { Report } from '../testbed/report.ts';
import { missingPrograms } from '../testbed/requirements.ts';
import { type CommandLine, parseCommandLine, usage } from './command-line.ts';
import { nodeAgent } from './node-agent.ts';
import { RowContext } from './row-context.ts';
import { serf } from './serf.ts';

process.exitCode = await runBench<CommandLine>({
  usage,
  parse: parseCommandLine,
  missing: ({ withSerf }) =>
    missingPrograms({ nft: 'nftables', openssl: 'openssl', ...(withSerf ? { serf: 'serf' } : {}) }),
  run,
});

/** @returns true if every row was measured */
async function run({ rows, sizes, runs, withSerf, out }: CommandLine, measure: Measure): Promise<boolean> {
  const contenders = withSerf ? [nodeAgent, serf] : [nodeAgent];
  const report = await Report.begin(contenders, out);
  for (const row of rows) {
    report.table.beginRow();
    for (const size of row.sizesOf(sizes))
      for (const contender of contenders) {
        const what = `${row.name} with ${size} of ${contender.name}`;
        logProgress(`${what}: ${row.about}`);
        const figures = await measure(what, resources =>
          row.measure(new RowContext(contender, size, runs, resources)),
        );
        report.add(contender.name, size, row.about, figures);
      }
  }
  return report.end();
}
