// Reboots all three storage members at once, while jobs write to the home folders, and kills the leader on the way.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { Guide, shellOn } from '../guide.ts';
import { done, untilHealthy } from '../image/agent-service.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { control } from '../lab/systemd-cluster.ts';
import { asUser, linesOf, missingForSoak, shell, startCluster, untilSettled } from '../soak/cluster.ts';
import { testUnless } from '../test-unless.ts';
import { secondsSince, untilOutput } from './observe.ts';

const test = testUnless(missingForSoak(), 1_200_000);
const guide = new Guide('health/reboots.test.ts');
let lab: Lab;
after(() => lab?.stop());

const folder = '/var/tmp/load';
const scripts = {
  job: `echo $1 >>${folder}/ran; sleep 3; echo $1 | dd of=/home/ada/$1 conv=fsync status=none`,
  submit: `for ((n = 1; ; n++)); do
  [ -e ${folder}/end ] && break
  sbatch --mem=10 -D /home/ada -o /dev/null ${folder}/job job$n >/dev/null && echo job$n >>${folder}/acknowledged
  sleep 2
done`,
  // Keeps one file open through all reboots.
  write: `exec 3>>/home/ada/log
for ((n = 1; ; n++)); do
  [ -e ${folder}/end ] && break
  echo $n >&3 && sync /home/ada/log && echo $n >>${folder}/written || echo $n >>${folder}/failed
  sleep 0.2
done`,
};

/** Plays the firmware: starts each machine again when it has halted. Resolves with the largest number of machines that were down at once. */
async function restartHalted(
  hosts: readonly Host[],
  onHalt: (host: Host) => Promise<unknown>,
  isOver: () => boolean,
) {
  let most = 0;
  while (!isOver()) {
    const halted = hosts.find(each => !each.isOn);
    if (halted) {
      await lab.powerOff(halted.name);
      await onHalt(halted);
      await sleep(5000);
      most = Math.max(most, hosts.filter(each => !each.isOn).length);
      await lab.powerOn(halted.name);
    }
    await sleep(100);
  }
  return most;
}

test('three reboots that are requested at once run one at a time, and lose no job and no write', async t => {
  lab = await startCluster({ spares: 1 });
  const [storage, login] = [lab.hosts.slice(0, 3), lab.host('node-d')];
  await shell(login, 'systemctl start node-agent');
  await untilHealthy(login);
  for (const host of lab.hosts) {
    await shell(host, `install -d -o ada ${folder}`);
    for (const [name, text] of Object.entries(scripts))
      host.writeFile(`${folder}/${name}`, `#!/bin/bash\n${text}\n`, { mode: 0o755 });
  }
  for (const name of ['submit', 'write'])
    await shell(login, `systemd-run --quiet --unit=${name} --uid=ada ${folder}/${name}`);
  const startMs = performance.now();
  const halts: string[] = [];
  const onHalt = async ({ name }: Host) => {
    halts.push(name);
    t.diagnostic(`${name} halted after ${secondsSince(startMs)} s`);
    if (halts.length !== 2) return;
    const [leader = ''] =
      /node-./.exec(
        await untilOutput(login, 'clusterctl leader -o json', new RegExp(`"name": "(?!${name})`)),
      ) ?? [];
    await shell(lab.host(leader), 'systemctl kill --signal=KILL --kill-whom=main node-agent');
    t.diagnostic(`killed the leader on ${leader}`);
  };
  let isOver = false;
  const firmware = restartHalted(storage, onHalt, () => isOver);
  const reboots = storage.map(({ name }) =>
    guide.follow('Reboot a machine', shellOn(login, '/root'), { values: { atlas: name } }),
  );
  const said = await Promise.all(reboots).finally(() => {
    isOver = true;
  });
  t.diagnostic(`all three were back after ${secondsSince(startMs)} s`);
  assert.equal(await firmware, 1, 'two machines were down at once');
  assert.deepEqual(halts.toSorted(), ['node-a', 'node-b', 'node-c']);
  for (const text of said) assert.match(text, /has rebooted, and its checks pass/);
  assert.equal(said.filter(text => /node-. reboots first/.test(text)).length, 2);

  await shell(
    login,
    `touch ${folder}/end; while systemctl is-active --quiet submit write; do sleep 0.2; done`,
  );
  await untilOutput(login, 'squeue -h; echo end', /^end/);
  await untilSettled(lab);
  const acknowledged = (await linesOf([login], `${folder}/acknowledged`)).sort();
  const ran = await linesOf(lab.hosts, `${folder}/ran`);
  assert.equal(new Set(ran).size, ran.length, 'a job ran twice');
  const results = (await done(login, asUser('cat /home/ada/job*'))).split('\n');
  assert.deepEqual(
    acknowledged.filter(name => !results.includes(name)),
    [],
  );
  assert.deepEqual(await linesOf([login], `${folder}/failed`), []);
  const written = login.readFile(`${folder}/written`);
  for (const host of storage)
    await untilOutput(
      host,
      'md5sum </srv/clusteros/home/ada/log',
      new RegExp(await shell(login, `md5sum <${folder}/written`)),
    );
  t.diagnostic(`${acknowledged.length} jobs and ${written.split('\n').length - 1} synced writes`);
  guide.assertFinished();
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
