// Tests the SLURM settings that an operator can change: their validation, their effects, and what happens if slurmctld rejects them.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { jobDefaultsIn } from '../../../../src/integrations/slurm/config/job-defaults.ts';
import { featuresOf } from '../../../../src/integrations/slurm/config/node-resources.ts';
import { ownKeyIn, slurmConfText } from '../../../../src/integrations/slurm/config/slurm-conf.ts';
import type { Facts } from '../../../../src/model/facts.ts';
import { faultOf, reportText } from '../../../../src/model/report.ts';
import { messageOf } from '../../../../src/model/service-error.ts';
import {
  changesBetween,
  defaultSettings,
  type SlurmSettings,
  settingsFrom,
} from '../../../../src/model/slurm.ts';
import { readyCluster, reportOf, states } from './bench.ts';

const main = { name: 'main', default: true };
const fast = { name: 'fast', tags: { site: 'east' }, maxTime: '2-00:00:00', options: { PriorityTier: '10' } };
const controllerConf = '/etc/slurm/clusteros-slurmctld.conf';

function accepted(value: unknown): SlurmSettings {
  const settings = settingsFrom(value);
  assert.ok(!('refused' in settings), JSON.stringify(settings));
  return settings;
}

const confOf = (settings: SlurmSettings) =>
  slurmConfText({
    clusterName: 'lab',
    controllers: [],
    settings,
    jobDefaults: { memoryPerCpuMib: 640 },
    local: 'KillWait=7\n',
  });

test('missing settings get their default values', () => {
  const settings = {
    partitions: [main, fast],
    memoryPerCpuMib: 2000,
    failoverSeconds: 60,
    keepJobsMinutes: 5,
    extra: ['KillWait=20'],
  };
  assert.deepEqual(accepted(settings), {
    ...settings,
    defaultTime: '7-00:00:00',
    interactiveTime: '12:00:00',
    maxTime: '30-00:00:00',
    coresPerGpu: 0,
    partitions: [
      { ...main, tags: {}, options: {} },
      { default: false, ...fast },
    ],
    accounting: { enabled: false, keepMonths: 24 },
  });
  const counted = accepted({ partitions: [main], accounting: { enabled: true } });
  assert.deepEqual(counted.accounting, { enabled: true, keepMonths: 24 });
});

test('invalid settings are rejected with the name of the setting and the reason', () => {
  const withMain = (change: object) => ({ partitions: [{ ...main, ...change }] });
  for (const [value, text] of [
    ['nonsense', /expected object/],
    [{ partitions: [] }, /^partitions: /],
    [{ partitions: [main], colour: 'red' }, /colour/],
    [{ partitions: [main, main] }, /two partitions have the same name/],
    [{ partitions: [main, { name: 'gpu-a' }, { name: 'gpu_a' }] }, /two partitions have the same name/],
    [{ partitions: [{ name: 'a' }, { name: 'b' }] }, /exactly one partition must be the default/],
    [withMain({ name: 'a b' }), /^partitions\.0\.name: must be/],
    [withMain({ name: 'DEFAULT' }), /^partitions\.0\.name: SLURM reserves the name/],
    [withMain({ maxTime: 'soon' }), /^partitions\.0\.maxTime: /],
    [withMain({ maxtime: 5 }), /^partitions\.0: unknown setting "maxtime"; did you mean "maxTime"\?$/],
    [withMain({ options: { Nodes: 'x' } }), /Nodes is managed by ClusterOS and cannot be set/],
    [withMain({ options: { PriorityTier: '1\nFoo=2' } }), /must be 1 to 500 characters long/],
    [{ partitons: [main] }, /^unknown setting "partitons"; did you mean "partitions"\?$/],
    [{ partitions: [main], extra: ['KillWait=1\nSlurmUser=root'] }, /^extra\.0: /],
    [{ partitions: [main], memoryPerCpuMib: -1 }, /^memoryPerCpuMib: /],
    [{ partitions: [main], accounting: { enabled: 'yes' } }, /^accounting\.enabled: /],
    [{ partitions: [main], accounting: { keepMonths: 0 } }, /^accounting\.keepMonths: /],
  ] as const) {
    const read = settingsFrom(value);
    assert.match('refused' in read ? read.refused : '', text, JSON.stringify(value));
  }
});

