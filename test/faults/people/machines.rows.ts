// Machines come and go: with the line of `invite`, with a ticket, and with an operator's approval.
import assert from 'node:assert/strict';
import { newClusterKey } from '../../harness/agents/agent-host.ts';
import { untilNode, untilOutput } from '../../harness/cluster/observe.ts';
import {
  assertSecretsKept,
  assertTurnedAway,
  followDocsOn,
  loginOf,
  membersOf,
  startStranger,
  untilMember,
} from '../../harness/cluster/operator.ts';
import { allowSsh } from '../../harness/cluster/systemd-cluster.ts';
import { exec } from '../../harness/exec.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { scripted, stoppedAgent } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row, Run } from '../../harness/rows/shared-cluster.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { hidingFiles, procOptions } from './processes.rows.ts';

const modes = 'stat -c %a /home/carol /home/owner /home/shared | xargs';
const namesOn = async (host: Host) => (await membersOf(host)).map(({ name }) => name).sort();

const joinAndCloseHomes: Run<object> = async ({ a, d }) => {
  await exec(d, 'install -d -o owner /home/shared; echo secret >/home/owner/diary');
  const init =
    'clusterctl init --no-tailscale --no-shared-homes --no-accounting --no-mpi --dry-run --yes 2>&1';
  assert.match(await asRoot(d, init), /\/home\/carol \(mode 755\)/);
  assert.equal(await exec(d, modes), '755 755 755\n');
  d.writeFile('/root/join', `env ${await asRoot(a, 'clusterctl invite')}`);
  await asRoot(d, "echo | script -qec 'sh /root/join' /dev/null");
  assert.equal(await exec(d, modes), '750 750 755\n');
  await asRoot(a, 'clusterctl wait --for healthy --for members=4 --timeout 5m');
  assert.match(await loginOf('bob', a, d)('cat /home/owner/diary'), /Permission denied/);
};

const reservations = (host: Host) =>
  exec(
    host,
    "scontrol -o show reservations | grep -oP '(ReservationName|Nodes)=\\K\\S+' | xargs -n 2 | sort",
  );

/** Its host name stays, and must still lead to it. */
const rename: Run<object> = async ({ a, c, d }) => {
  const reserve = 'scontrol create reservation users=ada duration=60';
  await exec(
    a,
    `${reserve} reservationname=now starttime=now nodes=node-d; ${reserve} reservationname=later starttime=now+5days nodes=node-c,node-d`,
  );
  await asRoot(a, 'clusterctl member rename node-d dione --yes');
  await waitForHealthy(a);
  assert.match(await reservations(a), /^later (dione,node-c|node-c,dione)\nnow dione\n$/);
  await untilOutput(c, 'getent hosts node-d', new RegExp(`^${d.ip} `));
  await untilOutput(a, 'runuser -u ada -- ssh -n -o BatchMode=yes node-d echo arrived', /^arrived$/m);
  const inLocalFolder = 'srun -Q -i none --mem=10 --reservation=now -D /scratch/ada hostname';
  await untilOutput(d, `runuser -u ada -- ${inLocalFolder}`, /^node-d\n$/);
};

/** It takes no jobs on battery, is no spare voter, and can leave without an alarm. */
const becomeLaptop: Run<object> = async ({ a, d, inject, shows }) => {
  const battery = 'class/power_supply/BAT0';
  await inject(
    scripted(d, {
      cause: `mkdir -p /run/${battery}; cp -a /sys/class/net /run/class; echo Discharging >/run/${battery}/status; mount --bind /run/class /sys/class`,
      proof: `grep Discharging /sys/${battery}/status`,
      cure: 'umount --lazy /sys/class',
    }),
  );
  await exec(a, 'clusterctl member tag dione kind=laptop');
  await shows(a, 'member-occupied', { member: 'dione', args: { reason: /battery/ } });
  await untilNode(a, 'dione', /^drained/);
  await untilMember(a, 'dione', ({ role }) => role === 'observer');
  await inject({ ...stoppedAgent(d), cure() {} });
  await shows(a, 'laptop-away', { member: 'dione' });
  await untilOutput(a, 'clusterctl status -o json | jq .verdict', /healthy/);
  await exec(d, 'systemctl start node-agent');
  await untilMember(a, 'dione', ({ state }) => state === 'alive');
};

