// Tests SLURM accounting on fake machines. slurmdbd and its database run on the controller's machine and move with the controller role.
// slurmctld runs even if accounting fails.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pieceOf } from '../../../../src/host/pieces.ts';
import { restoreAccounts } from '../../../../src/integrations/slurm/accounting/transfer.ts';
import { slurm } from '../../../../src/integrations/slurm/definition.ts';
import { accountsBytesMax, accountsWriteMs } from '../../../../src/integrations/slurm/limits.ts';
import { faultOf, reportText } from '../../../../src/model/report.ts';
import { defaultSettings } from '../../../../src/model/slurm.ts';
import type { Counterparts } from '../../../../src/reconcile/counterparts.ts';
import { type Bench, type Node, readyCluster, reportOf } from './bench.ts';
import { accountsOf, giveAccounting, record, unregisteredFile } from './memory-accounting.ts';

const dump = '/var/lib/slurm/slurmctld/accounting.sql.gz';
const takenFile = '/var/lib/clusteros/slurm-taken';
const folder = '/var/lib/slurm/accounting';
const controllerConf = '/etc/slurm/clusteros-slurmctld.conf';
const withAccounting = (enabled: boolean) => ({
  slurm: {
    version: enabled ? 1 : 2,
    settings: { ...defaultSettings, accounting: { enabled, keepMonths: 3 } },
  },
});
const runsOn = ({ host }: Node) => ['mariadbd', 'slurmdbd'].filter(each => host.runs(each));
const both = ['mariadbd', 'slurmdbd'];

/** Creates three machines. `a` is the controller and runs accounting. `prepare` runs before accounting is enabled. */
async function accountingCluster(prepare: (a: Node) => void = () => {}) {
  const cluster = await readyCluster();
  const { bench, a } = cluster;
  for (const { host } of bench.nodes) giveAccounting(host);
  prepare(a);
  bench.settings = withAccounting(true);
  await bench.settle(a);
  const move = async (to: Node) => {
    bench.move(to);
    await bench.settle(to);
  };
  return { ...cluster, move, report: () => reportOf(a, 'accounting') };
}

/** Records a job, and advances the clock until the next dump is written. */
async function dumped(bench: Bench, node: Node, job = 'job 1'): Promise<void> {
  record(node.host, job);
  bench.wallMs += accountsWriteMs;
  await bench.settle(node);
}

test('accounting starts even if the agent died while it was starting the first slurmctld', async () => {
  const { a, report } = await accountingCluster(({ host }) => host.files.delete(takenFile));
  assert.deepEqual([report().state, runsOn(a)], ['ready', both]);
});

/** Runs passes on `node`, and kills its agent after `count` commands and writes. Resolves with false if it has needed fewer. */
async function killAgentAfter(count: number, bench: Bench, node: Node): Promise<boolean> {
  const { host, slurm } = node;
  let left = count;
  const mortal = new Proxy(host, {
    get(_, name: keyof typeof host) {
      const member = host[name];
      if (typeof member !== 'function') return member;
      const isChange = ['run', 'writeFile', 'rename', 'removeFile', 'signal'].includes(name);
      return (...args: unknown[]) =>
        isChange && left-- <= 0 ? Promise.reject(new Error('killed')) : Reflect.apply(member, host, args);
    },
  });
  // A dead agent reports nothing.
  const ifAlive = (reports: Node['reports']) => (left < 0 ? node.reports : reports);
  node.slurm = { ...slurm, pass: (_, ...args) => slurm.pass(mortal, ...args).then(ifAlive) };
  for (let round = 0; round < 4 && left >= 0; round++) {
    bench.decide(node);
    await bench.pass(node);
  }
  node.slurm = bench.agentOn(node.id, host);
  return left < 0;
}

test('accounting starts even if the agent is killed at any step after it was enabled', async () => {
  for (let count = 0, wasKilled = true; wasKilled; count++) {
    const { bench, a } = await readyCluster();
    giveAccounting(a.host);
    bench.settings = withAccounting(true);
    wasKilled = await killAgentAfter(count, bench, a);
    await bench.settle(a);
    const { state, detail } = reportOf(a, 'accounting');
    assert.deepEqual([state, detail, runsOn(a)], ['ready', '', both], `killed after ${count} changes`);
  }
});

for (const which of ['former', 'next'] as const)
  test(`a move keeps the accounting data even if the ${which} controller's agent is killed at any step`, async () => {
    for (let count = 0, wasKilled = true; wasKilled; count++) {
      const { bench, a, b } = await accountingCluster();
      record(a.host, 'job 1');
      bench.move(b);
      if (which === 'next') await bench.pass(a);
      wasKilled = await killAgentAfter(count, bench, which === 'former' ? a : b);
      await bench.settle(b);
      const { state, detail } = reportOf(b, 'accounting');
      assert.deepEqual(
        [state, detail, accountsOf(b.host), runsOn(a), reportOf(b, 'controller').state],
        ['ready', '', 'job 1\n', [], 'ready'],
        `killed after ${count} changes`,
      );
    }
  });

