// Tests replicated home folders with the real GlusterFS: the loss of members during writes, their return, and old mounts.

import assert from 'node:assert/strict';
import { after } from 'node:test';
import { clusterctl, done, until } from '../../harness/cluster/agent-service.ts';
import { shell } from '../../harness/cluster/cluster.ts';
import { control, startMembers, untilBooted } from '../../harness/cluster/systemd-cluster.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { missingForSystemd } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSystemd(), 900_000);
let lab: Lab;
let a: Host;
let b: Host;
let c: Host;
let d: Host;
after(() => lab?.stop());

const asAda = (host: Host, script: string) =>
  host.run(['runuser', '-u', 'ada', '--', 'sh', '-c', `cd && ${script}`], { timeoutMs: 150_000 });

const partsOf = async (host: Host) =>
  JSON.parse(await control(host, 'service', 'show', 'home', '-o', 'json')).parts as readonly {
    readonly member: string;
    readonly role: string;
    readonly state: string;
    readonly detail: string;
  }[];

/** Waits until three members have complete copies, and returns the names of these members. */
async function untilCopied(host: Host): Promise<readonly string[]> {
  let copies: readonly string[] = [];
  const heals = async () =>
    (await host.run(['gluster', 'volume', 'heal', 'home', 'info'], { timeoutMs: 60_000 })).stdout;
  const explain = async () => `${await control(host, 'service', 'show', 'home')}${await heals()}`;
  await until(host, { what: 'three complete copies', explain }, async () => {
    const storage = (await partsOf(host)).filter(({ role }) => role === 'storage');
    copies = storage.map(each => each.member).sort();
    if (storage.length !== 3 || storage.some(({ state, detail }) => state !== 'ready' || detail !== ''))
      return false;
    // The last report of a member that was off also says "ready".
    return (await heals()).match(/^Status: Connected\nNumber of entries: 0$/gm)?.length === 3;
  });
  return copies;
}

test('three members get a copy', async () => {
  lab = await startMembers(4, 3);
  [a, b, c, d] = lab.hosts as [Host, Host, Host, Host];
  await control(a, 'home', 'set', 'replicated', '--yes');
  await control(a, 'user', 'add', 'ada');
  assert.deepEqual(await untilCopied(a), ['node-a', 'node-b', 'node-c']);
});

test('a machine outside the cluster cannot mount the home folders', async () => {
  const mount = await d.run(['mount', '-t', 'glusterfs', `${a.ip}:/home`, '/mnt'], {
    timeoutMs: 60_000,
  });
  assert.notEqual(mount.exitCode, 0);
});

/** Appends numbered lines to a file, and prints each number after the line has been synced. */
const writer = `import os
log = os.open("/cluster/home/ada/log", os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o600)
for n in range(10**9):
    os.write(log, b"%d\\n" % n)
    os.fsync(log)
    print(n, flush=True)
`;

test('writing continues after a member with a copy loses power, and no synced line is lost', async () => {
  a.writeFile('/opt/writer.py', writer);
  const confirmed = '/var/tmp/confirmed';
  const run = `exec python3 /opt/writer.py > ${confirmed}`;
  await done(a, ['install', '-o', 'ada', '/dev/null', confirmed]);
  a.writeFile('/opt/writer.sh', run);
  await done(a, ['systemd-run', '--uid=ada', '--unit=writer', 'sh', '/opt/writer.sh']);
  const last = async () => Number((await done(a, ['tail', '-n', '1', confirmed])) || -1);
  await until(a, { what: 'the first lines to be synced' }, async () => (await last()) > 20);
  await lab.powerOff('node-c');
  const atFailure = await last();
  await until(a, { what: 'more lines to be synced' }, async () => (await last()) > atFailure + 100);
  await lab.powerOn('node-c');
  await untilBooted(c);
  const atReturn = await last();
  await until(c, { what: 'the copy to catch up while the file is being written' }, async () => {
    return Number.parseInt(await done(c, ['wc', '-l', '/srv/clusteros/home/home/ada/log']), 10) > atReturn;
  });
  await done(a, ['systemctl', 'stop', 'writer']);
  assert.equal((await untilCopied(a)).length, 3);
  const count = (await last()) + 1;
  const sums: string[] = [];
  for (const each of [a, b, c]) {
    const copy = '/srv/clusteros/home/home/ada/log';
    const hasAll = async () => Number((await done(each, ['wc', '-l', copy])).split(' ')[0]) >= count;
    await until(a, { what: `a complete copy on ${each.name}` }, hasAll);
    sums.push(await done(each, ['sha256sum', copy]));
  }
  assert.equal(new Set(sums).size, 1, 'the copies are different');
});

test('without two of three copies, the cluster names the machines to start, and continues when one returns', async () => {
  await lab.powerOff('node-b');
  await lab.powerOff('node-c');
  await until(a, { what: 'the problem' }, async () => {
    return (await control(a, 'service', 'show', 'home')).includes(
      'the copies on node-b and node-c are unavailable',
    );
  });
  assert.notEqual((await asAda(a, 'timeout 20 touch after')).exitCode, 0);
  await lab.powerOn('node-b');
  await untilBooted(b);
  await until(
    a,
    { what: 'a new file' },
    async () => (await asAda(a, 'timeout 20 touch after')).exitCode === 0,
  );
  await lab.powerOn('node-c');
  await untilBooted(c);
  assert.equal((await untilCopied(a)).length, 3);
});

test('homes are created while the glusterd of the coordinator hangs, before and after another member takes over', async () => {
  const coordinator = async () =>
    (await partsOf(a)).find(each => each.role === 'coordinator' && each.state === 'ready')?.member ?? '';
  const hung = lab.host(await coordinator());
  await shell(hung, 'systemctl kill --signal=STOP --kill-whom=main glusterd');
  const add = async (user: string) => {
    const added = await clusterctl(a, ['user', 'add', user, '--timeout', '6m'], 400_000);
    assert.equal(added.exitCode, 0, `${added.stdout}${added.stderr}`);
    assert.equal(await shell(a, `stat -c %U /cluster/home/${user}`), `${user}\n`);
  };
  await add('bob');
  await until(a, { what: 'another coordinator', timeoutMs: 360_000 }, async () => {
    return !['', hung.name].includes(await coordinator());
  });
  await add('cleo');
  await shell(hung, 'systemctl kill --signal=CONT --kill-whom=main glusterd');
  await control(a, 'wait', '--for', 'healthy', '--timeout', '3m');
});
