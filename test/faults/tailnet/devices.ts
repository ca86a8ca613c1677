// The tailnet of machines.test.ts: three agents that know no address, a phone that only stands by, and a spare machine.
import assert from 'node:assert/strict';
import { membersOn, type RunningAgent, startAgent } from '../../harness/agents/agent-host.ts';
import { exec } from '../../harness/exec.ts';
import type { Fault } from '../../harness/rows/faults.ts';
import type { TailnetHost } from '../../harness/tailnet/tailnet-host.ts';
import { TailnetLab } from '../../harness/tailnet/tailnet-lab.ts';
import { waitFor } from '../../harness/wait-for.ts';

export interface Devices {
  readonly tailnet: TailnetLab;
  readonly tagged: readonly [TailnetHost, TailnetHost, TailnetHost];
  readonly agents: Map<TailnetHost, RunningAgent>;
  readonly phone: TailnetHost;
  /** Has never signed in when a row begins. */
  readonly spare: TailnetHost;
}

export const agentOnTailnet = {
  peers: [],
  settings: {
    bind: undefined,
    peers: undefined,
    'integrations.tailscale.enabled': 'auto',
    'integrations.slurm.enabled': false,
  },
};

export const selfOf = (tailnet: TailnetLab, device: TailnetHost) =>
  waitFor(
    async () => {
      const { Self } = await tailnet.seenBy(device);
      const [ip] = Self?.TailscaleIPs ?? [];
      return ip === undefined ? undefined : { id: Self?.ID ?? '', ip, tags: Self?.Tags };
    },
    { what: `an address of ${device.host.name}` },
  );

export const addressesOf = ({ tailnet, tagged }: Devices) =>
  Promise.all(tagged.map(async each => `${(await selfOf(tailnet, each)).ip}:7443`));

export async function startDevices() {
  const tailnet = await TailnetLab.start(5);
  const [a, b, c, phone, spare] = tailnet.hosts;
  assert.ok(a && b && c && phone && spare);
  const devices: Devices = { tailnet, tagged: [a, b, c], agents: new Map(), phone, spare };
  await tailnet.giveOwner(phone);
  await Promise.all([tailnet.signIn(phone), ...devices.tagged.map(each => tailnet.join(each))]);
  const { ip } = await selfOf(tailnet, phone);
  const counters = `table inet sent { chain out { type filter hook output priority 0
ip daddr ${ip} counter; oifname "tailscale0" counter; }; }`;
  for (const each of devices.tagged) await exec(each.host, ['nft', counters]);
  for (const each of devices.tagged) devices.agents.set(each, await startAgent(each.host, agentOnTailnet));
  await untilWhole(devices);
  return { lab: tailnet.lab, ...devices };
}

/** Waits until each member sees all three as alive, at their present tailnet addresses. */
export async function untilWhole(devices: Devices): Promise<void> {
  const expected = (await addressesOf(devices)).map(address => `${address} alive`).sort();
  for (const { host } of devices.tagged) {
    let seen: string[] = [];
    const isWhole = async () => {
      seen = (await membersOn(host)).map(({ address, state }) => `${address} ${state}`).sort();
      return String(seen) === String(expected);
    };
    await waitFor(isWhole, { what: String(expected), timeoutMs: 90_000, explain: () => String(seen) });
  }
}

const isInState = async (tailnet: TailnetLab, device: TailnetHost, state: string) =>
  (await tailnet.seenBy(device)).BackendState === state;

export const killedTailscaled = (device: TailnetHost): Fault => ({
  name: `a crash of tailscaled on ${device.host.name}`,
  cause: () => device.kill(),
  hasHappened: async () => (await device.tailscale('status')).exitCode !== 0,
  cure: () => device.start(),
});

/** The row must switch it on again. */
export const tailscaleDown = (tailnet: TailnetLab, device: TailnetHost): Fault => ({
  name: `"tailscale down" on ${device.host.name}`,
  cause: () => device.tailscale('down'),
  hasHappened: () => isInState(tailnet, device, 'Stopped'),
});

/** The row must sign it in again. */
export const signedOut = (tailnet: TailnetLab, device: TailnetHost, cause: () => unknown): Fault => ({
  name: `the end of the login of ${device.host.name}`,
  cause,
  hasHappened: () => isInState(tailnet, device, 'NeedsLogin'),
});

export async function diagnose({ host }: TailnetHost) {
  const argv = ['node-agent', 'doctor', '--config', host.paths.config, '-o', 'json'];
  const { exitCode, stdout, stderr } = await host.run(argv, { timeoutMs: 60_000 });
  assert.notEqual(stdout, '', stderr);
  const findings: { stage: string; state: string }[] = JSON.parse(stdout);
  return { exitCode, findings };
}

/** Waits until the doctor stops at this stage. */
export async function untilBrokenAt(stage: string, device: TailnetHost): Promise<void> {
  let seen = '';
  const isBroken = async () => {
    const { exitCode, findings } = await diagnose(device);
    const last = findings.at(-1);
    seen = JSON.stringify(last);
    return exitCode === 1 && last?.stage === stage && last.state === 'broken';
  };
  await waitFor(isBroken, { what: `the doctor to stop at ${stage}`, timeoutMs: 60_000, explain: () => seen });
}

/** `wait-for-tailscale` must give up, and name the cause. */
export async function assertWaitsFor(cause: RegExp, device: TailnetHost): Promise<void> {
  const { exitCode, stderr } = await device.boot('wait-for-tailscale', '--timeout', '300ms');
  assert.equal(exitCode, 7, stderr);
  assert.match(stderr, cause);
}