test('operators cannot set the keys of slurm.conf on which ClusterOS depends', () => {
  const refusedKey = (line: string, enabled = false) =>
    ownKeyIn(accepted({ partitions: [main], extra: [line], accounting: { enabled } }));
  for (const key of ['SlurmUser', 'slurmctldhost', 'PartitionName', 'FirstJobId', 'TreeWidth'])
    assert.equal(refusedKey(`${key}=x`), key);
  for (const key of ['KillWait', 'TaskProlog', 'Epilog']) assert.equal(refusedKey(`${key}=x`), undefined);
  assert.equal(refusedKey('AccountingStorageHost=db'), undefined);
  assert.equal(refusedKey('AccountingStorageHost=db', true), 'AccountingStorageHost');
  assert.equal(refusedKey('AccountingStorageEnforce=limits', true), undefined);
});

test('numbers are accepted where text is expected, and a value with "=" is quoted in slurm.conf', () => {
  const options = { PriorityTier: 10, TRESBillingWeights: 'CPU=1.0,Mem=0.25G' };
  const settings = accepted({ partitions: [{ ...main, maxTime: 60, tags: { rack: 3 }, options }] });
  assert.match(
    confOf(settings),
    /MaxTime=60 State=UP DefaultTime=60 PreemptMode=OFF PriorityTier=10 TRESBillingWeights="CPU=1\.0,Mem=0\.25G"\n/,
  );
  assert.deepEqual(settings.partitions[0]?.tags, { rack: '3' });
});

test('the effect of changed settings is described', () => {
  const after = accepted({
    partitions: [{ ...fast, default: true }],
    extra: ['KillWait=20'],
    memoryPerCpuMib: 500,
  });
  assert.deepEqual(changesBetween(defaultSettings, after), [
    'partition main is removed',
    'partition fast is new: machines with site=east, time limit 2-00:00:00, the default, PriorityTier=10',
    'default memory per CPU: 500 MiB (was: automatic)',
    'KillWait=20 in slurm.conf is new',
  ]);
  assert.deepEqual(changesBetween(after, after), []);
});

test('a partition with tags becomes a node set with its own feature, which the matching machines get', () => {
  const settings = accepted({ partitions: [main, fast] });
  const text = confOf(settings);
  assert.match(
    text,
    /^DefMemPerCPU=640\n.*\nPartitionName=main Nodes=ALL Default=YES MaxTime=30-00:00:00 State=UP .*\nNodeSet=nodes_fast Feature=partition_fast\nPartitionName=fast Nodes=nodes_fast Default=NO MaxTime=2-00:00:00 State=UP .* PriorityTier=10\n/m,
  );
  assert.match(text, /KillWait=7\n$/);
  const gpus = [{ vendor: 'nvidia', model: 'NVIDIA A100', count: 1, lacksDriver: false }];
  const facts: Facts = { arch: 'x86_64', cores: 8, gpus, link: 'wired' };
  const features = (tags: Readonly<Record<string, string>>, found: Facts = {}) =>
    featuresOf({ facts: found, tags }, settings).join();
  assert.equal(
    features({ site: 'east', owner: 'a-b' }, facts),
    'arch_x86_64,link_wired,owner_a_b,partition_fast,site_east',
  );
  assert.equal(features({ site: 'west' }), 'site_west');
  assert.equal(features({ partition: 'gpu' }), '', 'a tag cannot imitate a partition');
});

