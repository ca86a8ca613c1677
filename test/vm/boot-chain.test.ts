// Checks every step of a first boot, from power-on until the machine is a cluster member. Uses the packaged units, the real tailscaled and
// a real control server.
import assert from 'node:assert/strict';
import { after, before } from 'node:test';
import type { MemberRow } from '../harness/agents/agent-host.ts';
import { until } from '../harness/cluster/agent-service.ts';
import type { DiskMachine } from '../harness/disk/disk-machine.ts';
import { exec } from '../harness/exec.ts';
import { missingForTailnetImage } from '../harness/image/control-server.ts';
import { chainTimeoutMs } from '../harness/image/limits.ts';
import {
  bootOnTailnet,
  failedUnits,
  isAgentActive,
  journalOf,
  type TailnetMachine,
} from '../harness/image/tailnet-machine.ts';
import { testUnless } from '../harness/test-unless.ts';

const missing = missingForTailnetImage();
const test = testUnless(missing);

let booted: TailnetMachine | undefined;
let machine: DiskMachine;

before(async () => {
  if (missing !== undefined) return;
  booted = await bootOnTailnet('bookworm');
  machine = booted.machine;
});
after(() => booted?.remove());

/** The units of the boot chain, in the order that deploy/systemd/README.md documents. Each unit must finish before the next one starts. */
const chain = [
  'import-settings.service',
  'first-boot.service',
  'network-pre.target',
  'systemd-networkd.service',
  'network-online.target',
  'tailscaled.service',
  'tailscale-auth.service',
  'wait-for-tailscale.service',
  'node-agent.service',
];

async function untilReady(): Promise<void> {
  const explain = () => journalOf(machine, [...chain, 'wifi-setup']);
  const wait = { what: 'the agent to be ready', timeoutMs: chainTimeoutMs, explain };
  await until(machine, wait, () => isAgentActive(machine));
  // An active unit only means that the agent is listening. The machine is a cluster member once there is a leader.
  await exec(machine, ['clusterctl', 'wait', '--for', 'leader', '--timeout', '120s'], { timeoutMs: 180_000 });
}

async function members(): Promise<readonly MemberRow[]> {
  return JSON.parse(await exec(machine, ['clusterctl', 'members', '-o', 'json']));
}

/** Values that must stay the same after a reboot. */
async function identity() {
  const text = async (path: string) => (await exec(machine, ['cat', path])).trim();
  const [member] = await members();
  assert.ok(member);
  return {
    machineId: await text('/etc/machine-id'),
    hostKey: await text('/etc/ssh/ssh_host_ed25519_key.pub'),
    name: await text('/etc/hostname'),
    id: member.id,
    address: member.address,
  };
}

test('a machine becomes a cluster member at its first boot, and no systemd unit fails', async t => {
  await untilReady();
  const argv = ['systemctl', 'is-system-running', '--wait'];
  const { stdout } = await machine.run(argv, { timeoutMs: chainTimeoutMs });
  assert.equal(await failedUnits(machine), '');
  assert.equal(stdout, 'running\n');
  const [member, ...others] = await members();
  assert.deepEqual([member?.state, member?.role, others], ['alive', 'leader', []]);
  assert.match(member?.address ?? '', /^100\.64\.0\.\d+:7443$/);
  const status = await machine.run(['node-agent', 'status']);
  t.diagnostic(status.stdout);
  assert.equal(status.exitCode, 0, status.stderr);
  const { machineId, hostKey, name } = await identity();
  assert.match(machineId, /^[0-9a-f]{32}$/);
  assert.match(hostKey, /^ssh-ed25519 /);
  // The host name is derived from a MAC address, because no host name is configured.
  assert.match(name, /^[a-z][a-z0-9-]+$/);
  const [node] = (await booted?.control.nodes()) ?? [];
  assert.deepEqual([node?.name, `${node?.addresses[0]}:7443`], [name, member?.address]);
});

