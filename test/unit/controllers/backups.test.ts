// When backups run, what is said about them, where they may go, and which clock is believed.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Runner } from '../../../src/controllers/backups/runner.ts';
import { isCheckDue, isDue, summaryOf } from '../../../src/controllers/backups/schedule.ts';
import { settingsValidator } from '../../../src/controllers/backups/settings-check.ts';
import { isOnSystemDisk, targetProblem } from '../../../src/controllers/backups/target.ts';
import { pieceOf } from '../../../src/host/pieces.ts';
import { Task } from '../../../src/host/tasks.ts';
import { regularPurges } from '../../../src/integrations/slurm/accounting/accounting.ts';
import type { RecordKey } from '../../../src/model/backup.ts';
import { faultOf } from '../../../src/model/report.ts';
import type { SavedRecord } from '../../../src/model/state/cluster-state.ts';
import { taskFiles } from '../../../src/model/tasks.ts';
import { ClockCheck } from '../../../src/reconcile/clock-check.ts';
import type { Counterparts } from '../../../src/reconcile/counterparts.ts';
import { progressOf, requireSameSize } from '../../../src/tasks/backup.ts';
import { beyondAllowance, fewerPaths, findHoles } from '../../../src/tasks/holes.ts';
import { coarsened } from '../../../src/tasks/restic.ts';
import { must } from '../../harness/command.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { clusterView, said, viewNode } from '../model/views.ts';

const [hourMs, dayMs] = [3_600_000, 86_400_000];
const at = (hour: number) => new Date(2026, 0, 5, hour).getTime();
const self = { id: 'a', name: 'a', ip: '100.64.0.1' };
const nodes = ['a', 'b', 'c'].map(id => viewNode({ id, capabilities: ['restic'] }));

const due = (done: number, failed: number | undefined, now: number) =>
  isDue({ at: '02:00', sinceMs: 0 }, { doneAtMs: at(done), failedAtMs: failed && at(failed) }, at(now));

test('a backup is due once a night, after a missed night, and an hour after a failure', () => {
  assert.deepEqual(
    [due(3, undefined, 25), due(3, undefined, 26), due(3, undefined, 49), due(3, 26, 26), due(3, 26, 27)],
    [false, true, true, false, true],
  );
});

test('a result from a clock that was 400 days ahead holds no backup up', () => {
  assert.deepEqual([due(9600, undefined, 26), due(3, 9600, 26)], [true, true]);
});

/** A cluster whose records were saved in this order, at these hours. */
const viewWith = (now: number, ...records: readonly (readonly [RecordKey, number])[]) =>
  clusterView({
    self,
    nodes,
    wallMs: at(now),
    settings: { backup: { version: 1, settings: { repository: '/mnt/b', sinceMs: at(0) } } },
    serviceRecords: records.map(([key, hour]) => ({
      service: 'backup',
      key,
      event: '',
      message: '',
      atMs: at(hour),
      fields: { text: key, sinceMs: at(0) },
    })),
  });

test('status warns about a backup that is old, has failed, or was not read back', () => {
  const reasonOf = (...given: Parameters<typeof viewWith>) => faultOf(summaryOf(viewWith(...given))) ?? '';
  assert.equal(
    summaryOf(viewWith(5, ['done', 2], ['checked', 3])).detail,
    'the last backup is 3 h old; read back 2 h ago',
  );
  assert.deepEqual(
    [35, 36].map(now => reasonOf(now, ['done', 0], ['checked', 0])),
    ['', 'backup-old'],
  );
  assert.equal(reasonOf(240, ['checked', 0], ['done', 239]), 'backup-unchecked');
  assert.equal(reasonOf(5, ['checked', 0], ['check-failed', 1], ['done', 4]), 'backup-unreadable');
  assert.equal(reasonOf(5, ['done', 9600], ['failed', 4]), 'backup-failed');
  assert.equal(reasonOf(5, ['failed', 9600], ['done', 4]), '');
});