test("the partition gpu has the default one's limits, unless the lab has its own", () => {
  const linesOf = (...partitions: object[]) =>
    slurmConfText({
      clusterName: 'lab',
      controllers: [],
      settings: accepted({ partitions }),
      hasGpus: true,
    }).match(/^PartitionName=gpu .*/gm);
  const main = { name: 'main', default: true, maxTime: '60', tags: { use: 'all' } };
  assert.deepEqual(linesOf(main), [
    'PartitionName=gpu Nodes=nodes_gpu Default=NO MaxTime=60 State=UP DefaultTime=60 PreemptMode=OFF',
  ]);
  assert.deepEqual(linesOf(main, { name: 'gpu' }), [
    'PartitionName=gpu Nodes=ALL Default=NO MaxTime=30-00:00:00 State=UP DefaultTime=7-00:00:00 PreemptMode=OFF',
  ]);
  const isIn = (use: string, offersGpus: boolean) =>
    featuresOf({ facts: {}, tags: { use } }, accepted({ partitions: [main] }), offersGpus).includes(
      'partition_gpu',
    );
  assert.deepEqual([isIn('all', true), isIn('all', false), isIn('own', true)], [true, false, false]);
});

test("jobs get their own /tmp unless the lab's lines rule that out", () => {
  const linesOf = (...extra: string[]) =>
    slurmConfText({ clusterName: 'lab', controllers: [], settings: accepted({ extra }), hasNamespaces: true })
      .match(/^(PrologFlags|JobContainerType)=.*/gm)
      ?.join(' ');
  assert.equal(linesOf(), 'PrologFlags=Contain JobContainerType=job_container/tmpfs');
  assert.equal(linesOf('PrologFlags=X11'), 'JobContainerType=job_container/tmpfs PrologFlags=X11');
  for (const line of ['PrologFlags=Serial', 'JobContainerType=job_container/none'])
    assert.equal(linesOf(line), line);
});

test('a job that requests no memory gets the smallest memory per CPU of all workers', () => {
  const assignments = [{ service: 'slurm', role: 'worker', node: 'a', token: 1 }];
  const of = (machines: readonly Facts[], settings = {}) => {
    const nodes = machines.map((facts, at) => ({ id: 'ab'[at], facts, capabilities: [], tags: {} }));
    return jobDefaultsIn({ assignments, nodes, settings } as never).memoryPerCpuMib;
  };
  const large = { memoryMib: 64000, cores: 8 };
  assert.equal(of([large]), 1024, 'at most the default');
  assert.equal(of([{ memoryMib: 4000, cores: 8 }]), 384, 'rounded down in steps');
  assert.equal(of([large, { memoryMib: 1000, cores: 8 }]), 1024, 'the second machine is no worker');
  assert.equal(of([{ memoryMib: 100, cores: 8 }]), 64);
  assert.equal(of([{ memoryMib: 1500 }]), 960, 'a machine that does not report its CPUs');
  assert.equal(of([]), 1024);
  const settings = { slurm: { version: 3, settings: { partitions: [main], memoryPerCpuMib: 300 } } };
  assert.equal(of([large], settings), 300);
});

test('new settings restart slurmctld once, and nodes get their new features and partitions', async () => {
  const { bench, a, b } = await readyCluster();
  bench.tags.set(b.id, { site: 'east' });
  bench.settings = { slurm: { version: 40, settings: { partitions: [main, fast] } } };
  const before = a.host.pidOf('slurmctld');
  await bench.settle(a);
  assert.match(a.host.text(controllerConf), /^PartitionName=fast /m);
  assert.doesNotMatch(a.host.text(controllerConf), /FirstJobId/, 'job ids continue without a gap');
  assert.match(
    a.host.text('/var/lib/slurm/slurmctld/nodes/borea'),
    /AvailableFeatures=any_site,arch_x86_64,partition_fast,site1,site_east/,
  );
  assert.deepEqual([...bench.slurms.partitions], [['fast', 'borea']]);
  const settled = a.host.pidOf('slurmctld');
  assert.notEqual(settled, before);
  await bench.settle(a);
  assert.equal(a.host.pidOf('slurmctld'), settled);
  assert.equal(reportText(reportOf(a, 'controller')), '');
  bench.tags.clear();
  await bench.settle(a);
  await bench.pass(a);
  assert.equal(bench.slurms.partitions.get('fast'), '', 'the machine has lost the tag of the partition');
});

