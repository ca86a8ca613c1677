// Tests `node-agent doctor` on a real tailnet, and makes each check fail in turn. The doctor must report the problem and the fix, and
// succeed again after the fix.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { stringify } from 'yaml';
import { newClusterKey, type RunningAgent, startAgent } from '../../harness/agents/agent-host.ts';
import type { Child } from '../../harness/lab/child.ts';
import { buildTimeoutMs } from '../../harness/tailnet/limits.ts';
import type { TailnetHost } from '../../harness/tailnet/tailnet-host.ts';
import { TailnetLab } from '../../harness/tailnet/tailnet-lab.ts';
import { missingForTailnet } from '../../harness/tailnet/tools.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';

const missing = missingForTailnet();
const test = testUnless(missing, 180_000);
const clusterKey = newClusterKey();
const settings = {
  bind: undefined,
  peers: undefined,
  'integrations.tailscale.enabled': true,
  'integrations.slurm.enabled': false,
};

let tailnet: TailnetLab | undefined;
const agents = new Map<TailnetHost, RunningAgent>();
after(() => tailnet?.stop());

interface Finding {
  readonly stage: string;
  readonly state: string;
  readonly text: string;
  readonly fix: string;
}

function world() {
  assert.ok(tailnet, 'the tailnet was not started');
  const [a, b] = tailnet.hosts as [TailnetHost, TailnetHost];
  return { tailnet, a, b };
}

async function diagnosed({ host }: TailnetHost): Promise<{ exitCode: number; findings: readonly Finding[] }> {
  const argv = ['node-agent', 'doctor', '--config', host.paths.config, '-o', 'json'];
  const { exitCode, stdout, stderr } = await host.run(argv, { timeoutMs: 60_000 });
  assert.notEqual(stdout, '', stderr);
  return { exitCode, findings: JSON.parse(stdout) as Finding[] };
}

/** Waits until the last finding of the doctor matches. */
async function untilBroken(on: TailnetHost, expected: RegExp): Promise<void> {
  let last = '';
  await waitFor(
    async () => {
      const { exitCode, findings } = await diagnosed(on);
      const finding = findings.at(-1);
      last = `${exitCode} ${finding?.stage}: ${finding?.text}: ${finding?.fix}`;
      return exitCode === 1 && finding?.state === 'broken' && expected.test(last);
    },
    { timeoutMs: 60_000, what: `the doctor to report ${expected}`, explain: () => last },
  );
}

async function untilWhole(on: TailnetHost): Promise<readonly Finding[]> {
  let last: readonly Finding[] = [];
  await waitFor(
    async () => {
      const { exitCode, findings } = await diagnosed(on);
      last = findings;
      return exitCode === 0;
    },
    { timeoutMs: 60_000, what: 'all checks to succeed', explain: () => JSON.stringify(last.at(-1)) },
  );
  return last;
}

async function start(on: TailnetHost): Promise<void> {
  agents.set(on, await startAgent(on.host, { peers: [], clusterKey, settings }));
}

testUnless(missing, buildTimeoutMs)('a machine that is not signed in fails the login check', async () => {
  tailnet = await TailnetLab.start(2);
  const { a } = world();
  const { paths } = a.host;
  const file = {
    dataDir: paths.dataDir,
    clusterKey: paths.clusterKey,
    admin: { socket: paths.socket },
    integrations: { tailscale: { enabled: true }, slurm: { enabled: false } },
  };
  a.host.writeFile(paths.config, stringify(file));
  a.writeSettings({ TAILSCALE_LOGIN_SERVER: tailnet.control.url });
  await untilBroken(a, /^1 login: .*NeedsLogin.*: run "tailscale-auth"/);
});

test('a killed tailscaled fails the tailscaled check', async () => {
  const { a } = world();
  await a.kill();
  await untilBroken(a, /^1 tailscaled: tailscaled is not running/);
  await a.start();
});

test('a cluster key that is missing or readable by other users fails the key check', async () => {
  const { tailnet, a } = world();
  await tailnet.join(a);
  await untilBroken(
    a,
    /^1 key: cluster key .*cluster\.key is missing: .*clusterctl init.*copy the key from a machine of the cluster/,
  );
  a.host.writeFile(a.host.paths.clusterKey, clusterKey, { mode: 0o644 });
  await untilBroken(a, /^1 key: .*can be read by others.*chmod 0600/);
  a.host.writeFile(a.host.paths.clusterKey, clusterKey, { mode: 0o600 });
});

test('a stopped agent fails the agent check, and another program on its port fails the port check', async () => {
  const { tailnet, a } = world();
  await untilBroken(a, /^1 agent: the agent is not running .*systemctl start node-agent/);
  const address = (await tailnet.seenBy(a)).Self?.TailscaleIPs[0] ?? '';
  const script = `require('net').createServer().listen(7443, '${address}')`;
  const squatter: Child = await a.host.spawn([process.execPath, '-e', script], {
    logFile: '/var/log/squatter.log',
  });
  await untilBroken(a, /^1 port: .*another program is listening on .*:7443.*ss -ltnp/);
  squatter.kill('SIGKILL');
  await squatter.exited;
});

test('on a single node all checks succeed, and clusterctl reports the same', async () => {
  const { a } = world();
  await start(a);
  const findings = await untilWhole(a);
  assert.equal(
    findings.find(({ stage }) => stage === 'peers')?.text,
    'this machine is the only one in its cluster',
  );
  const { exitCode, stdout } = await a.host.run(['clusterctl', 'doctor', '-o', 'json'], {
    timeoutMs: 30_000,
  });
  assert.equal(exitCode, 0);
  const stages = (JSON.parse(stdout) as Finding[]).map(({ stage }) => stage);
  assert.deepEqual(
    stages,
    findings.map(({ stage }) => stage),
  );
});

test('a firewall that blocks the port fails the port check until it is removed', async () => {
  const { a } = world();
  const rule = `add table inet wall
    add chain inet wall in { type filter hook input priority 0; }
    add rule inet wall in tcp dport 7443 drop`;
  assert.equal((await a.host.run(['nft', '-f', '-'], { input: rule })).exitCode, 0);
  await untilBroken(a, /^1 port: .*connections fail.*nft list ruleset/);
  assert.equal((await a.host.run(['nft', 'delete', 'table', 'inet', 'wall'])).exitCode, 0);
  await untilWhole(a);
});

test('while the only other member is down, the peers check fails', async () => {
  const { tailnet, a, b } = world();
  await tailnet.join(b);
  await start(b);
  await waitFor(
    async () => (await diagnosed(a)).findings.some(({ text }) => text === '1 of 1 other machines reachable'),
    { timeoutMs: 60_000, what: 'the other machine to be reachable' },
  );
  await agents.get(b)?.crash();
  await untilBroken(a, /^1 peers: 0 of 1 other machines reachable: check node-b/);
  await start(b);
  await untilWhole(a);
});

test('tailscaled that was switched off fails the login check, and the agent recovers when it is switched on', async () => {
  const { a } = world();
  const agent = agents.get(a);
  assert.ok(agent);
  const linesBefore = agent.child.stdout.length;
  await a.tailscale('down');
  await untilBroken(a, /^1 login: tailscaled is signed in but switched off/);
  await a.tailscale('up');
  await untilWhole(a);
  assert.ok(agent.child.isRunning, 'the agent has not restarted');
  const lines = agent.child.stdout.slice(linesBefore);
  assert.ok(lines.length < 60, `the agent has logged ${lines.length} lines instead of only changes`);
});