test('the backups are read back at first, after a week, and after a failed check', () => {
  const views = [
    viewWith(2),
    viewWith(146, ['checked', 3]),
    viewWith(170, ['checked', 3]),
    viewWith(5, ['checked', 3], ['check-failed', 4]),
  ];
  assert.deepEqual(views.map(isCheckDue), [true, false, true, true]);
});

function machine(fstab: string, mounts: string): MemoryHost {
  const host = new MemoryHost();
  host.put('/etc/fstab', fstab);
  host.put('/proc/self/mounts', mounts);
  host.programs.set('realpath', args => ({ stdout: `${args.at(-1)?.replace('/link', '/mnt/my disk')}\n` }));
  host.programs.set('stat', () => ({}));
  return host;
}

test('a repository on a disk that should be mounted, but is not, is refused', async () => {
  const fstab = '# LABEL=old /mnt ext4\nLABEL=usb /mnt/my\\040disk/ ext4 nofail 0 2\n';
  for (const repository of ['/mnt/my disk', '/mnt/my disk/lab', '/link/lab']) {
    assert.match(
      (await targetProblem(machine(fstab, ''), repository)) ?? '',
      /nothing is mounted at \/mnt\/my disk/,
    );
    assert.equal(
      await targetProblem(machine(fstab, '/dev/sdb /mnt/my\\040disk ext4 rw 0 0'), repository),
      undefined,
    );
  }
  assert.equal(await targetProblem(machine(fstab, ''), '/mnt/my disk 2'), undefined);
  const withUnit = machine('', '');
  withUnit.put('/etc/systemd/system/backup.mount', '[Mount]\nWhere=/backup\n');
  assert.match((await targetProblem(withUnit, '/backup/lab')) ?? '', /nothing is mounted at \/backup/);
});

test('a backup is refused while the members share no folders, and accepted for an NFS server', async () => {
  const validate = (storage: string) =>
    settingsValidator({ counterparts: { ask: async () => false } as never }).validate(
      machine('', ''),
      clusterView({ self, nodes }),
      { repository: '/mnt/b' },
      { isRestored: false, packages: [], storage },
    );
  assert.match(JSON.stringify(await validate('none')), /refused.*do not share their folders/);
  assert.ok('changes' in (await validate('nas:/lab')));
});

test('another partition or volume of the system disk counts as that disk', async () => {
  const host = new MemoryHost();
  const mounts: Record<string, string> = {
    '/': '/dev/mapper/root 253:0',
    '/data': '/dev/sda3 8:3',
    '/usb': '/dev/sdb1 8:17',
    '/nas': 'nas:/lab 0:50',
  };
  const below: Record<string, string> = {
    '/dev/mapper/root': '253:0\n8:2\n8:0\n',
    '/dev/sda3': '8:3\n8:0\n',
    '/dev/sdb1': '8:17\n8:16\n',
  };
  host.programs.set('findmnt', args => ({ stdout: mounts[args.at(-1) ?? ''] ?? '' }));
  host.programs.set('lsblk', args => ({ stdout: below[args.at(-1) ?? ''] ?? '' }));
  assert.deepEqual(
    await Promise.all(['/mnt/b', '/data/b', '/usb/b', '/nas/b'].map(path => isOnSystemDisk(host, path))),
    [true, true, false, false],
  );
});

test("each user's holes count against her own allowance, and compressed files do not count", () => {
  const file = (path: string, uid: number, gib: number, storedGib = 0) => ({
    path,
    uid,
    bytes: gib * 2 ** 30,
    storedBytes: storedGib * 2 ** 30,
  });
  const files = [
    file('a1', 1, 6),
    file('a2', 1, 7),
    file('a3', 1, 8),
    file('huge', 1, 15_000),
    file('b', 2, 10),
    file('text', 2, 500, 50),
    ...Array.from({ length: 30 }, () => ({ ...file('conda', 2, 5, 5), isRepeated: true })),
    { ...file('linked', 3, 2000, 2000), isRepeated: true },
  ];
  assert.deepEqual(
    beyondAllowance(files).map(({ path }) => path),
    ['huge', 'linked', 'a3'],
  );
});