test('the report stops saying that accounting is waiting once the database is being created', async () => {
  const { bench, a } = await readyCluster();
  giveAccounting(a.host);
  bench.settings = withAccounting(true);
  const view = bench.view(a);
  const { slurm, host } = a;
  const accounting = slurm.roleGroups.find(({ name }) => name === 'accounting');
  assert.ok(accounting);
  const taken = host.text(takenFile);
  host.files.delete(takenFile);
  assert.match(reportText((await accounting.pass(host, view, () => {}))[0]), /^waiting for the controller/);
  host.put(takenFile, taken);
  const reported: string[] = [];
  await accounting.pass(host, view, ({ detail }) => reported.push(detail));
  assert.equal(reported[0], 'start the database');
});

test("accounting runs on the controller's machine, and all nodes use it there", async () => {
  const { a, b, c, report } = await accountingCluster();
  assert.deepEqual([a, b, c].map(runsOn), [both, [], []]);
  assert.equal(report().state, 'ready');
  for (const { host } of [a, b, c])
    assert.match(host.text('/etc/slurm/slurm.conf'), /^AccountingStorageHost=100\.64\.0\.1$/m);
  assert.match(a.host.text(controllerConf), /^AccountingStorageHost=127\.0\.0\.1$/m);
  const conf = a.host.files.get('/etc/slurm/slurmdbd.conf');
  assert.deepEqual([conf?.mode, conf?.owner], [0o600, 'slurm']);
  assert.doesNotMatch(a.host.text('/etc/slurm/slurmdbd.conf'), /Purge/, 'slurmdbd would believe any clock');
});

test('a new munge key waits only for roles that report their key', async () => {
  const { a } = await accountingCluster();
  for (const role of slurm.key?.roles ?? ['controller', 'worker', 'accounting'])
    assert.notEqual(reportOf(a, role).keyId, undefined, role);
});

test('slurmctld uses accounting only if it has accounting state or slurmdbd answers, because otherwise it would not start', async () => {
  const { bench, a, report } = await accountingCluster(({ host }) => host.programs.delete('slurmdbd'));
  assert.equal(reportOf(a, 'controller').state, 'ready');
  assert.match(a.host.text(controllerConf), /accounting_storage\/none/);
  assert.deepEqual([report().state, faultOf(report()) ?? ''], ['failing', 'program-missing']);
  assert.match(reportText(report()), /apt-get install slurmdbd/);
  a.host.put('/var/lib/slurm/slurmctld/last_tres', 'as of earlier');
  a.host.kill('slurmctld');
  await bench.settle(a);
  assert.match(a.host.text(controllerConf), /accounting_storage\/none/, 'every slurmctld writes last_tres');
  a.host.put(dump, 'gzip ');
  await bench.settle(a);
  assert.match(a.host.text(controllerConf), /accounting_storage\/none/, 'only slurmdbd can turn it on');
  a.host.kill('slurmctld');
  await bench.settle(a);
  assert.match(a.host.text(controllerConf), /accounting_storage\/slurmdbd/);
});

test('the first slurmctld of a cluster does not trust the accounting state that an earlier cluster has left', async () => {
  const { a } = await accountingCluster(({ host }) => {
    host.programs.delete('slurmdbd');
    host.kill('slurmctld');
    host.files.delete(takenFile);
    host.put('/var/lib/slurm/slurmctld/last_tres', 'of another version');
    host.put(dump, 'gzip -- Dump completed\n');
  });
  assert.equal(reportOf(a, 'controller').state, 'ready');
  assert.match(a.host.text(controllerConf), /accounting_storage\/none/);
});

test('a slurmctld that does not register with slurmdbd is restarted with backoff, and is reported meanwhile', async () => {
  const { bench, a, report } = await accountingCluster(({ host }) => host.put(unregisteredFile, ''));
  const pidAfter = async (waitMs: number) => {
    bench.wallMs += waitMs;
    await bench.settle(a);
    return a.host.pidOf('slurmctld');
  };
  const first = await pidAfter(0);
  assert.deepEqual([report().state, report().step], ['starting', 'registered']);
  const second = await pidAfter(20_000);
  assert.notEqual(second, first);
  assert.equal(await pidAfter(20_000), second);
  assert.equal(faultOf(report()) ?? '', 'not-recording');
  a.host.files.delete(unregisteredFile);
  await pidAfter(0);
  assert.equal(report().state, 'ready');
});

