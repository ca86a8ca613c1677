// `make limits` writes docs/limits.md, which contains the timings of the protocols and measurements of large simulated clusters.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import * as election from '../../src/election/limits.ts';
import * as membership from '../../src/membership/limits.ts';
import * as integrations from '../../src/reconcile/limits.ts';
import { type Costs, costsOf, median } from './large.ts';

const root = join(import.meta.dirname, '../..');
const page = join(root, 'docs/limits.md');
const sizes = [3, 16, 48, 100, 300, 1000];
/** Larger clusters run only with the first seed, because each run takes minutes. */
const largestWithAllSeeds = 300;

const { values } = parseArgs({
  options: { seeds: { type: 'string', default: '3' }, 'only-timings': { type: 'boolean', default: false } },
});
const seeds = Number(values.seeds);
if (!Number.isSafeInteger(seeds) || seeds < 1) {
  console.error('usage: node test/simulation/limits-page.ts [--seeds N] [--only-timings]');
  process.exit(2);
}

const seconds = (milliseconds: number) =>
  Number.isNaN(milliseconds) ? '-' : (milliseconds / 1000).toFixed(2);
const whole = (value: number) => value.toFixed(0);

/** Formats the minimum, median and maximum of one measurement over all runs. */
function range(
  runs: readonly Costs[],
  figure: (costs: Costs) => number,
  format: (value: number) => string,
): string {
  const all = runs.map(figure);
  return `${format(Math.min(...all))} / **${format(median(all))}** / ${format(Math.max(...all))}`;
}

function simulated(): string {
  const startedAt = performance.now();
  const columns = sizes.map(nodes =>
    Array.from({ length: nodes > largestWithAllSeeds ? 1 : seeds }, (_, i) =>
      costsOf(nodes, 100 + i, what => {
        const elapsed = ((performance.now() - startedAt) / 1000).toFixed(0);
        process.stderr.write(`${elapsed.padStart(5)} s  seed ${100 + i}: ${what}\n`);
      }),
    ),
  );
  const rows: [string, (costs: Costs) => number, (value: number) => string][] = [
    ['last start → all nodes see each other, s', costs => costs.formedMs, seconds],
    ['start of a new node → it sees all others and they see it, s', costs => costs.joinedMs, seconds],
    ['changed tag → all nodes have it, s', costs => costs.changeMs, seconds],
    ['SIGKILL → all others declare the node dead, s', costs => costs.killedMs, seconds],
    ['power cut → all others declare the node dead, s', costs => costs.cutMs, seconds],
    [
      'a tenth of the nodes (at most ten) killed at once → all others declare them dead, s',
      costs => costs.manyMs,
      seconds,
    ],
    [
      'end of a one-minute partition into halves → all nodes see each other, s',
      costs => costs.healedMs,
      seconds,
    ],
    [
      'idle: messages sent by each node per second',
      costs => costs.messagesPerSecond,
      value => value.toFixed(1),
    ],
    ['idle: bytes sent by each node per second', costs => costs.bytesPerSecond, whole],
    ['streams per node, median', costs => costs.streams.median, whole],
    ['streams per node, maximum', costs => costs.streams.most, whole],
    ['healthy members declared dead', costs => costs.falseDeaths, whole],
  ];
  const lines = rows.map(([what, figure, format]) => {
    const cells = columns.map(runs => range(runs, figure, format));
    return `| ${what} | ${cells.join(' | ')} |`;
  });
  return [`| members | ${sizes.join(' | ')} |`, `| --- |${' --- |'.repeat(sizes.length)}`, ...lines].join(
    '\n',
  );
}

const former = readFileSync(page, { encoding: 'utf8', flag: 'a+' });
const begin = '<!-- simulated -->';
const end = '<!-- /simulated -->';
const kept = former.includes(begin)
  ? former.slice(former.indexOf(begin) + begin.length, former.indexOf(end)).trim()
  : '';
const table =
  values['only-timings'] && kept !== ''
    ? kept
    : `${simulated()}\n\nSeeds 100 to ${99 + seeds}. For clusters of more than ${largestWithAllSeeds} members, the simulation used only the first seed and skipped the network partition.`;

const timings = [
  ['interval between probes of a neighbour, at least', membership.probeIntervalMinMs],
  ['time for a suspect to refute, if its port is closed', membership.goneHoldMs],
  ['time for a suspect to refute, if its machine is silent', membership.silentHoldMs],
  ['time for a suspect to refute, if its process is stalled', membership.stalledHoldMs],
  ['Raft heartbeat', election.heartbeatMs],
  ['Raft election timeout, at least', election.electionTimeoutMinMs],
  ['Raft election timeout, at most, on fast disks', election.electionTimeoutMaxMs],
  ['lease of an exclusive role', integrations.roleLeaseMs],
  ['absence after which a voter is replaced', election.replaceVoterAfterMs],
] as const;

writeFileSync(
  page,
  `# Limits

\`make limits\` writes this page.

## Large clusters, simulated

Measured with \`src/membership\` on a virtual network with a delay of 0.5 to 8 ms in each direction, in virtual time. Each cell
shows minimum / **median** / maximum over the seeds. All members start within one second, each with the addresses of three
others. Bytes include 88 bytes of overhead for each message (gRPC, HTTP/2, TLS, TCP/IP), but not TCP acknowledgements.
For measurements of real processes see [Performance](performance.md).

${begin}
${table}
${end}

## Timings of the protocols

| timing | seconds |
| --- | --- |
${timings.map(([what, ms]) => `| ${what} | ${ms / 1000} |`).join('\n')}

All other limits are in the source, each with its reason.
`,
);
