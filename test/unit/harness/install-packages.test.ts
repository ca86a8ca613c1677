// Tests the error messages of deploy/dev/install-packages. Does not install any packages, because that would change this computer.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { isInstalled } from '../../harness/lab/requirements.ts';

const program = fileURLToPath(new URL('../../../deploy/dev/install-packages', import.meta.url));
const options = isInstalled('dpkg-query') ? {} : { skip: 'needs Debian' };

function install(args: readonly string[]) {
  const env = { PATH: process.env.PATH ?? '', DEMO_INSTALL: '0' };
  return spawnSync(program, args, { encoding: 'utf8', env });
}

test('install-packages succeeds without output if all packages are installed', options, () => {
  const { status, stdout, stderr } = install(['bash', 'dpkg']);
  assert.deepEqual({ status, stdout, stderr }, { status: 0, stdout: '', stderr: '' });
});

test(
  'with DEMO_INSTALL=0, install-packages lists the missing packages and the command to install them',
  options,
  () => {
    const { status, stdout, stderr } = install(['--for', 'the demo', 'bash', 'no-such-package']);
    assert.equal(status, 1);
    assert.equal(stdout, '');
    assert.match(
      stderr,
      /^error: the demo needs no-such-package, but DEMO_INSTALL=0 forbids installing packages\nhint: .+\n$/,
    );
  },
);

test('install-packages fails with exit code 2 if no packages are given', options, () => {
  assert.equal(install([]).status, 2);
});
