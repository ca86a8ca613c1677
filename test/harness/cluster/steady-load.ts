// Jobs and synced writes that must survive while the first three machines reboot.

import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { exec } from '../exec.ts';
import { waitForHealthy } from '../journey.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { asUser, linesOf } from './cluster.ts';
import { untilOutput } from './observe.ts';

const folder = '/var/tmp/load';
const scripts = {
  job: `echo $1 >>${folder}/ran; sleep 3; echo $1 | dd of=/cluster/home/ada/$1 conv=fsync status=none`,
  submit: `for ((n = 1; ; n++)); do
  [ -e ${folder}/end ] && break
  sbatch --mem=10 -D /cluster/home/ada -o /dev/null ${folder}/job job$n >/dev/null && echo job$n >>${folder}/acknowledged
  sleep 2
done`,
  // Keeps one file open through all reboots.
  write: `exec 3>>/cluster/home/ada/log
for ((n = 1; ; n++)); do
  [ -e ${folder}/end ] && break
  echo $n >&3 && sync /cluster/home/ada/log && echo $n >>${folder}/written || echo $n >>${folder}/failed
  sleep 0.2
done`,
};

/** Plays the firmware: starts each machine again when it has halted. Resolves with the largest number of machines that were down at once. */
export async function restartHalted(
  lab: Lab,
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

export async function startLoad(lab: Lab, login: Host): Promise<void> {
  for (const host of lab.hosts) {
    await exec(host, `install -d -o ada ${folder}`);
    for (const [name, text] of Object.entries(scripts))
      host.writeFile(`${folder}/${name}`, `#!/bin/bash\n${text}\n`, { mode: 0o755 });
  }
  for (const name of ['submit', 'write'])
    await exec(login, `systemd-run --quiet --unit=${name} --uid=ada ${folder}/${name}`);
}

/** Ends the load, and checks that every job ran once and every write arrived. Resolves with a summary. */
export async function checkLoad(lab: Lab, login: Host): Promise<string> {
  await exec(
    login,
    `touch ${folder}/end; while systemctl is-active --quiet submit write; do sleep 0.2; done`,
  );
  // SLURM needs two minutes to notice a launch that a stopping slurmctld has not sent, and holds the requeued job for two more.
  await untilOutput(login, 'squeue -h; echo end', /^end/, 480_000);
  await waitForHealthy(login);
  const acknowledged = (await linesOf([login], `${folder}/acknowledged`)).sort();
  const ran = await linesOf(lab.hosts, `${folder}/ran`);
  assert.equal(new Set(ran).size, ran.length, 'a job ran twice');
  const results = (await exec(login, asUser('cat /cluster/home/ada/job*'))).split('\n');
  assert.deepEqual(
    acknowledged.filter(name => !results.includes(name)),
    [],
  );
  assert.equal((await linesOf([login], `${folder}/failed`)).length, 0, 'writes have failed');
  const written = login.readFile(`${folder}/written`);
  for (const host of lab.hosts.slice(0, 3))
    await untilOutput(
      host,
      'md5sum </cluster/home/ada/log',
      new RegExp(await exec(login, `md5sum <${folder}/written`)),
    );
  return `${acknowledged.length} jobs and ${written.split('\n').length - 1} synced writes`;
}
