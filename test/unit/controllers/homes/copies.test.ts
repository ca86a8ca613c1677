// What a member does with its copy of the shared folders.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextPiece } from '../../../../src/controllers/homes/comparison.ts';
import { type CopyFacts, nextCopyStep } from '../../../../src/controllers/homes/copy-plan.ts';
import { CopyRole } from '../../../../src/controllers/homes/copy-role.ts';
import { creatorOf } from '../../../../src/controllers/homes/replica.ts';
import { differingFiles, differingRuns } from '../../../../src/integrations/drbd/differences.ts';
import { Device, stateIn } from '../../../../src/integrations/drbd/drbd.ts';
import { Image } from '../../../../src/integrations/drbd/image.ts';
import { machineObstacle } from '../../../../src/integrations/drbd/requirements.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { clusterView, said, storageOn, viewNode } from '../../model/views.ts';

/** @param line a device in /proc/drbd */
const stepFor = (line: string, change: Partial<CopyFacts> = {}) =>
  nextCopyStep({
    role: 'server',
    volume: { isNew: false, isStandbyCurrent: true },
    device: stateIn(
      `version: 8.4.11 (api:1/proto:86-101)\n\n140: ${line}\n    ns:0 nr:0\n141: cs:Unconfigured\n`,
      0,
    ),
    hasPeer: true,
    hasRightPeer: true,
    isExporting: true,
    hasShutDown: false,
    stamp: 'fresh',
    isStandbyProven: false,
    wantsHandover: false,
    hasServerFailed: false,
    ...change,
  });

const inSync = 'cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----';
const stale = { volume: { isNew: false, isStandbyCurrent: false } };

test('the standby counts as current only if DRBD has finished with the copy that the log names', () => {
  assert.equal(stepFor(inSync), undefined);
  assert.equal(stepFor(inSync, stale), 'record-current');
  assert.equal(stepFor(inSync, { ...stale, hasRightPeer: false }), 'go-alone');
  const syncing = 'cs:SyncSource ro:Primary/Secondary ds:UpToDate/Inconsistent C r-----';
  assert.equal(stepFor(syncing, { ...stale, wantsHandover: true }), undefined);
  assert.equal(stepFor(syncing, { wantsHandover: true }), 'record-stale');
});

test('a request counts as stalled only if no disk has it, and the device is not suspended', () => {
  const isStalled = (connection: string, flag: string, counters: string) =>
    stateIn(
      `140: cs:${connection} ro:Primary/Unknown ds:UpToDate/DUnknown C ${flag}-----\n    ${counters}`,
      0,
    )?.isStalled;
  assert.equal(isStalled('StandAlone', 'r', 'lo:0 pe:0 ua:0 ap:14'), true);
  assert.equal(isStalled('WFReportParams', 'r', 'lo:1 pe:0 ua:0 ap:1'), true);
  assert.equal(isStalled('StandAlone', 'r', 'lo:1 pe:0 ua:0 ap:1'), false);
  assert.equal(isStalled('StandAlone', 's', 'lo:0 pe:0 ua:0 ap:1'), false);
  assert.equal(isStalled('Connected', 'r', 'lo:0 pe:1 ua:0 ap:1'), false);
});

test('only the server that the log names resumes suspended writes', () => {
  const suspended = 'cs:WFConnection ro:Primary/Unknown ds:UpToDate/DUnknown C s-----';
  assert.equal(stepFor(suspended), 'resume-alone');
  assert.equal(stepFor(suspended, { role: 'standby' }), 'step-down');
});

test('a copy that DRBD knows to be behind never serves, whatever the log says', () => {
  const alone = (disk: string) => `cs:StandAlone ro:Secondary/Unknown ds:${disk}/DUnknown   r-----`;
  assert.deepEqual(
    ['UpToDate', 'Outdated', 'Inconsistent'].map(disk => stepFor(alone(disk))),
    ['promote-alone', 'resign', 'resign'],
  );
  assert.equal(stepFor(alone('Inconsistent'), stale), 'refuse');
  assert.deepEqual(
    ['UpToDate', 'Inconsistent'].map(disk =>
      stepFor(alone(disk), { role: 'standby', hasServerFailed: true }),
    ),
    ['take-over', 'connect'],
  );
  assert.equal(stepFor(alone('UpToDate'), { role: 'standby' }), 'connect');
});

test('a standby with another stamp is overwritten only if it cannot be the newer one', () => {
  const stepOf = (stamp: CopyFacts['stamp'], disk: string) =>
    stepFor(`cs:StandAlone ro:Secondary/Unknown ds:${disk}/DUnknown   r-----`, { role: 'standby', stamp });
  assert.deepEqual(
    [stepOf('wrong', 'UpToDate'), stepOf('unknown', 'UpToDate'), stepOf('unknown', 'Inconsistent')],
    ['reset', 'keep', 'reset'],
  );
});

test('the monthly comparison waits for the night, unless somebody has asked or it is a month late', () => {
  const dayMs = 24 * 3_600_000;
  const pieceAt = (hour: number, ageDays: number, comparedGib = 0) => {
    const wallMs = new Date(2027, 0, 6, hour).getTime();
    return nextPiece(
      { sizeGib: 1000, comparedGib, comparedAtMs: Math.max(0, wallMs - ageDays * dayMs) },
      wallMs,
    );
  };
  const first = { fromGib: 0, toGib: 32 };
  assert.deepEqual([pieceAt(23, 29), pieceAt(6, 31), pieceAt(21, 31)], [undefined, undefined, undefined]);
  assert.deepEqual(
    [pieceAt(22, 31), pieceAt(5, 31), pieceAt(12, 61), pieceAt(12, Infinity)],
    [first, first, first, first],
  );
  assert.deepEqual(pieceAt(2, 33, 992), { fromGib: 992, toGib: 1000 });
});

