// Tests deploy/chrony/time-servers with a fake chronyc. For a test with chrony and a real network, see test/vm/wifi.test.ts.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

const program = join(import.meta.dirname, '../../../deploy/chrony/time-servers');

test('time servers from the network are passed to chrony, and invalid names are ignored', t => {
  const folder = mkdtempSync(join(tmpdir(), 'clusteros-time-'));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'chronyc'), `#!/bin/sh\necho "$@" >> ${folder}/asked\n`, { mode: 0o755 });
  const named = (state: string) => {
    writeFileSync(join(folder, 'state'), `OPER_STATE=routable\nDNS=10.0.0.1\n${state}`);
    const env = { PATH: `${folder}:${process.env.PATH}` };
    execFileSync(program, [join(folder, 'state'), folder, '0'], { env });
    return readFileSync(join(folder, 'networkd.sources'), 'utf8');
  };
  const both = 'server 10.0.0.5 iburst\nserver time.lab iburst\n';
  assert.equal(named('NTP=10.0.0.5 time.lab\n'), both);
  assert.equal(named('NTP=10.0.0.5 time.lab\n'), both);
  assert.equal(named('NTP=10.0.0.5 a;b refclock\tPPS $(id)\n'), 'server 10.0.0.5 iburst\n');
  assert.equal(named(''), '');
  assert.equal(readFileSync(join(folder, 'asked'), 'utf8'), 'reload sources\nonoffline\n'.repeat(4));
  // If chrony is not running, it reads the file at its next start.
  writeFileSync(join(folder, 'chronyc'), '#!/bin/sh\nexit 1\n');
  assert.equal(named('NTP=10.0.0.5\n'), 'server 10.0.0.5 iburst\n');
  assert.deepEqual(
    readdirSync(folder).filter(name => name.startsWith('networkd')),
    ['networkd.sources'],
  );
});

test('if the time servers change during an update, the change is also passed to chrony', t => {
  const folder = mkdtempSync(join(tmpdir(), 'clusteros-time-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const [state, later] = [join(folder, 'state'), join(folder, 'later')];
  writeFileSync(state, 'OPER_STATE=degraded\n');
  writeFileSync(later, 'OPER_STATE=routable\nNTP=10.0.0.5\n');
  const chronyc = `#!/bin/sh\necho "$@" >> ${folder}/asked\nif [ -e ${later} ]; then mv ${later} ${state}; fi\n`;
  writeFileSync(join(folder, 'chronyc'), chronyc, { mode: 0o755 });
  execFileSync(program, [state, folder, '0'], { env: { PATH: `${folder}:${process.env.PATH}` } });
  assert.equal(readFileSync(join(folder, 'networkd.sources'), 'utf8'), 'server 10.0.0.5 iburst\n');
  assert.equal(readFileSync(join(folder, 'asked'), 'utf8'), 'reload sources\nonoffline\n'.repeat(2));
});
