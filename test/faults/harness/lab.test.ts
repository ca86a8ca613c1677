// Checks that the hosts of a lab are isolated from each other and from this computer, that network cuts work, and that a lab leaves nothing
// behind.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { createInterface } from 'node:readline';
import { after, before } from 'node:test';
import { fileURLToPath } from 'node:url';
import { missingForKernel } from '../../harness/kernel/build.ts';
import { Lab } from '../../harness/lab/lab.ts';
import { folderOf, removeLab, sweepLabs } from '../../harness/lab/leftovers.ts';
import { privateFolders } from '../../harness/lab/mount-points.ts';
import { namespaceNames } from '../../harness/lab/network.ts';
import { childrenOf, identityOf, isRunning, sendSignal } from '../../harness/lab/processes.ts';
import { missingForLab } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const missing = missingForLab();
const test = testUnless(missing, 60_000);
const holder = fileURLToPath(new URL('../../harness/fixtures/lab-holder.ts', import.meta.url));
let lab: Lab;

if (missing === undefined) {
  before(async () => {
    lab = await Lab.start({ hosts: 3 });
  });
  after(() => lab?.stop());
}

async function assertReaches(from: string, to: string, expected: boolean): Promise<void> {
  // The timeout includes the start of bash, which is slow on a busy computer. But a probe that must fail always uses the whole timeout.
  const reached = await lab.host(from).reaches(lab.host(to).ip, expected ? 10_000 : 500);
  assert.equal(reached, expected, `${from} ${reached ? 'can' : 'cannot'} reach ${to}`);
}

/** Returns the namespaces, mounts and folders that a lab has left behind. */
async function leftOf(name: string): Promise<string[]> {
  const namespaces = (await namespaceNames()).filter(each => each.startsWith(`${name}-`));
  const mounts = readFileSync('/proc/self/mounts', 'utf8').split('\n');
  const folder = folderOf(name);
  return [
    ...namespaces,
    ...mounts.filter(line => line.includes(name)),
    ...(existsSync(folder) ? [folder] : []),
  ];
}

async function startHolder(flags: readonly string[]) {
  const held = spawn(process.execPath, [holder, ...flags], { stdio: ['ignore', 'pipe', 'inherit'] });
  const [line] = (await once(createInterface({ input: held.stdout }), 'line')) as [string];
  const { name, pids } = JSON.parse(line) as { name: string; pids: number[] };
  assert.ok(pids.every(pid => identityOf(pid) !== undefined));
  return { held, name, pids };
}

function commandOf(pid: number): string {
  return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
}

test('all hosts can reach each other at their tailnet addresses', async () => {
  for (const from of lab.hosts) for (const to of lab.hosts) await assertReaches(from.name, to.name, true);
});

test('each host has its own host name, and the host name of this computer does not change', async () => {
  const before = hostname();
  for (const host of lab.hosts) assert.equal((await host.run(['uname', '-n'])).stdout, `${host.name}\n`);
  assert.equal(hostname(), before);
});

test('a host sees only its own processes, and its PID 1 reaps orphaned processes', async () => {
  const host = lab.host('node-a');
  await host.run(['bash', '-c', '(setsid sleep 0.05 &) ; (setsid true &)']);
  const states = async () =>
    (await host.run(['ps', '-e', '-o', 'pid=,stat=,comm='])).stdout.trim().split('\n');
  await waitFor(async () => !(await states()).some(line => /\sZ/.test(line)), {
    what: 'all zombies to be reaped',
  });
  const first = (await states())[0] ?? '';
  assert.match(first, /^\s*1 \S+\s+bash$/);
  assert.ok((await states()).length < 6, (await states()).join('\n'));
});

test('the private files of a host are not visible on other hosts or on this computer', async () => {
  for (const folder of [...privateFolders, '/run']) {
    lab.host('node-a').writeFile(`${folder}/of-a`, 'mine');
    assert.equal((await lab.host('node-a').run(['cat', `${folder}/of-a`])).stdout, 'mine\n');
    assert.notEqual((await lab.host('node-b').run(['test', '-e', `${folder}/of-a`])).exitCode, 0, folder);
    assert.equal(existsSync(`${folder}/of-a`), false, folder);
  }
  assert.throws(() => lab.host('node-a').writeFile('/etc/hosts', ''), /not private to node-a/);
});

test('a cut between two hosts silently drops packets in both directions, and does not affect a third host', async () => {
  await lab.cut('node-a', 'node-b');
  await assertReaches('node-a', 'node-b', false);
  await assertReaches('node-b', 'node-a', false);
  await assertReaches('node-a', 'node-c', true);
  await assertReaches('node-b', 'node-c', true);
  await lab.heal();
  await assertReaches('node-a', 'node-b', true);
});