test('each unit of the boot chain starts after the previous one has finished', async t => {
  const properties = 'InactiveExitTimestampMonotonic,ActiveEnterTimestampMonotonic,Result';
  const times = new Map<string, { beganUs: number; doneUs: number }>();
  for (const unit of [...chain, 'ssh.service']) {
    const shown = await exec(machine, ['systemctl', 'show', '-p', properties, unit]);
    const of = (name: string) =>
      Number(new RegExp(`^${name}TimestampMonotonic=(\\d+)$`, 'm').exec(shown)?.[1]);
    times.set(unit, { beganUs: of('InactiveExit'), doneUs: of('ActiveEnter') });
    t.diagnostic(
      `${unit} started after ${of('InactiveExit') / 1e6} s and finished after ${of('ActiveEnter') / 1e6} s`,
    );
  }
  const isBefore = (first: string, second: string) => {
    const [former, latter] = [times.get(first), times.get(second)];
    assert.ok(former && latter && former.doneUs > 0, `${first} did not finish`);
    assert.ok(former.doneUs <= latter.beganUs, `${first} did not finish before ${second} started`);
  };
  for (const [at, unit] of chain.slice(1).entries()) isBefore(chain[at] ?? '', unit);
  isBefore('first-boot.service', 'ssh.service');
  for (const argv of [
    ['systemd-analyze', 'critical-chain', 'node-agent.service'],
    ['systemd-analyze', 'verify', 'multi-user.target'],
  ]) {
    const { stdout, stderr } = await machine.run(argv);
    t.diagnostic(`${argv.join(' ')}\n${stdout}${stderr}`);
  }
});

test('wifi-setup does not run on a machine without WiFi settings', async () => {
  const shown = await exec(machine, ['systemctl', 'show', '-p', 'ConditionResult,ActiveState', 'wifi-setup']);
  assert.equal(shown, 'ActiveState=inactive\nConditionResult=no\n');
  assert.equal(await exec(machine, ['ls', '/etc/netplan']), '50-clusteros-wired.yaml\n');
});

test('the Tailscale auth key is not in the journal', async () => {
  const settings = await exec(machine, ['cat', '/etc/clusteros/tailscale.env']);
  const key = /AUTHKEY=(.*)/.exec(settings)?.[1] ?? '';
  assert.ok(key.length > 20);
  const { stdout } = await machine.run(['journalctl', '-b', '--no-pager', '-o', 'cat', '-g', key]);
  assert.equal(stdout, '');
});

test('the agent keeps running and stays a member when tailscaled restarts', async () => {
  const mainPid = () => exec(machine, ['systemctl', 'show', '-p', 'MainPID', '--value', 'node-agent']);
  const memberNow = async () => {
    const [{ id, address, epoch, state } = {} as MemberRow] = await members();
    return { id, address, epoch, state };
  };
  const before = [await mainPid(), await memberNow()];
  await exec(machine, ['systemctl', 'stop', 'tailscaled']);
  await until(machine, { what: 'the agent to notice that tailscaled has stopped' }, async () => {
    return (await exec(machine, ['clusterctl', 'events', '--local', '-o', 'json'])).includes('no-socket');
  });
  assert.ok(await isAgentActive(machine));
  await exec(machine, ['systemctl', 'start', 'tailscaled']);
  await exec(machine, ['wait-for-tailscale', '--timeout', '60s'], { timeoutMs: 90_000 });
  await until(machine, { what: 'the machine to reconnect to its tailnet' }, async () => {
    return (await machine.run(['node-agent', 'doctor'])).exitCode === 0;
  });
  assert.deepEqual([await mainPid(), await memberNow()], before);
});

