// Tests home folders on a real NFS server that loses power while a job is using them. This needs virtual machines, because an NFS server in
// a lab would share its kernel with the clients.
import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import { exitCode } from '../../../src/cli/exit.ts';
import { clusterctl, installAgents, until, untilHealthy } from '../../harness/cluster/agent-service.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { clusterTimeoutMs } from '../../harness/image/limits.ts';
import { programsPath } from '../../harness/image/programs-disk.ts';
import type { RackMachine } from '../../harness/image/rack.ts';
import { Rack } from '../../harness/image/rack.ts';
import { missingForImage } from '../../harness/image/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';

const missing = missingForImage();
const test = testUnless(missing);

let rack: Rack;
let member: RackMachine;
let server: RackMachine;

before(async () => {
  if (missing !== undefined) return;
  rack = await Rack.build(2);
  member = rack.machine('node-a');
  server = rack.machine('node-b');
  await rack.powerOn();
});
after(() => rack?.remove());

async function control(...args: readonly string[]): Promise<string> {
  const result = await clusterctl(member, args, clusterTimeoutMs);
  assert.equal(result.exitCode, 0, `clusterctl ${args.join(' ')}: ${result.stdout}${result.stderr}`);
  return result.stdout;
}

const lines = async () =>
  Number((await exec(server, ['sh', '-c', 'wc -l < /export/lab/home/ada/log'])).trim());

test('a job writes to a home folder on the NFS server', async () => {
  await exec(server, ['mkdir', '-p', '/export/lab']);
  await server.writeFile('/etc/exports', '/export/lab *(rw,no_root_squash,no_subtree_check)\n');
  await exec(server, ['systemctl', 'restart', 'nfs-server']);
  await installAgents([member]);
  await untilHealthy(member);
  // On an emulated processor, these two commands may time out before the change is complete.
  await followDocs('clusterctl home set fs1:/export/lab', shellOn(member, '/root', `${programsPath}/bin`), {
    values: { fs1: server.ip },
    mayExitWith: exitCode.timedOut,
  });
  await clusterctl(member, ['user', 'add', 'ada'], clusterTimeoutMs);
  const isCreated = async () => (await server.run(['test', '-d', '/export/lab/home/ada'])).exitCode === 0;
  await until(member, { what: 'the home folder on the server' }, isCreated);
  const script = 'cd; while true; do date >> log; sleep 1; done';
  await exec(member, ['runuser', '-u', 'ada', '--', 'sbatch', '--chdir=/', `--wrap=${script}`]);
  await until(
    member,
    { what: 'the job to write its first lines' },
    async () => (await lines().catch(() => 0)) > 2,
  );
});

test('the job waits while the NFS server is off, and the agent keeps responding', async () => {
  const before = await lines();
  await server.powerOff();
  await until(member, { what: 'the agent to report that the server does not respond' }, async () => {
    return (await clusterctl(member, ['service', 'show', 'home'])).stdout.includes(
      '/cluster is not responding',
    );
  });
  assert.match(await control('members'), /alive/);
  await server.powerOn();
  await until(member, { what: 'the job to write more lines' }, async () => (await lines()) > before + 2);
  assert.match(await exec(member, ['squeue', '--noheader', '--format=%T']), /^RUNNING$/m);
  await untilHealthy(member);
});