test('a one-way cut does not drop packets in the other direction', async () => {
  const [a, b] = [lab.host('node-a'), lab.host('node-b')];
  await lab.cutOneWay('node-a', 'node-b');
  const listen = `const s = require('node:dgram').createSocket('udp4');
    s.on('message', m => console.log(String(m).trim())); s.bind(9000, () => console.log('bound'));`;
  const [atA, atB] = await Promise.all([a, b].map(host => host.spawn([process.execPath, '-e', listen])));
  assert.ok(atA && atB);
  const isBound = () => atA.stdout.includes('bound') && atB.stdout.includes('bound');
  await waitFor(isBound, { what: 'both hosts to listen' });
  await a.run(['bash', '-c', `echo from-a > /dev/udp/${b.ip}/9000`]);
  await b.run(['bash', '-c', `echo from-b > /dev/udp/${a.ip}/9000`]);
  await waitFor(() => atA.stdout.includes('from-b'), { what: 'the packet from node-b' });
  assert.deepEqual(atB.stdout, ['bound']);
  await lab.heal();
  await a.run(['bash', '-c', `echo healed > /dev/udp/${b.ip}/9000`]);
  await waitFor(() => atB.stdout.includes('healed'), { what: 'the packet after the cut' });
  for (const child of [atA, atB]) child.kill('SIGKILL');
  assert.deepEqual(await atA.exited, { exitCode: 137, signal: 'SIGKILL' });
});

test('an isolated host cannot reach other hosts until `heal` is called', async () => {
  await lab.isolate('node-c');
  await assertReaches('node-c', 'node-a', false);
  await assertReaches('node-b', 'node-c', false);
  await assertReaches('node-a', 'node-b', true);
  await lab.heal();
  await assertReaches('node-c', 'node-a', true);
});

test('a power cut does not close connections, and the host returns with its disk', async () => {
  const [a, b] = [lab.host('node-a'), lab.host('node-b')];
  const serve = `require('node:net').createServer(s => s.resume()).listen(9001, () => console.log('listens'));`;
  const server = await b.spawn([process.execPath, '-e', serve]);
  await waitFor(() => server.stdout.includes('listens'), { what: 'the server to listen' });
  const dial = `const s = require('node:net').connect(9001, '${b.ip}', () => console.log('open'));
    for (const e of ['end', 'error', 'close']) s.on(e, () => console.log(e));`;
  const client = await a.spawn([process.execPath, '-e', dial]);
  await waitFor(() => client.stdout.includes('open'), { what: 'the connection to be established' });
  b.writeFile('/var/lib/clusteros/kept', 'still here');
  await lab.powerOff('node-b');
  assert.equal(b.isOn, false);
  assert.equal(isRunning(server.process ?? { pid: 0, startTicks: '' }), false);
  await assertReaches('node-a', 'node-b', false);
  await lab.powerOn('node-b');
  await assertReaches('node-a', 'node-b', true);
  assert.deepEqual(client.stdout, ['open']);
  assert.equal((await b.run(['cat', '/var/lib/clusteros/kept'])).stdout, 'still here\n');
  client.kill('SIGKILL');
});

test('a signal reaches the process on the host, and the exit status shows the signal', async () => {
  const child = await lab.host('node-a').spawn(['sleep', '1000']);
  const { pid } = child;
  await waitFor(() => readFileSync(`/proc/${pid}/comm`, 'utf8') === 'sleep\n', {
    what: 'the program to start',
  });
  child.kill('SIGSTOP');
  await waitFor(() => / T /.test(readFileSync(`/proc/${pid}/stat`, 'utf8')), { what: 'the process to stop' });
  child.kill('SIGCONT');
  child.kill('SIGTERM');
  assert.deepEqual(await child.exited, { exitCode: 143, signal: 'SIGTERM' });
  assert.equal(identityOf(pid), undefined);
  assert.equal(child.kill('SIGKILL'), false);
});

test('a command that takes too long is killed, and the error contains its output', async () => {
  const slow = lab.host('node-a').run(['bash', '-c', 'echo so far; exec sleep 1000'], { timeoutMs: 3000 });
  await assert.rejects(slow, /timed out after 3000 ms: so far/);
});

for (const mode of [[], ['--may-be-kept'], ['--may-be-kept', '--own-kernel']])
  (mode.includes('--own-kernel') ? testUnless(missingForKernel()) : test)(
    `nothing is left of a lab after its process was killed ${mode}`.trimEnd(),
    async () => {
      const { held, name, pids } = await startHolder(mode);
      held.kill('SIGKILL');
      const look = async () =>
        (await leftOf(name)).length === 0 && pids.every(pid => identityOf(pid) === undefined);
      await waitFor(look, { what: `all parts of ${name} to be removed` });
    },
  );

test('a kept lab survives the end of its process and the cleanup of other labs', async () => {
  const { held, name, pids } = await startHolder(['--may-be-kept', '--keep']);
  held.kill('SIGKILL');
  await once(held, 'exit');
  await sweepLabs();
  assert.ok(pids.every(pid => identityOf(pid) !== undefined));
  await removeLab(name);
  assert.deepEqual(await leftOf(name), []);
  await waitFor(() => pids.every(pid => identityOf(pid) === undefined), {
    what: 'the processes of the kept lab to end',
  });
});

test('the next lab cleans up if both the process of a lab and its janitor were killed', async () => {
  const { held, name } = await startHolder(['--may-be-kept']);
  const janitor = childrenOf(held.pid ?? 0).find(({ pid }) => commandOf(pid).includes('janitor.ts'));
  assert.ok(janitor);
  sendSignal(janitor, 'SIGKILL');
  held.kill('SIGKILL');
  await once(held, 'exit');
  assert.notDeepEqual(await leftOf(name), []);
  assert.ok((await sweepLabs()).includes(name));
  assert.deepEqual(await leftOf(name), []);
});