test('if tailscaled has missed that the network is up, tailscale-auth restarts it', async () => {
  // This tailscaled sees no network for as long as it runs. It then pauses, as it does in the real race.
  const script = `cd /run/systemd/system; mkdir tailscaled.service.d tailscale-auth.service.d
    printf '[Service]\\nPrivateNetwork=yes\\n' > tailscaled.service.d/test.conf
    printf '[Service]\\nExecStart=\\nExecStart=/usr/bin/tailscale-auth --timeout 30s\\n' > tailscale-auth.service.d/test.conf
    systemctl daemon-reload; systemctl restart tailscaled
    rm -r tailscaled.service.d; systemctl daemon-reload`;
  await exec(machine, ['sh', '-ec', script]);
  await until(machine, { what: 'tailscaled to pause' }, async () => {
    return /setPaused\(true\)/.test(await journalOf(machine, ['tailscaled']));
  });
  assert.notEqual((await machine.run(['tailscale', 'status'])).exitCode, 0);
  await exec(machine, ['systemctl', 'restart', '--no-block', 'tailscale-auth']);
  const explain = () => journalOf(machine, ['tailscaled', 'tailscale-auth']);
  await until(
    machine,
    { what: 'tailscale-auth to succeed', timeoutMs: chainTimeoutMs, explain },
    async () => {
      return (await machine.run(['systemctl', 'is-active', 'tailscale-auth'])).exitCode === 0;
    },
  );
  await exec(machine, ['wait-for-tailscale', '--timeout', '60s'], { timeoutMs: 90_000 });
});

async function doctor() {
  const { exitCode, stdout } = await machine.run(['node-agent', 'doctor']);
  return { exitCode, lines: stdout.trimEnd().split('\n') };
}

const untilDoctorIsContent = () =>
  until(
    machine,
    { what: '"node-agent doctor" to find no problems' },
    async () => (await doctor()).exitCode === 0,
  );

test('the doctor reports a wrong clock and how to fix it, and skips the other checks', async () => {
  await exec(machine, ['date', '--set', '1999-01-01']);
  const { exitCode, lines } = await doctor();
  await exec(machine, ['date', '--set', `@${Math.round(Date.now() / 1000)}`]);
  assert.equal(exitCode, 1);
  assert.equal(lines.length, 2, lines.join('\n'));
  assert.match(
    lines[0] ?? '',
    /^clock +broken +the clock is wrong: it shows 1999-01-01 .* before the release/,
  );
  assert.match(lines[1] ?? '', /^ +fix: .*date -s/);
  await untilDoctorIsContent();
});

test('the doctor reports every network card without a link, and skips the other checks', async () => {
  // Disabling the network cards also cuts the test's connection, so a systemd unit runs the script.
  const cards = 'eth0 eth1 eth2';
  const script = `for card in ${cards}; do ip link set $card down; done
    node-agent doctor > /run/doctor.txt; echo "exit $?" >> /run/doctor.txt
    for card in ${cards}; do ip link set $card up; done`;
  await exec(machine, ['systemd-run', '--quiet', '--collect', '--unit=at-the-console', 'sh', '-c', script]);
  await until(machine, { what: 'the network cards to be up again' }, async () => {
    return /^exit/m.test((await machine.run(['cat', '/run/doctor.txt'])).stdout);
  });
  const lines = (await exec(machine, ['cat', '/run/doctor.txt'])).trimEnd().split('\n');
  assert.match(lines[0] ?? '', /^clock +(ok|note) /);
  const [link, fix, end] = lines.slice(-3);
  const none = cards.split(' ').map(card => `${card} has no link`);
  assert.match(link ?? '', new RegExp(`^link +broken +no network: ${none.join(', ')}$`));
  assert.match(fix ?? '', /^ +fix: plug in a cable, or add a WiFi network/);
  assert.equal(end, 'exit 1');
  await untilDoctorIsContent();
});

test('after a reboot, the machine has the same identity in the cluster and on the tailnet', async () => {
  const [before, [former]] = [await identity(), await members()];
  await machine.shutDown();
  await machine.powerOn();
  await untilReady();
  assert.deepEqual(await identity(), before);
  const [member] = await members();
  assert.equal(member?.epoch, (former?.epoch ?? 0) + 1);
  assert.equal((await booted?.control.nodes())?.length, 1);
  assert.equal(await failedUnits(machine), '');
  const { stdout } = await machine.run(['journalctl', '-b', '-u', 'first-boot', '--no-pager', '-o', 'cat']);
  assert.match(stdout, /nothing to do/);
});
