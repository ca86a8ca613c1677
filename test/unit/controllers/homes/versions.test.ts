// What the server does with blocks in which the copies differ. test/faults/copies/versions.rows.ts has the real programs.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ownReplicas } from '../../../../src/controllers/homes/replica.ts';
import { KeptVersions, noteDifferences } from '../../../../src/controllers/homes/versions.ts';
import { saveChoice } from '../../../../src/controllers/homes/versions-file.ts';
import type { Counterparts } from '../../../../src/reconcile/counterparts.ts';
import { MemoryHost, type Program } from '../../host/memory-host.ts';
import { clusterView, storageOn, viewNode } from '../../model/views.ts';

const blockOf = (letter = '0') => Buffer.alloc(4096, letter);
const valueIn = (args: readonly string[], key: string) =>
  args.find(each => each.startsWith(`${key}=`))?.slice(key.length + 1) ?? '';

/** The server `a` has lost its standby `b`, after a comparison has found `count` blocks. Each disk is a list of letters, one for a block. */
function afterComparison(count: number) {
  const host = new MemoryHost();
  const lab = {
    disk: Array.from({ length: count }, () => 'a'),
    /** Null for a new copy, and undefined while it is off. */
    standby: Array.from({ length: count }, () => 'b') as readonly string[] | null | undefined,
    generation: 1,
    isFull: false,
  };
  const textAt = (path = '') => Buffer.from(host.files.get(path)?.content ?? []).toString();
  const run = (args: readonly string[], from: string) => {
    const first = Number(valueIn(args, from));
    return Array.from({ length: Number(valueIn(args, 'count')) }, (_, at) => first + at);
  };
  const programs: Record<string, Program> = {
    journalctl: () => ({ stdout: `block drbd140: Out of sync: start=0, size=${8 * count} (sectors)\n` }),
    sh: args => ({
      stdout: Buffer.concat(run(args, 'skip').map(at => blockOf(lab.disk[at]))).toString('base64'),
    }),
    timeout: args => host.runNow(args.slice(3)),
    xfs_io: () => ({
      stdout: `0,147,140,0,99999,inode_7_data,,,8\nbs_ino = 7\n\tbs_gen = ${lab.generation}\n`,
    }),
    dd(args, _host, input) {
      if (lab.isFull) return { exitCode: 1, stderr: 'No space left on device' };
      if (input !== '') host.put(valueIn(args, 'of'), input);
      const source = textAt(valueIn(args, 'if')).slice(4096 * Number(valueIn(args, 'skip')));
      for (const [at, number] of run(args, 'seek').entries()) lab.disk[number] = source.charAt(4096 * at);
      return {};
    },
    mv([from = '', to = '']) {
      host.put(to, textAt(from));
      host.files.delete(from);
      return {};
    },
    rm(args) {
      for (const path of host.files.keys()) if (path.startsWith(args.at(-1) ?? '')) host.files.delete(path);
      return {};
    },
    ls: ([folder]) => ({
      stdout: [...host.files.keys()].map(path => path.replace(`${folder}/`, '')).join('\n'),
    }),
    cat: ([path]) => ({ stdout: textAt(path) }),
    mkdir: () => ({}),
    sync: () => ({}),
  };
  for (const [name, program] of Object.entries(programs)) host.programs.set(name, program);
  host.put(
    '/proc/drbd',
    `140: cs:StandAlone ro:Primary/Unknown ds:UpToDate/DUnknown   r-----\n oos:${4 * count}`,
  );
  const boot = () => host.put('/run/clusteros-home/resource-0.json', '{"folder":""}');
  boot();
  const nodes = ['a', 'b'].map(id => viewNode({ id }));
  const view = clusterView({
    self: { id: 'a', name: 'a', ip: '100.64.0.1' },
    nodes,
    storage: storageOn('a', 'b'),
  });
  const replica = ownReplicas(host, view)[0] ?? assert.fail();
  const ask = async (_peer: unknown, _name: unknown, { numbers }: { numbers: readonly number[] }) =>
    lab.standby && numbers.map(at => blockOf(lab.standby?.[at]).toString('base64'));
  const versions = new KeptVersions({ ask } as unknown as Counterparts);
  const choose = async (node: string) => {
    await saveChoice(host, node);
    if (await versions.maintain(replica)) assert.equal(await versions.maintain(replica), false);
    assert.equal(versions.status, undefined);
  };
  return {
    lab,
    host,
    replica,
    versions,
    boot,
    choose,
    mayConnect: () => versions.mayOverwriteStandby(replica),
  };
}

test('a standby is connected only once its version is saved, and choosing that undoes no write', async () => {
  const { lab, replica, versions, choose, mayConnect } = afterComparison(3);
  const { standby } = lab;
  await noteDifferences(replica);
  lab.standby = undefined;
  lab.disk[0] = 'x';
  assert.equal(await mayConnect(), false);
  lab.standby = standby;
  assert.equal(await mayConnect(), true);
  assert.deepEqual(versions.status, { kib: 8, served: 'a', other: 'b', isComplete: true });
  lab.standby = [...lab.disk];
  lab.disk[1] = 'y';
  await choose('b');
  assert.deepEqual(lab.disk, ['x', 'y', 'b']);
});

test('a block that another file has got stays as it is, even with the same content', async () => {
  const { lab, choose, mayConnect } = afterComparison(1);
  assert.equal(await mayConnect(), true);
  lab.generation += 1;
  await choose('b');
  assert.deepEqual(lab.disk, ['a']);
});

test('the standby keeps what cannot be saved until the choice, also after a reboot of the server', async () => {
  const { host, boot, choose, mayConnect } = afterComparison(1025);
  assert.equal(await mayConnect(), false);
  boot();
  host.programs.set('journalctl', () => ({}));
  assert.equal(await mayConnect(), false);
  await saveChoice(host, 'b');
  assert.equal(await mayConnect(), false, 'the failover to the chosen copy has not happened');
  await choose('a');
  assert.equal(await mayConnect(), true);
});

test('a full volume holds the standby back, but a new standby has nothing to lose', async () => {
  const full = afterComparison(1);
  full.lab.isFull = true;
  assert.equal(await full.mayConnect(), false);
  assert.match(full.versions.heldBecause ?? '', /No space left/);
  const replaced = afterComparison(1025);
  replaced.lab.standby = null;
  assert.equal(await replaced.mayConnect(), true);
});
