// What the members say about the three copies, and when one of them may go. test/faults/home/copies.test.ts uses the real GlusterFS.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renumbering, whoWouldMissAChange } from '../../../src/integrations/gluster/addresses.ts';
import { Comparison } from '../../../src/integrations/gluster/comparison.ts';
import { copiesProblem } from '../../../src/integrations/gluster/copies.ts';
import { checkDisk } from '../../../src/integrations/gluster/disk.ts';
import type { HealStatus } from '../../../src/integrations/gluster/gluster.ts';
import { missingOwnerStep } from '../../../src/integrations/gluster/owner.ts';
import { removalDisruption } from '../../../src/integrations/gluster/placement.ts';
import type { Condition } from '../../../src/model/report.ts';
import type { MemberState } from '../../../src/model/view.ts';
import { readyReport } from '../../../src/reconcile/reconciler.ts';
import { MemoryHost } from '../integrations/memory-host.ts';
import { clusterView, viewNode } from '../integrations/views.ts';

const ready = readyReport('home', 'storage');

/** The storage members with the conditions of their copies, as `a` sees them. */
function viewOf(
  conditions: Readonly<Record<string, readonly Condition[]>>,
  states: Readonly<Record<string, MemberState>> = {},
) {
  const ids = Object.keys(conditions);
  return clusterView({
    self: { id: 'a', name: 'a', ip: '100.64.0.1' },
    nodes: ids.map(id =>
      viewNode({
        id,
        state: states[id] ?? 'alive',
        reports: [{ ...ready, conditions: ['copy', ...(conditions[id] ?? [])] }],
      }),
    ),
    assignments: ids.map((node, token) => ({ service: 'home', role: 'storage', node, token })),
    settings: { home: { version: 1, settings: { storage: 'replicated' } } },
  });
}

const whole = { a: [], b: [], c: [] };

test('a missing copy is reported until its replacement has had all files', () => {
  assert.match(copiesProblem(viewOf({ a: [], b: [] })), /only two copies/);
  assert.match(copiesProblem(viewOf({ ...whole, c: ['rebuilding'] })), /on c is still being built/);
  assert.deepEqual(
    [whole, { a: [] }].map(each => copiesProblem(viewOf(each))),
    ['', ''],
  );
});

test('while the copies are incomplete, a member that is not known to be gone cannot be removed', () => {
  for (const state of ['alive', 'degraded', 'suspect'] as const)
    for (const reporter of ['a', 'b'])
      assert.match(
        removalDisruption(viewOf({ ...whole, [reporter]: ['incomplete'] }, { a: state }), 'a')?.text ?? '',
        /the only copy of some files/,
      );
  for (const state of ['degraded', 'suspect'] as const)
    assert.equal(removalDisruption(viewOf(whole, { a: state }), 'a'), undefined);
  assert.equal(removalDisruption(viewOf({ ...whole, b: ['incomplete'] }, { a: 'dead' }), 'a'), undefined);
  const rebuilding = { ...whole, c: ['incomplete', 'rebuilding'] } as const;
  assert.match(
    removalDisruption(viewOf(rebuilding, { a: 'dead' }), 'a')?.text ?? '',
    /one of the last two copies/,
  );
  assert.equal(removalDisruption(viewOf(rebuilding), 'c'), undefined);
});

/** Compares the copies once a minute, and returns the reason of each report. `undefined` is a query that fails. */
async function reasonsAfter(results: readonly (Partial<HealStatus> | undefined)[]): Promise<string> {
  const comparison = new Comparison();
  const reasons: string[] = [];
  for (const [minute, result] of results.entries()) {
    const ask = async () => ({
      files: 0,
      hasSplitBrain: false,
      offline: [],
      ...(result ?? assert.fail('no answer')),
    });
    const view = { ...viewOf(whole), wallMs: minute * 60_000 };
    reasons.push((await comparison.addTo(new MemoryHost(), view, ready, ask)).reason || '-');
  }
  return reasons.join(' ');
}