test('too many paths become their folders', () => {
  const many = (folder: string) => Array.from({ length: 1001 }, (_, n) => `${folder}/${n}`);
  assert.deepEqual(coarsened([...many('/ada/p/q'), '/ada/r']), ['/ada/p/q', '/ada/r']);
});

test('a backup that reads nothing for half an hour fails, and a slow one goes on', () => {
  let nowMs = 0;
  const show = progressOf({ progress() {} }, () => nowMs);
  const after = (minutes: number, bytes_done: number) => {
    nowMs += minutes * 60_000;
    show({ message_type: 'status', message: '', item: '', percent_done: 0, files_done: 1, bytes_done });
  };
  for (const bytes of [1, 1, 2, 2]) after(20, bytes);
  assert.throws(() => after(20, 2), /read nothing/);
});

test('a backup fails, and names a file, once it has read far more than the search has found', () => {
  const status = {
    message_type: 'status',
    message: '',
    item: '',
    percent_done: 0,
    files_done: 1,
    current_files: ['/top/cluster/home/eve/f'],
  };
  requireSameSize({ ...status, bytes_done: 2 ** 40 }, 2 ** 40, '/top');
  assert.throws(
    () => requireSameSize({ ...status, bytes_done: 2 ** 40 }, 0, '/top'),
    /such as \/cluster\/home\/eve\/f$/,
  );
});

test('a sparse file is named with one character for each invalid byte, as restic matches it', async t => {
  const folder = await temporaryFolder(t);
  must('bash', ['-c', "truncate -s 20G $'é\\342\\202y'"], { cwd: folder });
  assert.deepEqual((await findHoles(folder, [])).paths, [`${folder}/é\uFFFD\uFFFDy`]);
});

test("too many sparse files are left out by their folders, but never by somebody else's", () => {
  const paths = ['/eve/a/1', '/eve/a/2', '/eve/b/1', '/ada/1', '/ada/2'];
  const isEves = (folder: string) => folder.startsWith('/eve');
  assert.deepEqual(fewerPaths(paths, isEves, 4).toSorted(), ['/ada/1', '/ada/2', '/eve/a', '/eve/b/1']);
  assert.deepEqual(fewerPaths(paths, isEves, 1).toSorted(), ['/ada/1', '/ada/2', '/eve']);
});

/** Three members, whose clocks a test sets. */
class Clocks {
  readonly host = new MemoryHost();
  elapsedMs = 0;
  aheadMs: Record<string, number | undefined> = { a: 0, b: 0, c: 0 };
  check = this.restarted();

  restarted(): ClockCheck {
    const wallOf = (id: string) =>
      this.aheadMs[id] === undefined ? undefined : at(0) + this.elapsedMs + this.aheadMs[id];
    const counterparts = { ask: async ({ id }: { id: string }) => wallOf(id) } as unknown as Counterparts;
    this.host.folders.set('/data', { mode: 0o700 });
    return new ClockCheck({
      file: '/data/clock',
      counterparts,
      wallMs: () => wallOf('a') ?? 0,
      monotonicMs: () => this.elapsedMs,
    });
  }

  async isTrustedAfter(ms: number): Promise<boolean> {
    this.elapsedMs += ms;
    return (await this.check.trustedMs(this.host, clusterView({ self, nodes }))) !== undefined;
  }
}

test('a clock that differs from the others is never believed, and one wrong member stops nobody else', async () => {
  const clocks = new Clocks();
  clocks.aheadMs = { a: 400 * dayMs, b: 0, c: 0 };
  assert.deepEqual([await clocks.isTrustedAfter(0), await clocks.isTrustedAfter(2 * hourMs)], [false, false]);
  clocks.aheadMs = { a: 0, b: 400 * dayMs, c: 0 };
  assert.equal(await clocks.isTrustedAfter(0), true);
});