test('a copy does without flushes only with direct I/O, and from Linux 6.0 on', async () => {
  const attributeWith = async (kernel: string, dio: string) => {
    const host = new MemoryHost();
    for (const program of ['chattr', 'sync']) host.programs.set(program, () => ({}));
    host.put('/proc/sys/kernel/osrelease', `${kernel}\n`);
    host.put('/sys/block/loop3/loop/dio', `${dio}\n`);
    const isSynchronous = await new Image(host, '/copy').makeSynchronous('/dev/loop3');
    return `${isSynchronous} ${host.commands[0]}`;
  };
  assert.equal(await attributeWith('6.1.0-30-amd64', '1'), 'true chattr +S /copy/files.img');
  assert.equal(await attributeWith('5.15.0-130-generic', '1'), 'false chattr -S /copy/files.img');
  assert.equal(await attributeWith('6.12.9', '0'), 'false chattr -S /copy/files.img');
});

test('a closed copy may serve only if drbdmeta calls it whole', async () => {
  const isWhole = (stdout: string) => {
    const host = new MemoryHost();
    host.programs.set('drbdmeta', () => ({ stdout }));
    return new Image(host, '/copy').isConsistent();
  };
  assert.equal(await isWhole('Consistent\n'), true);
  assert.equal(await isWhole('Inconsistent\n'), false);
});

test('a machine says what keeps it from having a copy', async () => {
  const host = new MemoryHost();
  host.put('/proc/filesystems', 'nodev\tnfsd\n\txfs\n');
  host.put('/etc/exports', '# /srv/homes hostname1(rw)\n\n');
  await host.ensureFolder('/run', { mode: 0o755 });
  host.programs.set('systemd-run', () => ({ exitCode: 1 }));
  assert.match(said(await machineObstacle(host)), /^cannot load the kernel modules drbd:/);
  host.put('/proc/drbd', 'version: 9.2.12 (api:2/proto:118-122)\n');
  assert.match(
    said(await machineObstacle(host)),
    /^has DRBD 9.2.12, but the shared folders need 8.4: boot an older kernel/,
  );
  host.put('/proc/drbd', 'version: 8.4.11 (api:1/proto:86-101)\n');
  assert.equal(await machineObstacle(host), undefined);
  host.put('/etc/drbd.d/mail.res', '');
  assert.equal(said(await machineObstacle(host)), 'has a DRBD of its own');
  host.put('/etc/exports.d/zfs.exports', '/tank *(rw)\n');
  assert.match(said(await machineObstacle(host)), /^has an NFS server of its own/);
});

test('a member deletes a copy that was given up, but not one from an earlier membership or cluster', async () => {
  const view = clusterView({
    self: { id: 'c', name: 'c', ip: '100.64.0.3' },
    nodes: [viewNode({ id: 'c' })],
    storage: { ...storageOn('a', 'b'), version: 9 },
  });
  const host = new MemoryHost();
  for (const program of ['rm', 'chattr']) host.programs.set(program, () => ({}));
  host.programs.set('timeout', () => ({}));
  host.put('/srv/clusteros/home-c-0-4/member', creatorOf(view));
  host.put('/srv/clusteros/home-c-0-7/member', creatorOf({ ...view, clusterId: 'former' }));
  host.put('/srv/clusteros/home-c-0-5/member', 'removed');
  host.put('/srv/clusteros/home-c-0-6/files.img', 'of an unknown member');
  const messages: string[] = [];
  await new CopyRole({
    view: async () => view,
    catchUp: () => assert.fail(),
    changeStorage: () => assert.fail(),
    counterparts: { ask: () => assert.fail() },
    record: async events => messages.push(...events.map(({ message }) => message)) > 0,
  }).pass(host, view);
  assert.match(host.commands.join('\n'), /^systemd-run .* chattr -a \S+home-c-0-4\nrm .*home-c-0-4\.new$/);
  assert.match(messages.join(), /^c keeps its copy .*home-c-0-5:/);
});

test('"no file has these blocks" needs an owner for every block', async () => {
  const filesFor = async (...owners: readonly string[]) => {
    const host = new MemoryHost();
    const rows = owners.map(owner => `0,147,140,4325664,4325671,${owner},,,8\n`).join('');
    for (const [program, stdout] of Object.entries({
      journalctl: 'drbd clusteros-0/0 drbd140: Out of sync: start=4325664, size=8 (sectors)\n',
      timeout: `EXT,MAJOR,MINOR,PSTART,PEND,OWNER,OSTART,OEND,LENGTH\n${rows}`,
      find: 'home/ada/thesis\0',
    }))
      host.programs.set(program, () => ({ stdout }));
    return differingFiles(host, await differingRuns(host, new Device(host, 0)), 4);
  };
  assert.deepEqual(await filesFor('inode_4325512_data'), {
    files: ['/cluster/home/ada/thesis'],
    areAllFiles: true,
  });
  const [free, unknown] = ['special_0:1', 'special_0:2'];
  assert.deepEqual(await filesFor(free), { files: [], areAllFiles: true });
  assert.deepEqual(await filesFor(unknown), { files: [], areAllFiles: false });
  assert.deepEqual(await filesFor(), { files: [], areAllFiles: false });
});
