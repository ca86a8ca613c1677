// Reboots all three members at once, while jobs write to the home folders, and kills the leader on the way.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { untilHealthy } from '../../harness/cluster/agent-service.ts';
import { missingForSoak, untilSettled } from '../../harness/cluster/cluster.ts';
import { secondsSince, untilOutput } from '../../harness/cluster/observe.ts';
import { startCluster, usualLab } from '../../harness/cluster/start.ts';
import { checkLoad, restartHalted, startLoad } from '../../harness/cluster/steady-load.ts';
import { control } from '../../harness/cluster/systemd-cluster.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSoak(), 1_200_000);
let lab: Lab;
after(() => lab?.stop());

test('three reboots that are requested at once run one at a time, and lose no job and no write', async t => {
  lab = await startCluster({ ...usualLab, hosts: 4 });
  const [storage, login] = [lab.hosts.slice(0, 3), lab.host('node-d')];
  await exec(login, 'systemctl start node-agent');
  await untilHealthy(login);
  await startLoad(lab, login);
  const startMs = performance.now();
  const halts: string[] = [];
  const onHalt = async ({ name }: Host) => {
    halts.push(name);
    t.diagnostic(`${name} halted after ${secondsSince(startMs)} s`);
    if (halts.length !== 2) return;
    const [leader = ''] =
      /node-./.exec(
        await untilOutput(login, 'clusterctl cluster leader -o json', new RegExp(`"name": "(?!${name})`)),
      ) ?? [];
    await exec(lab.host(leader), 'systemctl kill --signal=KILL --kill-whom=main node-agent');
    t.diagnostic(`killed the leader on ${leader}`);
  };
  let isOver = false;
  const firmware = restartHalted(lab, storage, onHalt, () => isOver);
  const reboots = storage.map(({ name }) =>
    followDocs('Reboot a machine', shellOn(login, '/root'), { values: { atlas: name } }),
  );
  const said = await Promise.all(reboots).finally(() => {
    isOver = true;
  });
  t.diagnostic(`all three were back after ${secondsSince(startMs)} s`);
  assert.equal(await firmware, 1, 'two machines were down at once');
  assert.deepEqual(halts.toSorted(), ['node-a', 'node-b', 'node-c']);
  for (const text of said) assert.match(text, /has rebooted, and its checks pass/);
  assert.equal(said.filter(text => /node-. reboots first/.test(text)).length, 2);

  t.diagnostic(await checkLoad(lab, login));
});

test('a reboot waits while the cluster cannot spare the member, and "member resume" cancels it', async () => {
  const login = lab.host('node-d');
  await control(login, 'member', 'drain', 'node-a');
  await control(login, 'member', 'reboot', 'node-b', '--yes', '--no-wait');
  await untilOutput(
    login,
    'clusterctl status',
    /the reboot of node-b is at step 1 of 4 \(wait\): .*node-a is drained/,
  );
  assert.match(await control(login, 'member', 'resume', 'node-b'), /will not be rebooted/);
  await control(login, 'member', 'resume', 'node-a');
  await untilSettled(lab);
  assert.ok(lab.hosts.every(each => each.isOn));
});
