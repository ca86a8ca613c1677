// Tests user management on three members with systemd: accounts, SSH logins, jobs, new members, and the removal of users and members.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { installAgents, until } from '../../harness/cluster/agent-service.ts';
import { startCluster } from '../../harness/cluster/start.ts';
import { control } from '../../harness/cluster/systemd-cluster.ts';
import { exec } from '../../harness/exec.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { missingForSystemd } from '../../harness/lab/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSystemd(), 600_000);
let lab: Lab;
let a: Host;
let b: Host;
let c: Host;
let d: Host;
after(() => lab?.stop());

const keyFile = '/root/ada';

function ssh(from: Host, user: string, to: Host, ...argv: readonly string[]) {
  const options = ['-o', 'StrictHostKeyChecking=no', '-o', 'BatchMode=yes', '-o', 'ConnectTimeout=5'];
  return from.run(['ssh', '-i', keyFile, ...options, `${user}@${to.ip}`, ...argv], { timeoutMs: 20_000 });
}

test('a new user has the same UID on all members, and can log in with an SSH key', async () => {
  lab = await startCluster({ hosts: 4, members: 3, runsCheckout: true });
  [a, b, c, d] = lab.hosts as [Host, Host, Host, Host];
  await exec(a, ['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-C', 'ada@laptop', '-f', keyFile]);
  const text = await control(
    a,
    'user',
    'add',
    'ada',
    '--ssh-key',
    `${keyFile}.pub`,
    '--group',
    'video',
    'lab',
  );
  assert.match(text, /^user ada is new: UID 20000, .*SSH keys: ada@laptop$/m);
  for (const each of [a, b, c]) {
    const { stdout, stderr } = await ssh(a, 'ada', each, 'id; stat -c "%U %a" ~');
    assert.match(
      stdout,
      /^uid=20000\(ada\) gid=20000\(ada\) groups=20000\(ada\),44\(video\),20001\(lab\)\nada 710\n$/,
      stderr,
    );
  }
  assert.match(await exec(a, ['getent', 'shadow', 'ada']), /^ada:\*:/, 'the user has a password');
});

test('the user can run a job on all members', async () => {
  const { stdout, stderr } = await ssh(a, 'ada', b, 'srun --mem=10 -N3 id -un');
  assert.equal(stdout, 'ada\nada\nada\n', stderr);
});

test('a new member gets the existing users', async () => {
  await installAgents([d], [a]);
  await until(
    d,
    { what: 'ada to log in to the new machine' },
    async () => (await ssh(a, 'ada', d, 'true')).exitCode === 0,
  );
});

test('after a user is removed, the login and the processes are gone, but the home folder is kept', async () => {
  await exec(b, ['systemd-run', '--uid=ada', '--unit=busy', 'sleep', '1000']);
  await control(a, 'user', 'remove', 'ada', '--yes');
  assert.equal((await ssh(a, 'ada', b, 'true')).exitCode, 255);
  assert.equal((await b.run(['id', 'ada'])).exitCode, 1);
  assert.equal((await b.run(['pgrep', '--uid', '20000'])).exitCode, 1);
  assert.equal(await exec(b, ['stat', '-c', '%u', '/cluster/home/ada']), '20000\n');
  assert.match(
    await control(a, 'user', 'add', 'bea', '--ssh-key', `${keyFile}.pub`),
    /UID 20002/,
    'the new user did not get a new UID',
  );
});

test('a member that is removed from the cluster loses the users of the cluster, but keeps its local users', async () => {
  await exec(d, ['useradd', 'own']);
  await control(a, 'member', 'remove', 'node-d', '--force', '--yes', '--no-rotate');
  await until(d, { what: 'bea to be deleted' }, async () => (await d.run(['id', 'bea'])).exitCode === 1);
  assert.match(await exec(d, ['id', 'own']), /own/);
  assert.equal((await ssh(a, 'bea', d, 'true')).exitCode, 255);
});
