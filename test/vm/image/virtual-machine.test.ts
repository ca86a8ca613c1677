// Tests the virtual machines without an agent. If these tests pass, a failure of another test is probably not caused by the test
// environment.
import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { Rack } from '../../harness/image/rack.ts';
import { missingForImage } from '../../harness/image/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';

const missing = missingForImage();
const test = testUnless(missing);
let rack: Rack;
before(async () => {
  if (missing !== undefined) return;
  rack = await Rack.build(2);
  await rack.powerOn();
});
after(() => rack?.remove());

test('a machine runs Debian 12 with its own systemd and cgroup v2', async () => {
  const [a] = rack.machines;
  const words = await a?.run([
    'sh',
    '-c',
    '. /etc/os-release; echo $VERSION_ID; cat /proc/1/comm; stat -fc %T /sys/fs/cgroup',
  ]);
  assert.deepEqual(words, { exitCode: 0, stdout: '12\nsystemd\ncgroup2fs\n', stderr: '' });
});

test('a command gets its arguments, input and environment unchanged, and its output and exit code are returned', async () => {
  const script = 'cat; printf "%s|" "$@" "$WISH"; echo no >&2; exit 3';
  const argv = ['sh', '-c', script, 'sh', "it's", 'a  b', '$HOME'];
  const result = await rack.machine('node-a').run(argv, { input: 'in\n', env: { WISH: '*' } });
  assert.deepEqual(result, { exitCode: 3, stdout: "in\nit's|a  b|$HOME|*|\n", stderr: 'no\n' });
});

test('a command that takes too long is killed', async () => {
  await assert.rejects(
    rack.machine('node-a').run(['sleep', '60'], { timeoutMs: 1_000 }),
    /timed out after 1000 ms/,
  );
});

test('machines can only reach each other, and their network has the MTU of a tailnet', async () => {
  const a = rack.machine('node-a');
  const ping = (size: number, ip: string) =>
    a.run(['ping', '-c1', '-W5', '-Mdo', '-s', String(size), ip]).then(({ exitCode }) => exitCode);
  assert.equal(await ping(1280 - 28, '100.64.0.2'), 0);
  assert.notEqual(await ping(1281 - 28, '100.64.0.2'), 0);
  assert.notEqual(await ping(56, '192.0.2.1'), 0);
});

test('a machine can shut down cleanly, and synced data survives a power cut', async () => {
  const [a, b] = [rack.machine('node-a'), rack.machine('node-b')];
  await b.run(['sh', '-c', 'echo kept > /root/note; sync /root/note']);
  await Promise.all([a.shutDown(), b.powerOff()]);
  assert.deepEqual([a.isOn, b.isOn], [false, false]);
  assert.match(a.logTail(), /Power down|reboot: /);
  await b.powerOn();
  assert.equal((await b.run(['cat', '/root/note'])).stdout, 'kept\n');
});
