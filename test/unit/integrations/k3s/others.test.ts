// Tests that ClusterOS never changes a k3s that it did not install, and that a removed machine stops its own k3s and deletes the secrets.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { files, folders } from '../../../../src/integrations/k3s/names.ts';
import { faultOf, reportText } from '../../../../src/model/report.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { K3sBench, markFile, readyBench } from './bench.ts';

/** Creates a machine with a k3s that ClusterOS did not install. */
function foreignHost(): MemoryHost {
  const host = new MemoryHost();
  host.put(`${folders.members}/wal`, 'of somebody else');
  host.put(files.kubeletCertificate, 'of somebody else');
  host.put('/etc/rancher/k3s/config.yaml', 'token: theirs\n');
  return host;
}

test('a machine with a foreign k3s gets no role, and reports why', async () => {
  const bench = await readyBench(1);
  const host = foreignHost();
  const before = [...host.files];
  const borea = await bench.add('borea', host);
  assert.deepEqual(borea.capabilities, []);
  await bench.rounds(5);
  assert.deepEqual(bench.having('agent'), []);
  assert.equal(borea.reports[0]?.state, 'absent');
  assert.match(reportText(borea.reports[0]), /not set up by ClusterOS.*k3s-uninstall\.sh/);
  assert.deepEqual([...host.files], before, 'no file has changed');
  assert.deepEqual(
    host.commands.filter(each => !each.startsWith('k3s --version')),
    [],
  );
});

test('a foreign k3s is not changed, even if it was installed after the agent had started', async () => {
  const bench = new K3sBench();
  const host = foreignHost();
  const files0 = [...host.files];
  for (const [path] of files0) host.files.delete(path);
  const atlas = await bench.add('atlas', host);
  for (const [path, file] of files0) host.files.set(path, file);
  await bench.rounds(5);
  assert.equal(faultOf(atlas.reports.find(({ role }) => role === 'server')) ?? '', 'foreign-k3s');
  assert.deepEqual(bench.k3s.founders, []);
  assert.equal(host.text(files.config), '');
});

test('a ClusterOS cluster does not use the k3s of another ClusterOS cluster', async () => {
  const bench = new K3sBench();
  const host = foreignHost();
  host.put(markFile, JSON.stringify({ clusterId: 'former', kind: 'server', token: 3, startedWith: '' }));
  const atlas = await bench.add('atlas', host);
  await bench.rounds(5);
  assert.equal(faultOf(atlas.reports.find(({ role }) => role === 'server')) ?? '', 'foreign-k3s');
});

test('after a recovery, the cluster has a new ID, but still manages the same k3s', async () => {
  const bench = await readyBench(4);
  const before = bench.pids();
  bench.change = { formerClusters: ['c'], clusterId: 'recovered' };
  for (const node of bench.nodes) await bench.restartAgent(node);
  await bench.settle();
  assert.deepEqual(bench.pids(), before, 'no k3s was restarted');
  for (const { machine } of bench.nodes) bench.k3s.powerOff(machine);
  await bench.settle();
  bench.configure({ roles: { doris: 'none' } });
  await bench.rounds(5);
  await bench.settle();
  assert.ok(!bench.readyNodes().includes('doris'), 'a node can leave a role that it got before the recovery');
});

test('an agent starts even if its record of the k3s installation is damaged, and reports this', async () => {
  const bench = await readyBench(2);
  const [, borea] = bench.nodes;
  assert.ok(borea);
  borea.machine.host.put(markFile, '{"clusterId":');
  await bench.restartAgent(borea);
  await bench.rounds(3);
  assert.equal(faultOf(borea.reports[0]) ?? '', 'mark-damaged');
  assert.match(reportText(borea.reports[0]), /is damaged/);
  assert.ok(borea.machine.life, 'k3s keeps running');
  assert.match(
    (await borea.k3s.withdraw(borea.machine.host)) ?? '',
    /is damaged/,
    'k3s is not stopped, because ClusterOS may not have installed it',
  );
});

for (const name of ['atlas', 'doris'])
  test(`a removed machine stops its k3s and deletes its secrets (${name})`, async () => {
    const bench = await readyBench(4);
    const node = bench.node(name);
    const { host } = node.machine;
    // Ignore the kubelet's certificate, because a server that joins again gets a new one.
    const isKept = (path: string) => !path.endsWith('/client-kubelet.crt');
    const stored = [...host.files.keys()].filter(path => path.startsWith(`${folders.data}/`) && isKept(path));
    const stayed = await node.k3s.withdraw(host);
    bench.remove(node);
    assert.match(stayed ?? '', /the k3s data is now in \/var\/lib\/rancher\/k3s\.before-\d+/);
    assert.equal(host.runs('k3s-server') || host.runs('k3s-agent'), false);
    for (const path of [
      files.config,
      files.serverToken,
      files.formerTokens,
      files.joinToken,
      files.kubeconfig,
      files.nodePassword,
      markFile,
    ])
      assert.ok(!host.files.has(path), path);
    assert.equal([...host.files.keys()].filter(path => path.startsWith(`${folders.data}/`)).length, 0);
    assert.equal(
      [...host.files.keys()].filter(path => path.startsWith(`${folders.data}.before-`) && isKept(path))
        .length,
      stored.length,
    );
    assert.equal(await node.k3s.withdraw(host), undefined, 'a second call has nothing to do');
    await bench.settle();
    assert.equal(bench.having('server').length, 3);
    await bench.until(() => !bench.k3s.kube.nodes.has(name), 'Kubernetes to delete its machine');
  });

test('a machine that never had a role is not changed', async () => {
  const bench = new K3sBench();
  const atlas = await bench.add('atlas', foreignHost());
  const before = [...atlas.machine.host.files];
  assert.equal(await atlas.k3s.withdraw(atlas.machine.host), undefined);
  assert.deepEqual([...atlas.machine.host.files], before);
});

test('a problem with the home folders is reported in one line, because other members reject longer reports', async () => {
  const bench = await readyBench(1);
  const { machine } = bench.node('atlas');
  const { host } = machine;
  host.put(files.localStorage, 'image: "provisioner"\nimage: "busybox"\n');
  host.put('/proc/self/mounts', 'nas:/home /cluster nfs4 rw 0 0\n');
  host.put('/etc/systemd/system/cluster.mount', '# Written by ClusterOS. Changes will be lost.');
  host.programs.set('mkdir', () => ({}));
  host.programs.set('stat', () => ({ exitCode: 1, stderr: 'stat: /home: stale\nstat: no answer\n' }));
  bench.change = { ...bench.change, settings: { home: { version: 1, settings: { storage: 'nas:/home' } } } };
  await bench.rounds(3);
  assert.match(reportText(bench.report(bench.node('atlas'), 'server')), /stale; stat: no answer$/);
});