for (const [title, others] of [
  ['all clocks jump', 400 * dayMs],
  ['a machine that is alone jumps', undefined],
] as const)
  test(`if ${title} for a minute, nothing is believed meanwhile, also after a restart`, async () => {
    const clocks = new Clocks();
    assert.equal(await clocks.isTrustedAfter(0), true);
    const right = clocks.aheadMs;
    clocks.aheadMs = { a: 400 * dayMs, b: others, c: others };
    assert.equal(await clocks.isTrustedAfter(1000), false);
    clocks.check = clocks.restarted();
    assert.equal(await clocks.isTrustedAfter(60_000), false);
    clocks.aheadMs = right;
    assert.equal(await clocks.isTrustedAfter(1000), true);
  });

test('a clock that keeps its new time for an hour is believed', async () => {
  const clocks = new Clocks();
  await clocks.isTrustedAfter(0);
  clocks.aheadMs = { a: dayMs, b: dayMs, c: dayMs };
  assert.deepEqual([await clocks.isTrustedAfter(0), await clocks.isTrustedAfter(hourMs)], [false, true]);
});

test('old accounting records are deleted once a day, and only by a clock that is believed', async () => {
  const host = new MemoryHost();
  host.programs.set('sacctmgr', () => ({}));
  let trusted: number | undefined;
  const purge = regularPurges(async () => trusted);
  const settings = { slurm: { version: 1, settings: { accounting: { enabled: true, keepMonths: 3 } } } };
  const countAt = (hour: number) =>
    purge(host, clusterView({ self, nodes, settings, wallMs: at(hour) })).then(() => host.commands.length);
  assert.equal(await countAt(9600), 0);
  trusted = at(0);
  assert.deepEqual([await countAt(0), await countAt(23), await countAt(24)], [1, 1, 2]);
  assert.match(host.commands[0] ?? '', / PurgeJobAfter=3months /);
});

test('a backup with an old dump, or without the objects of Kubernetes, says so in the status', async () => {
  const host = machine('', '');
  const before = viewWith(5, ['checked', 3]);
  const view = clusterView({
    ...before,
    secret: () => Buffer.from('password'),
    settings: {
      ...before.settings,
      home: { version: 1, settings: { storage: 'nas:/lab' } },
      slurm: { version: 1, settings: { accounting: { enabled: true } } },
    },
    assignments: [
      { service: 'slurm', role: 'controller', node: 'a', token: 1, exclusive: true },
      { service: 'k3s', role: 'server', node: 'b', token: 1 },
    ],
  });
  host.put('/dump', 'old');
  const answers = { 'slurm.dumpAccounts': false, 'slurm.accounts': await pieceOf(host, '/dump', 0) };
  const records: SavedRecord[] = [];
  const runner = new Runner({
    counterparts: { ask: async (_node: unknown, kind: keyof typeof answers) => answers[kind] } as never,
    stateBackup: async () => '{}',
    nowMs: () => 0,
    trustedMs: async () => view.wallMs,
    async record(saved) {
      records.push(...saved.map(each => ({ ...each, service: 'backup', atMs: view.wallMs })));
      return true;
    },
  });
  host.programs.set('systemctl', () => ({ stdout: 'inactive\n' }));
  for (const program of ['systemd-run', 'rm']) host.programs.set(program, () => ({}));
  const save = () => runner.save(host, view, { version: 1, operation: 1, creates: false });
  assert.deepEqual(await save(), { state: 'running', text: 'starting' });
  const result = { backup: 'abc', files: 1, bytes: 1, omitted: [] };
  host.put(
    `${new Task(host, 'backup').folder}/${taskFiles.status}`,
    JSON.stringify({ state: 'done', text: '', result }),
  );
  await save();
  assert.match(
    summaryOf({ ...view, serviceRecords: records })
      .problems.map(said)
      .join(),
    /lacks the latest accounting history \(.*earlier dump\), and the latest Kubernetes objects \(no server has exported them\)/,
  );
});
