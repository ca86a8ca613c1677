// Installs the agent as a systemd service on a machine, using the unit from deploy/systemd, and runs clusterctl on the machine.
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { stringify } from 'yaml';
import { exec } from '../exec.ts';
import { answerTimeoutMs, clusterTimeoutMs, runTimeoutMs } from '../image/limits.ts';
import { programsPath } from '../image/programs-disk.ts';
import type { Machine } from '../lab/machine.ts';
import { type WaitOptions, waitFor } from '../wait-for.ts';

/** A virtual machine or a host of a lab, with systemd. */
type Asked = Pick<Machine, 'name' | 'run'>;

export const agentUnit = 'node-agent.service';
const peerPort = 7443;
const files = {
  unit: `/etc/systemd/system/${agentUnit}`,
  program: `/etc/systemd/system/${agentUnit}.d/program.conf`,
  config: '/etc/clusteros/node.yaml',
  clusterKey: '/etc/clusteros/cluster.key',
  socket: '/run/clusteros/agent.sock',
} as const;

const unitText = readFileSync(new URL('../../../deploy/systemd/node-agent.service', import.meta.url), 'utf8');

/** Drop-in that starts the agent from /opt/clusteros, because the package is not installed. */
const programText = `[Unit]
RequiresMountsFor=${programsPath}

[Service]
ExecStart=
ExecStart=${programsPath}/bin/node-agent start --foreground
`;

const clusterKey = `${randomBytes(32).toString('base64')}\n`;

/**
 * Installs an agent on each machine, all with the same cluster key, and starts it now and at every boot.
 * @param members machines that the agents get as peers. Default: `machines`
 * @param integrations as in node.yaml
 */
export async function installAgents(
  machines: readonly Machine[],
  members: readonly Machine[] = machines,
  integrations: object = { slurm: { enabled: true } },
): Promise<void> {
  const peers = members.map(({ ip }) => `${ip}:${peerPort}`);
  await Promise.all(machines.map(machine => installAgent(machine, peers, integrations)));
}

async function installAgent(machine: Machine, peers: readonly string[], integrations: object): Promise<void> {
  const settings = {
    name: machine.name,
    bind: `${machine.ip}:${peerPort}`,
    peers,
    clusterKey: files.clusterKey,
    bootstrap: 'auto',
    integrations: { tailscale: { enabled: false }, ...integrations },
  };
  machine.writeFile(files.config, stringify(settings));
  machine.writeFile(files.clusterKey, clusterKey, { mode: 0o600 });
  machine.writeFile(files.unit, unitText);
  machine.writeFile(files.program, programText);
  await exec(machine, ['systemctl', 'daemon-reload']);
  await exec(machine, ['systemctl', 'enable', agentUnit]);
  // Do not wait until the agent has started. Node can crash on an emulated processor, and systemd then restarts it.
  await exec(machine, ['systemctl', 'start', '--no-block', agentUnit]);
}

/**
 * Waits until SLURM uses this machine and clusterctl reports a healthy cluster. Checks SLURM first: on an emulated processor, a clusterctl
 * call takes seconds of CPU time, which would slow down an agent that is still starting.
 * @throws Error with the last lines of the agent's log
 */
export async function untilHealthy(machine: Asked): Promise<void> {
  await until(machine, { what: 'the agent to listen', timeoutMs: answerTimeoutMs }, async () => {
    return (await machine.run(['test', '-S', files.socket])).exitCode === 0;
  });
  await until(machine, { what: `SLURM to use ${machine.name}` }, async () => {
    const { stdout } = await machine.run(['timeout', '5', 'sinfo', '-h', '-n', machine.name, '-o', '%T']);
    return /^(idle|mixed|allocated)$/.test(stdout.trim());
  });
  const seconds = Math.floor(clusterTimeoutMs / 1000);
  const argv = ['wait', '--for', 'healthy', '--timeout', `${seconds}s`];
  const { exitCode, stdout, stderr } = await clusterctl(machine, argv, clusterTimeoutMs + runTimeoutMs);
  if (exitCode === 0) return;
  const words = `${stdout}${stderr}\n${await agentLog(machine)}`;
  throw new Error(
    `"clusterctl ${argv.join(' ')}" failed on ${machine.name} with exit code ${exitCode}\n${words}`,
  );
}

/** Like `waitFor`, but with a longer timeout for emulated processors, and with the last lines of the agent's log in the error. */
export async function until(
  machine: Asked,
  options: WaitOptions,
  look: () => Promise<boolean>,
): Promise<void> {
  await waitFor(look, { timeoutMs: clusterTimeoutMs, explain: () => agentLog(machine), ...options });
}

export async function clusterctl(machine: Asked, args: readonly string[], timeoutMs = runTimeoutMs) {
  // The package's program comes first, where it is installed.
  const argv = ['sh', '-c', `PATH=$PATH:${programsPath}/bin exec clusterctl "$@"`, 'sh', ...args];
  // Lab hosts run the sources, and need a compile cache that they can write to.
  return await machine.run(argv, { timeoutMs, env: { NODE_COMPILE_CACHE: '/var/tmp/compile' } });
}

async function agentLog(machine: Asked): Promise<string> {
  const argv = ['journalctl', '--unit', agentUnit, '--lines', '20', '--output', 'cat', '--no-pager'];
  const lines = (await machine.run(argv)).stdout.replace(
    /^\{.*"time":"[^T]*T([^"]*)".*"msg":"(.*)"\}$/gm,
    '$1 $2',
  );
  return `the agent's log on ${machine.name}:\n${lines}`;
}