test('a planned move of the controller includes all accounting data, and stops slurmdbd on the previous machine', async () => {
  const { a, b, c, move } = await accountingCluster();
  record(a.host, 'job 1');
  // `c` was the controller before `a`, and still has its old database.
  record(c.host, 'job 0');
  c.host.put(`${folder}/taken`, 'c 3\n');
  c.host.put(`${folder}/database.cnf`, '[mariadbd]\n');
  await move(b);
  assert.equal(accountsOf(b.host), 'job 1\n');
  assert.deepEqual([a, b].map(runsOn), [[], both]);
  record(b.host, 'job 2');
  await move(c);
  assert.equal(accountsOf(c.host), 'job 1\njob 2\n', 'the old data on the new controller is replaced');
});

for (const what of ['a backup', 'an upgrade'])
  test(`${what} during a move of the controller does not dump the new database before it is loaded`, async () => {
    const { bench, a, b, move } = await accountingCluster();
    await dumped(bench, a);
    const { host, slurm } = b;
    const client = host.programs.get('mariadb') ?? assert.fail();
    let saving: Promise<unknown> | undefined;
    host.programs.set('tar', ([, archive = '']) => {
      host.put(archive, '');
      return {};
    });
    host.programs.set('mariadb', (...args) => {
      saving ??=
        what === 'a backup'
          ? slurm.requests?.['slurm.accounts']?.(host, { offset: 0 }, a.id)
          : slurm.requests?.['slurm.saveState']?.(host, null, a.id);
      return client(...args);
    });
    await move(b);
    assert.ok(await saving);
    assert.equal(accountsOf(host), 'job 1\n');
  });

test('an upgrade stops if the database runs but does not answer', async () => {
  const { a } = await accountingCluster();
  for (const program of ['mariadb', 'mariadb-dump'])
    a.host.programs.set(program, () => ({ exitCode: 1, stderr: 'Too many connections' }));
  await assert.rejects(
    async () => a.slurm.requests?.['slurm.saveState']?.(a.host, null, a.id),
    /Too many connections/,
  );
});

test("if the controller's machine dies, only the accounting data since the last dump is lost", async () => {
  const { bench, a, b, move } = await accountingCluster();
  await dumped(bench, a);
  const written = a.host.text(dump);
  assert.match(written, /job 1/);
  record(a.host, 'job 2');
  await bench.settle(a);
  assert.equal(a.host.text(dump), written, 'no dump before the interval is over');
  bench.away.add(a.id);
  a.host.reboot();
  await move(b);
  assert.equal(accountsOf(b.host), 'job 1\n');
});

test('unchanged accounting data is not dumped again, and survives a reboot', async () => {
  const { bench, a } = await accountingCluster();
  await dumped(bench, a);
  const dumps = () => a.host.commands.filter(each => each.startsWith('mariadb-dump')).length;
  const before = dumps();
  bench.wallMs += 10 * accountsWriteMs;
  await bench.settle(a);
  assert.equal(dumps(), before);
  a.host.reboot();
  await bench.settle(a);
  assert.equal(accountsOf(a.host), 'job 1\n');
  assert.deepEqual(runsOn(a), both);
});

for (const [title, packed, detail] of [
  ['unreadable', 'nonsense', /accounting\.sql\.gz \(.*not in gzip format\).*: move the file aside/],
  ['incomplete', 'gzip half of it\n', /the end of the dump is missing/],
  ['invalid', 'gzip one\nERROR\n-- Dump completed\n', /loading the accounting dump failed: ERROR 1064/],
] as const)
  test(`an ${title} dump is reported and kept for the operator, and slurmctld still runs`, async () => {
    const { bench, a, b, move } = await accountingCluster();
    await dumped(bench, a);
    a.host.put(dump, packed);
    bench.away.add(a.id);
    await move(b);
    assert.equal(reportOf(b, 'controller').state, 'ready');
    const report = reportOf(b, 'accounting');
    const reason = title === 'invalid' ? 'slurm-failed' : 'accounts-damaged';
    assert.deepEqual([report.state, faultOf(report) ?? ''], ['failing', reason]);
    assert.match(reportText(report), detail);
    assert.equal(b.host.text(dump), packed);
  });

test('a dump that is too large for the state copies or for the disk is reported, and the previous dump is kept', async () => {
  const { bench, a, report } = await accountingCluster();
  await dumped(bench, a);
  const before = a.host.text(dump);
  await dumped(bench, a, 'x'.repeat(accountsBytesMax));
  assert.equal(a.host.text(dump), before);
  assert.deepEqual([report().state, faultOf(report()) ?? ''], ['ready', 'slurm-upkeep']);
  assert.match(reportText(report()), /^a failover would lose accounting data: the accounting dump is 33 MiB/);
  assert.ok(![...a.host.files.keys()].some(path => path.includes('/work/')), 'no temporary files are left');
  a.host.freeBytes = 100 * 2 ** 20;
  await dumped(bench, a);
  assert.match(reportText(report()), /not enough disk space/);
  assert.deepEqual([report().state, faultOf(report()) ?? ''], ['ready', 'slurm-upkeep']);
});

