// Tests the scripts that SLURM runs on each machine, in a real shell.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { jobFiles, networkOf } from '../../../../src/integrations/slurm/config/job-files.ts';

test('the network contains all members', () => {
  assert.equal(networkOf(['100.64.0.1', '100.127.3.9']), '100.64.0.0/10');
  assert.equal(networkOf(['192.168.1.10', '192.168.1.20', '192.168.1.30']), '192.168.1.0/27');
  assert.equal(networkOf(['10.0.0.7']), '10.0.0.7/32');
  assert.equal(networkOf(['10.0.0.7', '192.168.1.1']), '0.0.0.0/0');
});

test('a task uses the network of the members, unless its environment selects another one', () => {
  const all = jobFiles({ ips: ['100.64.0.1', '100.127.3.9'], device: 'tailscale0', confines: false });
  const prolog = all.find(({ path }) => path.endsWith('task-prolog'));
  assert.ok(prolog);
  const run = (env: NodeJS.ProcessEnv) => spawnSync('sh', ['-c', prolog.text], { env, encoding: 'utf8' });
  assert.match(run({}).stdout, /^export OMPI_MCA_btl_tcp_if_include=100\.64\.0\.0\/10$/m);
  assert.match(run({}).stdout, /^export OMPI_MCA_btl_tcp_disable_family=6$/m);
  const chosen = {
    UCX_NET_DEVICES: 'eth1',
    GLOO_SOCKET_IFNAME: 'eth1',
    NCCL_SOCKET_IFNAME: 'eth1',
    TP_SOCKET_IFNAME: 'eth1',
  };
  const own = run({ OMPI_MCA_btl_tcp_if_exclude: 'lo', ...chosen });
  assert.deepEqual(
    [own.stdout, own.stderr, own.status],
    ['export SLURM_TMPDIR=/tmp\nexport CLUSTEROS_INTERFACE=tailscale0\n', '', 0],
  );
  const inherited = run({ ...chosen, CLUSTEROS_INTERFACE: 'eth1' });
  assert.match(
    inherited.stdout,
    /^export GLOO_SOCKET_IFNAME=tailscale0$/m,
    "another node's default is replaced",
  );
});

test("a user's own file of settings outranks the network of the members", () => {
  using home = mkdtempDisposableSync(join(tmpdir(), 'clusteros-home-'));
  mkdirSync(join(home.path, '.openmpi'));
  writeFileSync(join(home.path, '.openmpi/mca-params.conf'), 'btl_tcp_if_exclude = lo\n');
  writeFileSync(join(home.path, '.nccl.conf'), 'NCCL_SOCKET_IFNAME=eth1\n');
  const prolog = jobFiles({ ips: ['100.64.0.1'], device: 'tailscale0', confines: false }).find(({ path }) =>
    path.endsWith('task-prolog'),
  );
  const { stdout } = spawnSync('sh', ['-c', prolog?.text ?? ''], {
    env: { HOME: home.path },
    encoding: 'utf8',
  });
  assert.match(stdout, /GLOO_SOCKET_IFNAME/);
  assert.doesNotMatch(stdout, /OMPI|NCCL/);
});

test("a link in place of the mark of a missing folder neither stops a job nor overwrites its owner's file", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'project-'));
  const [mark, thesis] = [join(folder.path, '.clusteros-missing-folder'), join(folder.path, 'thesis')];
  const all = jobFiles({ ips: ['100.64.0.1'], device: 'tailscale0', confines: true });
  const prolog = all.find(({ path }) => path.endsWith('task-prolog'));
  assert.ok(prolog);
  const start = () => spawnSync('sh', ['-c', prolog.text], { cwd: folder.path, env: { SLURM_JOB_ID: '1' } });
  writeFileSync(thesis, 'only copy');
  symlinkSync(thesis, mark);
  assert.equal(start().status, 0);
  assert.equal(readFileSync(thesis, 'utf8'), 'only copy');
  rmSync(mark);
  writeFileSync(mark, '');
  assert.equal(start().status, 1);
});
