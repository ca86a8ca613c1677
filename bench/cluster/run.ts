// `make bench`: prints the table of docs/performance.md, and draws its plot.
import { mkdirSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { version } from '../../src/api/version.ts';
import { missingForSoak } from '../../test/harness/cluster/cluster.ts';
import { prepareMembers } from '../../test/harness/cluster/large-cluster.ts';
import { Cluster as Voters } from '../election/cluster.ts';
import { etcd } from '../election/etcd.ts';
import { killLeaders } from '../election/kill.ts';
import { nodeAgent as voter } from '../election/node-agent.ts';
import { writeSerially } from '../election/write.ts';
import { Cluster as Members } from '../membership/cluster.ts';
import { killMembers } from '../membership/kill.ts';
import { nodeAgent as member } from '../membership/node-agent.ts';
import { serf } from '../membership/serf.ts';
import { type Measure, runBench } from '../testbed/bench.ts';
import { rowsNamed, wholeNumber } from '../testbed/options.ts';
import { logProgress } from '../testbed/progress.ts';
import { Report } from '../testbed/report.ts';
import { missingPrograms } from '../testbed/requirements.ts';
import type { Resources } from '../testbed/resources.ts';
import { mebibytes, median, milliseconds, percent, seconds, single, summary } from '../testbed/samples.ts';
import type { Figure } from '../testbed/table.ts';
import { measureCommands } from './commands.ts';
import { equip, form, idle } from './growth.ts';
import { measureJobs, type Pair } from './jobs.ts';
import { plotOf } from './plot.ts';

const [ours, theirs] = ['ClusterOS', 'beside it'];
const folder = 'build/bench';
const runs = 5;

interface Part {
  readonly name: string;
  run(report: Report, measure: Measure, sizes: readonly number[]): Promise<void>;
}

const jobs: Part = {
  name: 'jobs',
  async run(report, measure) {
    const all = await measure('short jobs', measureJobs);
    if (!all) return report.add(ours, 3, 'short jobs', undefined);
    const add = (what: string, goal: string, peer: string, [own, plain]: Pair, unit = milliseconds) => {
      const text = (samples: readonly number[]) =>
        samples.length > 1 ? summary(samples, unit) : single(samples[0], unit);
      const ratio = (median(own) / median(plain)).toFixed(2);
      report.add(ours, 3, what, [{ what, goal, text: `${text(own)}, **${ratio} ×**` }]);
      report.add(theirs, 3, what, [{ what, text: `${peer}: ${text(plain)}` }]);
    };
    add('`srun true`', '2 ×, at most 0.4 s', 'plain SLURM', all.srun);
    add('`srun true`, again', '', 'with a `/tmp` for each job', all.hooked);
    add('`sbatch`', '1.1 ×', 'plain SLURM', all.sbatch);
    add('1,000 array tasks that do nothing', '', 'with `batch_sched_delay=0`', all.array, seconds);
  },
};

const commands: Part = {
  name: 'commands',
  async run(report, measure) {
    const all = await measure('clusterctl', measureCommands);
    if (!all) return report.add(ours, 3, 'clusterctl', undefined);
    const add = (what: string, goal: string, own: readonly number[], beside: string) => {
      const ratio = (median(own) / median(all.node)).toFixed(2);
      report.add(ours, 3, what, [
        { what, goal, text: `${summary(own, milliseconds)}, **${ratio} ×** Node.js` },
      ]);
      if (beside) report.add(theirs, 3, what, [{ what, text: beside }]);
    };
    const etcdctl = `\`etcdctl member list\`: ${summary(all.etcdctl, milliseconds)}`;
    add('`clusterctl members`', '2.5 × an empty Node.js', all.members, etcdctl);
    add('`clusterctl status`', '', all.status, `an empty Node.js: ${summary(all.node, milliseconds)}`);
    add('`clusterctl job show`', '', all.job, '');
    add("completion of a machine's name", '', all.completion, '');
  },
};

async function measureSize(size: number) {
  logProgress(`installing the package on ${size} machines`);
  const lab = await prepareMembers(size);
  try {
    logProgress('forming the cluster');
    const formMs = await form(lab);
    logProgress('adding homes, accounting and a user');
    return { size, formMs, ...(await equip(lab)), ...(await idle(lab)) };
  } finally {
    await lab.stop();
  }
}

type Cost = Awaited<ReturnType<typeof measureSize>>;

function figuresOf(cost: Cost): readonly Figure[] {
  const at16 = (goal: string) => (cost.size === 16 ? goal : '');
  const whole = { ...seconds, digits: 0 };
  return [
    { what: 'all agents start → a job has run on all', goal: at16('40 s'), text: single(cost.formMs, whole) },
    {
      what: 'then homes, accounting and a user → a job has written on all',
      goal: at16('60 s'),
      text: single(cost.elapsedMs, whole),
    },
    {
      what: 'CPU time of an agent and its children until then',
      goal: at16('6 s'),
      text: summary(cost.usedMs, { ...seconds, digits: 1 }),
    },
    { what: 'elections until then, after the first', goal: at16('0'), text: String(cost.term - 1) },
    {
      what: 'idle agent and its children, share of a core',
      goal: '1 %, busiest 2 %',
      text: summary(cost.percent, percent),
    },
    {
      what: 'resident memory of that agent',
      goal: '90 MiB',
      text: summary(cost.residentBytes, { ...mebibytes, digits: 0 }),
    },
  ];
}

function draw(costs: readonly Cost[]): void {
  const spread = (samplesOf: (cost: Cost) => readonly number[], most: string) => ({
    median: costs.map(each => median(samplesOf(each))),
    [most]: costs.map(each => Math.max(...samplesOf(each))),
  });
  const panels = [
    { title: 'Idle agent, % of a core', lines: spread(each => each.percent, 'busiest') },
    {
      title: 'Resident memory, MiB',
      lines: spread(each => each.residentBytes.map(bytes => bytes / 2 ** 20), 'largest'),
    },
    {
      title: 'Start of all machines on one computer, s',
      lines: {
        'until the first job': costs.map(each => each.formMs / 1000),
        'and with homes': costs.map(each => (each.formMs + each.elapsedMs) / 1000),
      },
    },
  ];
  writeFileSync(
    `${folder}/cost.svg`,
    plotOf(
      costs.map(({ size }) => size),
      panels,
    ),
  );
}

const growth: Part = {
  name: 'sizes',
  async run(report, measure, sizes) {
    const costs: Cost[] = [];
    for (const size of sizes) {
      const cost = await measure(`${size} members`, () => measureSize(size));
      report.add(ours, size, 'a complete cluster', cost && figuresOf(cost));
      if (!cost) continue;
      costs.push(cost);
      draw(costs);
    }
  },
};

const peers: Part = {
  name: 'peers',
  async run(report, measure) {
    const compare = async <Program>(
      { size, ...figure }: Omit<Figure, 'text'> & { readonly size: number },
      programs: Readonly<Record<string, Program>>,
      run: (program: Program, made: Resources) => Promise<string>,
    ) => {
      for (const [name, program] of Object.entries(programs)) {
        logProgress(`${name}: ${figure.what}`);
        const text = await measure(figure.what, made => run(program, made));
        const [column, label] = name === ours ? [ours, ''] : [theirs, `${name}: `];
        report.add(column, size, figure.what, text ? [{ ...figure, text: label + text }] : undefined);
      }
    };
    const onVoters =
      (run: (cluster: Voters) => Promise<string>) => async (program: typeof etcd, made: Resources) => {
        const cluster = await Voters.form(program, made);
        return await run(cluster).finally(() => cluster.close());
      };
    await compare(
      {
        size: 3,
        what: 'SIGKILL to the leader → all others know the new leader',
        goal: '≤ 0.4 s (worst ≤ 1.5 s)',
      },
      { [ours]: voter, etcd },
      onVoters(cluster => killLeaders(cluster, runs)),
    );
    await compare(
      { size: 3, what: 'serial durable write through the leader', goal: '≤ 2 × etcd' },
      { [ours]: voter, etcd },
      onVoters(writeSerially),
    );
    await compare(
      { size: 10, what: 'SIGKILL to one agent → all others mark it as failed' },
      { [ours]: member, Serf: serf },
      async (program, made) => killMembers(await Members.form(program, made, 10), runs),
    );
  },
};

process.exitCode = await runBench({
  usage: 'usage: make bench [ONLY=jobs,commands,sizes,peers] [MEMBERS=3,10,16,30]\n',
  parse: args => ({
    help: parseArgs({ args: [...args], options: { help: { type: 'boolean' } } }).values.help === true,
    parts: rowsNamed(process.env.ONLY || undefined, [jobs, commands, growth, peers]),
    sizes: (process.env.MEMBERS || '3,10,16,30').split(',').map(each => wholeNumber('MEMBERS', each, 3, 30)),
  }),
  missing: ({ parts }) => [
    ...[missingForSoak()].filter(each => each !== undefined),
    ...(parts.includes(commands) ? missingPrograms({ etcd: 'etcd-server', etcdctl: 'etcd-client' }) : []),
    ...(parts.includes(peers) ? missingPrograms({ etcd: 'etcd-server', serf: 'serf', nft: 'nftables' }) : []),
  ],
  async run({ parts, sizes }, measure) {
    mkdirSync(folder, { recursive: true });
    const others = () =>
      parts.includes(peers) ? `${etcd.version()}; ${serf.version()}` : 'without etcd and Serf';
    const columns = [
      { name: ours, version: () => `ClusterOS ${version} on Debian 13` },
      { name: theirs, version: others },
    ];
    const report = await Report.begin(columns, `${folder}/table.md`);
    for (const part of parts) {
      report.table.beginRow();
      await part.run(report, measure, sizes);
    }
    logProgress(`the table and the plot are in ${folder}`);
    return report.end();
  },
});
