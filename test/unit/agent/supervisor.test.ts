// Tests notifications to systemd with a fake systemd-notify.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { systemdNotifierFrom } from '../../../src/agent/commands/systemd-notify.ts';
import { nextPublished } from '../../harness/next-published.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';
import { waitFor } from '../../harness/wait-for.ts';

/** Puts a fake systemd-notify first in the PATH. `calls` returns the arguments of its calls. */
async function fakeNotify(t: TestContext, exitCode = 0) {
  const folder = await temporaryFolder(t);
  const log = join(folder, 'log');
  writeFileSync(log, '');
  const script = `#!/bin/sh\necho "$*" >> ${log}\nexit ${exitCode}\n`;
  writeFileSync(join(folder, 'systemd-notify'), script, { mode: 0o755 });
  const { PATH } = process.env;
  process.env.PATH = `${folder}:${PATH}`;
  t.after(() => {
    process.env.PATH = PATH;
  });
  const calls = () => readFileSync(log, 'utf8').split('\n').filter(Boolean);
  const until = (isDone: () => boolean) =>
    waitFor(isDone, { what: 'the calls', explain: () => calls().join() });
  return { calls, until };
}

test('the agent reports its readiness and status to systemd', async t => {
  const { calls, until } = await fakeNotify(t);
  const systemd = systemdNotifierFrom({ NOTIFY_SOCKET: '/run/systemd/notify' }, assert.fail);
  systemd.ready();
  systemd.status('waiting for the tailnet');
  await until(() => calls().length === 2);
  assert.deepEqual(calls().toSorted(), ['--ready', '--status=waiting for the tailnet']);
  systemd.close();
});

test('the ready message is repeated until systemd receives it', async t => {
  const { calls, until } = await fakeNotify(t, 1);
  const systemd = systemdNotifierFrom({ NOTIFY_SOCKET: '/x' }, () => {});
  systemd.ready();
  await until(() => calls().length === 2);
  systemd.close();
});

test('the watchdog is notified several times per period', async t => {
  const { calls, until } = await fakeNotify(t);
  const systemd = systemdNotifierFrom({ NOTIFY_SOCKET: '/x', WATCHDOG_USEC: '90000' }, assert.fail);
  await until(() => calls().filter(each => each === 'WATCHDOG=1').length >= 3);
  systemd.close();
});

test('systemd-notify does not run without systemd, and its failure is reported only once', async t => {
  const { calls, until } = await fakeNotify(t, 1);
  systemdNotifierFrom({}, assert.fail).ready();
  const problems: string[] = [];
  const systemd = systemdNotifierFrom({ NOTIFY_SOCKET: '/x' }, why => problems.push(why));
  systemd.ready();
  await until(() => problems.length === 1);
  assert.equal(calls().length, 1);
  const started = nextPublished('child_process');
  systemd.status('again');
  await once((await started).process, 'close');
  assert.equal(calls().length, 2);
  assert.equal(problems.length, 1);
});