test('accounting data of another cluster is not used', async () => {
  const { a, report } = await accountingCluster(({ host }) => {
    host.put(`${folder}/taken`, 'another-cluster 5000\n');
    host.put(`${folder}/database.cnf`, '[mariadbd]\n');
    record(host, 'job of another cluster');
  });
  assert.equal(report().state, 'ready');
  assert.equal(accountsOf(a.host), '');
});

test('a restore that is interrupted leaves no half-loaded database, and can be repeated', async () => {
  const { bench, a, report } = await accountingCluster();
  const { host } = a;
  await dumped(bench, a);
  const before = accountsOf(host);
  host.put('/backup', host.text(dump).replace('job 1', 'job of the backup'));
  const counterparts = { ask: () => pieceOf(host, '/backup', 0) } as unknown as Counterparts;
  const restore = () => restoreAccounts(host, { id: 'b', address: '' }, counterparts);
  const mariadb = host.programs.get('mariadb') ?? assert.fail();
  host.programs.set('mariadb', (args, ...rest) => {
    if (!args.at(-1)?.includes('SOURCE')) return mariadb(args, ...rest);
    mariadb(['--execute', 'DROP DATABASE'], ...rest);
    return { exitCode: -1 };
  });
  await assert.rejects(restore());
  await assert.rejects(restore(), /not running yet/);
  host.programs.set('mariadb', mariadb);
  bench.wallMs += accountsWriteMs;
  await bench.settle(a);
  assert.deepEqual([report().state, accountsOf(host)], ['ready', before]);
  await restore();
  await bench.settle(a);
  assert.match(accountsOf(host), /job of the backup/);
});

test('a database that is incomplete after a power cut is created again', async () => {
  const { a } = await accountingCluster(({ host }) => host.put(`${folder}/data/half`, 'x'));
  assert.equal(a.host.text(`${folder}/data/half`), '');
  assert.deepEqual(runsOn(a), both);
});

test('the controller can move even if the last dump fails, and the report says which data is lost', async () => {
  const { bench, a, b } = await accountingCluster();
  record(a.host, 'job 1');
  a.host.programs.set('mariadb-dump', () => ({ exitCode: 2, stderr: 'Got errno 28 on write\n' }));
  bench.move(b);
  await bench.pass(a);
  const released = reportOf(a, 'controller');
  assert.equal(released.state, 'released');
  assert.match(
    reportText(released),
    /accounting data recorded since the last dump has been lost: .*errno 28/,
  );
  await bench.settle(b);
  assert.equal(reportOf(b, 'controller').state, 'ready');
});

test('a move reports the loss if the database runs but does not answer', async () => {
  const { bench, a, b } = await accountingCluster();
  for (const program of ['mariadb', 'mariadb-dump'])
    a.host.programs.set(program, () => ({ exitCode: 1, stderr: 'Too many connections' }));
  bench.move(b);
  await bench.pass(a);
  assert.match(reportText(reportOf(a, 'controller')), /has been lost: .*Too many connections/);
});

test('a database from an earlier term does not replace the dump that a takeover has just fetched', async () => {
  const { bench, a, b } = await accountingCluster();
  bench.move(b);
  bench.move(a);
  bench.settings = withAccounting(false);
  a.host.put(dump, 'gzip newer');
  const accounting = a.slurm.roleGroups.find(({ name }) => name === 'accounting') ?? assert.fail();
  await accounting.pass(a.host, bench.view(a), () => {});
  assert.deepEqual([a.host.text(dump), runsOn(a)], ['gzip newer', []]);
});

test('disabling accounting dumps the data, stops the daemons, and removes accounting from slurmctld', async () => {
  const { bench, a } = await accountingCluster();
  record(a.host, 'job 1');
  bench.settings = withAccounting(false);
  await bench.settle(a);
  assert.deepEqual(runsOn(a), []);
  assert.match(a.host.text(dump), /job 1/);
  assert.match(a.host.text(controllerConf), /accounting_storage\/none/);
});

test('a removed member keeps neither the accounting daemons nor their configuration', async () => {
  const { a } = await accountingCluster();
  assert.equal(await a.slurm.withdraw(a.host), undefined);
  assert.deepEqual(runsOn(a), []);
  assert.equal(a.host.text('/etc/slurm/slurmdbd.conf'), '');
});