test('settings that SLURM or this version of ClusterOS cannot use change nothing, and are reported until they are corrected', async () => {
  const { bench, a } = await readyCluster();
  const present = () => [a.host.pidOf('slurmctld'), a.host.text(controllerConf)];
  const before = present();
  const store = (change: object) => {
    bench.settings = { slurm: { version: 40, settings: { partitions: [main], ...change } } };
  };
  store({ extra: ['WrongKey=1'] });
  await bench.settle(a);
  assert.deepEqual(present(), before);
  assert.equal(reportOf(a, 'controller').state, 'ready');
  assert.match(
    reportText(reportOf(a, 'controller')),
    /slurmctld rejected the latest settings \(.*unrecognized key: WrongKey\).*clusterctl config edit/,
  );
  store({ failoverSeconds: 'red' });
  const files = () =>
    bench.nodes.map(({ host }) => [...host.files].filter(([path]) => path.startsWith('/etc')));
  const filesBefore = structuredClone(files());
  // The agent reports what a pass throws, like what it returns.
  for (const node of bench.nodes)
    assert.match(
      await bench.pass(node).then(() => node.reports.map(reportText).join(), messageOf),
      /cannot read the slurm settings \(failoverSeconds/,
    );
  assert.deepEqual(present(), before);
  assert.deepEqual(files(), filesBefore);
  bench.settings = {};
  await bench.settle(a);
  assert.deepEqual([reportOf(a, 'controller').state, reportText(reportOf(a, 'controller'))], ['ready', '']);
});

/** The log of a slurmctld 24.11 whose lease ended while it was starting. */
const stoppedWhileStarting = `[2026-12-26T16:03:49.435] error: Configured MailProg is invalid
error: ClusterOS stopped slurmctld because its lease was not renewed
[2026-12-26T16:03:49.520] fatal: slurmscriptd_init: slurmctld: Can not read return code from slurmscriptd: Interrupted system call
`;

test('new settings are not treated as rejected if the lease ends while slurmctld starts with them', async () => {
  const { bench, a } = await readyCluster();
  const { accepting } = a.host;
  const former = a.host.pidOf('slurmctld');
  a.host.accepting = (ip, port) => {
    if (port !== 6817 || a.host.pidOf('slurmctld') === former) return accepting(ip, port);
    a.host.accepting = accepting;
    a.host.kill('slurmctld');
    a.host.put('/var/log/slurm/slurmctld.log', stoppedWhileStarting);
    return false;
  };
  bench.settings = { slurm: { version: 40, settings: { partitions: [main], extra: ['KillWait=9'] } } };
  await bench.pass(a);
  assert.equal(faultOf(reportOf(a, 'controller')) ?? '', 'lease-expired');
  await bench.settle(a);
  assert.match(a.host.text(controllerConf), /^KillWait=9$/m);
  assert.deepEqual([reportOf(a, 'controller').state, reportText(reportOf(a, 'controller'))], ['ready', '']);
});

test('new settings are not treated as rejected if one start fails', async () => {
  const { bench, a } = await readyCluster();
  const { accepting } = a.host;
  const former = a.host.pidOf('slurmctld');
  a.host.accepting = (ip, port) => {
    if (port !== 6817 || a.host.pidOf('slurmctld') === former) return accepting(ip, port);
    a.host.accepting = accepting;
    a.host.kill('slurmctld');
    return false;
  };
  bench.settings = { slurm: { version: 40, settings: { partitions: [main], extra: ['KillWait=9'] } } };
  await bench.settle(a);
  assert.match(a.host.text(controllerConf), /^KillWait=9$/m);
  assert.deepEqual([reportOf(a, 'controller').state, reportText(reportOf(a, 'controller'))], ['ready', '']);
});

test('new settings are not treated as rejected if their check times out', async () => {
  const { bench, a } = await readyCluster();
  const { programs } = a.host;
  const check = programs.get('env');
  assert.ok(check);
  programs.set('env', () => ({
    exitCode: -1,
    stderr: '/usr/bin/env did not finish within 5000 ms',
    hasTimedOut: true,
  }));
  bench.settings = { slurm: { version: 40, settings: { partitions: [main], extra: ['KillWait=9'] } } };
  await bench.pass(a);
  assert.match(reportText(reportOf(a, 'controller')), /cannot check the SLURM settings/);
  programs.set('env', check);
  await bench.settle(a);
  assert.match(a.host.text(controllerConf), /^KillWait=9$/m);
});

for (const [what, outcome] of [
  [
    'systemd does not answer',
    { exitCode: -1, stderr: '/usr/bin/systemd-run did not finish within 10000 ms', hasTimedOut: true },
  ],
  ['slurmctld is slow to write its PID file', { exitCode: 0 }],
] as const)
  test(`new settings are not treated as rejected if ${what}`, async () => {
    const { bench, a } = await readyCluster();
    const { programs } = a.host;
    const [launch, systemctl] = [programs.get('systemd-run'), programs.get('systemctl')];
    assert.ok(launch && systemctl);
    programs.set('systemd-run', (args, ...rest) => {
      if (!args.some(each => each.includes('clusteros-slurmctld-'))) return launch(args, ...rest);
      programs.set('systemd-run', launch);
      programs.set('systemctl', () => {
        programs.set('systemctl', systemctl);
        return { exitCode: 0, stdout: 'MainPID=4711\n' };
      });
      return outcome;
    });
    bench.settings = { slurm: { version: 40, settings: { partitions: [main], extra: ['KillWait=9'] } } };
    await bench.settle(a);
    assert.match(a.host.text(controllerConf), /^KillWait=9$/m);
    assert.deepEqual([reportOf(a, 'controller').state, reportText(reportOf(a, 'controller'))], ['ready', '']);
  });

test('the lines in an operator’s local.conf are used, and the file is not changed', async () => {
  const { bench, a } = await readyCluster();
  assert.match(a.host.text('/etc/slurm/local.conf'), /^# Lines of slurm.conf/);
  a.host.put('/etc/slurm/local.conf', 'KillWait=9\n');
  await bench.settle(a);
  assert.match(
    a.host.text(controllerConf),
    /\nKillWait=9\n# For SLURM 22\.05\.8\.\n# Of this start only\.\n/,
  );
  assert.equal(a.host.text('/etc/slurm/local.conf'), 'KillWait=9\n');
});

test('after a GPU is added or removed, the node registers again as soon as it is idle, but an operator’s gres.conf is kept', async () => {
  const { bench, a, b, c } = await readyCluster();
  const own = 'Name=gpu Type=mine File=/dev/zero\n';
  c.host.put('/etc/slurm/gres.conf', own);
  for (const { host } of [b, c]) host.put('/dev/nvidia0', '');
  bench.slurms.jobs.set(7, 'borea');
  await bench.settle(a);
  const record = () => a.host.text('/var/lib/slurm/slurmctld/nodes/borea');
  assert.match(record(), /Gres=\(null\)/, 'a job is running there');
  bench.slurms.jobs.clear();
  await bench.settle(a);
  assert.match(record(), /Gres=gpu:nvidia:1/);
  assert.match(record(), /AvailableFeatures=.*gpu_nvidia/);
  assert.match(b.host.text('/etc/slurm/gres.conf'), /\nName=gpu Type=nvidia File=\/dev\/nvidia0 /);
  b.host.files.delete('/dev/nvidia0');
  await bench.settle(a);
  assert.match(record(), /Gres=\(null\)/);
  assert.deepEqual(states(b), ['standby ready', 'worker ready']);
  assert.equal(c.host.text('/etc/slurm/gres.conf'), own);
});
