// A failover of the shared folders from Debian 13's kernel to Debian 12's. A client remembers what the newer server could do.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after } from 'node:test';
import { clusterctl, installAgents, until } from '../../harness/cluster/agent-service.ts';
import { exec } from '../../harness/exec.ts';
import { storageMachine } from '../../harness/image/machine-root.ts';
import { programsPath } from '../../harness/image/programs-disk.ts';
import type { RackMachine } from '../../harness/image/rack.ts';
import { Rack } from '../../harness/image/rack.ts';
import { missingForImage } from '../../harness/image/requirements.ts';
import { testUnless } from '../../harness/test-unless.ts';

const timeoutMs = 1_800_000;
const test = testUnless(missingForImage(), 2 * timeoutMs);
let rack: Rack;
after(() => rack?.remove());

const root = (machine: RackMachine, script: string) => exec(machine, ['bash', '-ec', script], { timeoutMs });

async function control(machine: RackMachine, line: string): Promise<void> {
  const { exitCode, stdout, stderr } = await clusterctl(
    machine,
    `${line} --timeout 25m`.split(' '),
    timeoutMs,
  );
  assert.equal(exitCode, 0, `${stdout}${stderr}`);
}

test('the standby with the older kernel takes over, and programs get no lasting errors', async t => {
  rack = await Rack.build(3, 1, (['trixie', 'bookworm', 'trixie'] as const).map(storageMachine));
  const [a, b, c] = rack.machines as [RackMachine, RackMachine, RackMachine];
  await rack.powerOn();
  // The agent starts its tasks by the path that the package has.
  for (const machine of rack.machines) await root(machine, `ln -s ${programsPath}/bin/node-agent /usr/bin`);
  // The copies go to the machines that can have one at first.
  await root(c, "echo '/opt *(ro,no_subtree_check)' >/etc/exports");
  await installAgents(rack.machines, rack.machines, {
    slurm: { enabled: false },
    home: { replicated: true },
  });
  const untilTrue = (machine: RackMachine, script: string) =>
    until(
      machine,
      { what: script, timeoutMs },
      async () => (await machine.run(['bash', '-ec', script])).exitCode === 0,
    );
  await untilTrue(a, 'grep ds:UpToDate/UpToDate /proc/drbd');
  if (/ro:Primary/.test(await root(b, 'cat /proc/drbd'))) {
    await control(c, 'member drain node-b');
    await control(c, 'member resume node-b');
  }
  await control(c, 'wait --for healthy');
  assert.match(await root(a, 'cat /proc/drbd'), /ro:Primary/);
  t.diagnostic(`from ${(await root(a, 'uname -r')).trim()} to ${await root(b, 'uname -r')}`);
  for (const name of ['checkpointer.py', 'synced-writer.py'])
    await c.writeFile(
      `/opt/${name}`,
      readFileSync(new URL(`../../harness/fixtures/${name}`, import.meta.url), 'utf8'),
    );
  const start = (name: string, args: string) =>
    `systemd-run --quiet --unit=${name} --property=StandardOutput=append:/run/${name} python3 /opt/${name}.py ${args}`;
  await root(
    c,
    `${start('checkpointer', '/cluster/numbers write 0')}; ${start('synced-writer', '/cluster/locked')}`,
  );
  await untilTrue(c, 'grep "^checkpoint 5 " /run/checkpointer; test -s /run/synced-writer');

  await a.powerOff();
  await untilTrue(b, 'grep "^th [1-9]" /proc/net/rpc/nfsd');
  const count = Number(await root(c, 'grep -c ^checkpoint /run/checkpointer'));
  await untilTrue(c, `test $(grep -c ^checkpoint /run/checkpointer) -gt ${count + 20}`);
  const lines = (await root(c, 'systemctl stop checkpointer; cat /run/checkpointer')).trim().split('\n');
  t.diagnostic(`pauses and errors: ${lines.filter(line => /^error|\d\d$/.test(line)).join('; ')}`);
  assert.deepEqual(
    lines.slice(-20).filter(line => line.startsWith('error')),
    [],
  );
  const { sqlite } = JSON.parse(await root(c, 'python3 /opt/checkpointer.py /cluster/numbers read'));
  const confirmed = lines.filter(line => line.startsWith('sqlite')).map(line => Number(line.split(' ')[1]));
  assert.deepEqual([...new Set(confirmed).difference(new Set(sqlite))], []);
  assert.equal(
    await root(b, 'flock --nonblock /cluster/locked/log true || echo locked'),
    'locked\n',
    await root(c, 'cat /run/synced-writer | tail -n 5'),
  );
});