/** No reservation holds that up. It loses the cluster's users, and gets back its /proc and its open homes. */
const remove: Run<object> = async ({ a, d, members }) => {
  const metrics = `for ip in ${members.map(({ ip }) => ip).join(' ')}; do curl -fsS $ip:7480/metrics; done | grep -c '"dione"'`;
  await untilOutput(a, metrics, /^[1-9]/);
  await asRoot(a, 'clusterctl member remove dione --force --yes --no-rotate');
  await untilOutput(a, 'sinfo -h -N -p main -o %N | sort | xargs', /^node-a node-b node-c$/m);
  assert.equal(await reservations(a), 'later node-c\n');
  await exec(a, 'scontrol delete reservationname=later');
  await untilOutput(a, metrics, /^0\n$/);
  await untilOutput(d, 'id bob; id -un owner', /^owner\n.*no such user/);
  await untilOutput(d, `${procOptions}; ${hidingFiles}`, /^rw\n$/);
  await untilOutput(d, 'systemctl is-active node-agent', /failed/);
  await asRoot(d, 'chmod 700 /home/carol; clusterctl leave --yes --keep-packages');
  assert.equal(await exec(d, modes), '700 755 755\n');
};

const useTicket: Run<object> = async ({ lab, a, d, e, members, undo }) => {
  const f = lab.host('node-f');
  const key = a.readFile(a.paths.clusterKey);
  const client = `tskey-client-${'x'.repeat(20)}`;
  a.writeFile('/root/secret', client, { mode: 0o600 });
  // node-e has no sshd, so node-d takes the ticket for it.
  await allowSsh(a, d);
  undo(() => exec(a, 'rm /root/.ssh/id_ed25519*'));
  await followDocsOn('Add a machine', a, {
    values: { NEW: d.ip, ID: 'client', FILE: 'secret', '/etc/clusteros/cluster.key': 'ticket' },
  });
  const ticket = d.readFile('/root/ticket');
  const agent = await startStranger(e, a, ticket);
  undo(() => agent.crash());
  await waitFor(() => e.readFile(e.paths.clusterKey) === key, {
    what: 'node-e to store the key',
    timeoutMs: 120_000,
    explain: () => agent.logTail(),
  });
  await assertTurnedAway(f, a, newClusterKey(), /rejected/);
  await untilOutput(
    a,
    'journalctl -u node-agent -o cat | grep peer.turned-away',
    new RegExp(`${f.ip}:.*different cluster key`),
  );
  await assertTurnedAway(f, a, ticket, /already used the ticket/);
  await assertSecretsKept(members, [client, ticket.replace('ticket:', '')]);
  await agent.crash();
  await untilMember(a, e.name, ({ state }) => state === 'dead');
  // The second command belongs on the new machine, so its line goes to a file that no agent reads.
  await followDocsOn('Replace a machine', a, { values: { atlas: e.name, node: 'next' } });
  assert.deepEqual(await namesOn(a), ['node-a', 'node-b', 'node-c']);
  assert.equal(a.readFile(a.paths.clusterKey), key);
};

export function machineRows(row: Row): void {
  row(
    'a machine joins with its homes closed, is renamed, travels as a laptop, and is removed',
    async cluster => {
      for (const step of [joinAndCloseHomes, rename, becomeLaptop, remove]) await step(cluster);
    },
  );

  row('a ticket admits one machine, another key admits none, and no secret shows anywhere', useTicket);

  row('a new machine waits for approval if the cluster requires it', async ({ a, b, e, undo }) => {
    await exec(a, 'clusterctl invite approval on');
    undo(() => exec(a, 'clusterctl invite approval off'));
    const agent = await startStranger(e, a, a.readFile(a.paths.clusterKey));
    undo(() => agent.crash());
    const isWaiting = async () =>
      (await askJson(b, 'invite approval')).some(({ name }: Host) => name === e.name);
    await waitFor(isWaiting, { what: 'the machine to wait for approval', timeoutMs: 60_000 });
    assert.ok(!agent.events.some(({ event }) => event === 'agent.ready'));
    await exec(b, `clusterctl member approve ${e.name}`);
    await agent.untilEvent('agent.ready');
    await asRoot(a, `clusterctl member remove ${e.name} --force --yes --no-rotate`);
  });
}