test('a heal that never ends, a copy that never answers and a query that keeps failing are reported', async () => {
  for (const bad of [{ files: 1 }, { offline: ['100.64.0.3'] }])
    assert.equal(await reasonsAfter([bad, bad, bad, bad, {}, bad]), '- - - copies-differ - -');
  assert.equal(
    await reasonsAfter([undefined, undefined, undefined, undefined, {}]),
    '- - - copies-unknown -',
  );
});

test('a copy follows its machine to a new address, and leaves an address that another installation has', () => {
  const place = (id: string, last: number) => ({ id, ip: `10.0.0.${last}` });
  const copies = [place('aaaa', 1), place('bbbb', 2), place('cccc', 3)];
  const changes = (...members: ReturnType<typeof place>[]) => [...renumbering(copies, members)].join(' ');
  assert.equal(changes(...copies), '');
  assert.equal(changes(place('aaaa', 1), place('dddd', 4)), '');
  assert.equal(changes(place('aaaa', 2), place('bbbb', 1)), '10.0.0.1,10.0.0.2 10.0.0.2,10.0.0.1');
  assert.match(changes(place('dddd', 3)), /^10.0.0.3,192\.0\.2\.\d+$/);
});

test('the volume is not changed while a member still has the old address of a copy', async () => {
  const host = new MemoryHost();
  host.programs.set('gluster', () => ({ stdout: '<cliOutput><opRet>0</opRet></cliOutput>' }));
  host.put('/var/lib/glusterd/vols/home/bricks/b', 'uuid=bbbb\nhostname=10.0.0.22\n');
  const lateWith = (ip: string) => {
    const known = viewOf({ a: [], b: [] });
    const reports = [{ ...ready, status: { storageId: 'bbbb', copyIds: ['bbbb'], copyIps: [ip] } }];
    const nodes = known.nodes.map(node => ({ ...node, reports, ip: node.id }));
    return whoWouldMissAChange(host, { ...known, nodes }, ['b']);
  };
  assert.deepEqual([await lateWith('10.0.0.2'), await lateWith('10.0.0.22')], ['b', undefined]);
});

test('the copy of an earlier installation is used only while the other members still count on it', async () => {
  const filesAfter = async (copyIds: readonly string[]) => {
    const host = new MemoryHost();
    host.programs.set('systemctl', () => ({}));
    host.put('/srv/clusteros/member', 'old');
    host.put('/srv/clusteros/home/file', '');
    host.put('/var/lib/glusterd/glusterd.info', 'UUID=aaaa\n');
    host.put('/var/lib/glusterd/vols/home/bricks/own', 'uuid=aaaa\nhostname=100.64.0.1\n');
    const known = viewOf(whole);
    const reports = [{ ...ready, conditions: ['copy'] as const, status: { copyIds } }];
    const view = { ...known, nodes: known.nodes.map(node => ({ ...node, reports })) };
    await (await missingOwnerStep(host, view))?.run(host);
    assert.equal(await missingOwnerStep(host, view), undefined);
    return [...host.files.keys()].filter(path => path.endsWith('/file'));
  };
  assert.deepEqual(await filesAfter(['aaaa', 'bbbb']), ['/srv/clusteros/home/file']);
  assert.deepEqual(await filesAfter(['dddd', 'bbbb']), ['/srv/clusteros/home.former-old/file']);
});

test("the disk that has this member's copy is refused, and one from an interrupted move is accepted", async () => {
  const id = 'ab'.repeat(16);
  const check = (label: string) => {
    const host = new MemoryHost();
    const disk = { path: '/dev/sdb', type: 'disk', size: 2 ** 40, ro: false, model: null, mountpoint: null };
    host.programs.set('lsblk', () => ({ stdout: JSON.stringify({ blockdevices: [disk] }) }));
    host.programs.set('blkid', () => ({
      stdout: `LABEL=${label}\nUUID=abababab-abab-abab-abab-abababababab\nTYPE=ext4\n`,
    }));
    return checkDisk(host, id, '/dev/sdb', 0);
  };
  await assert.rejects(check('clusteros-home'), /has this member's copy/);
  await assert.rejects(check('renamed'), /is not empty/);
  assert.match(await check('clusteros-new'), /^\/dev\/sdb/);
});
