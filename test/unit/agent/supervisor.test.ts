// Tests notifications to systemd, with Python in its place because Node.js has no such sockets.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { systemdNotifierFrom } from '../../../src/agent/commands/systemd-notify.ts';
import { missingFor } from '../../harness/lab/requirements.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const test = testUnless(missingFor({ python3: 'python3' }));

const receiver = `import socket, sys
s = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
s.bind(sys.argv[1].replace('@', chr(0)))
print('bound', flush=True)
while True: print(s.recv(4096).decode(), flush=True)`;

/** Resolves with a function that waits until the messages so far match. */
async function listen(t: TestContext, path: string) {
  const child = spawn('python3', ['-c', receiver, path]);
  t.after(() => child.kill());
  let text = '';
  child.stdout.on('data', chunk => {
    text += chunk;
  });
  const until = (pattern: RegExp) =>
    waitFor(() => pattern.test(text), { what: String(pattern), explain: () => text });
  await until(/^bound/);
  return until;
}

test('the agent reports its readiness and status to systemd', async t => {
  const path = join(await temporaryFolder(t), 'notify');
  const until = await listen(t, path);
  const systemd = systemdNotifierFrom({ NOTIFY_SOCKET: path }, assert.fail);
  systemd.ready();
  systemd.status('waiting\nREADY=1');
  await until(/^bound\nREADY=1\nSTATUS=waiting READY=1\n$/);
  systemd.close();
});

test('the ready message is repeated until systemd receives it, and a failure is reported only once', async t => {
  const path = join(await temporaryFolder(t), 'notify');
  const problems: string[] = [];
  const systemd = systemdNotifierFrom({ NOTIFY_SOCKET: path }, why => problems.push(why));
  systemd.ready();
  systemd.status('again');
  assert.deepEqual(problems, [`cannot notify systemd: cannot send to ${path}: ENOENT`]);
  await (await listen(t, path))(/READY=1/);
  systemd.close();
});

test('the watchdog is notified several times per period, also at an abstract address', async t => {
  const path = `@clusteros-test-${process.pid}`;
  const until = await listen(t, path);
  const systemd = systemdNotifierFrom({ NOTIFY_SOCKET: path, WATCHDOG_USEC: '90000' }, () => {});
  await until(/(WATCHDOG=1\n){3}/);
  systemd.close();
});

test('nothing is sent without systemd', () => systemdNotifierFrom({}, assert.fail).ready());
