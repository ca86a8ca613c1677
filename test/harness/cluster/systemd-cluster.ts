// Commands for hosts with systemd, where the agent is a service.

import assert from 'node:assert/strict';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import { waitFor } from '../wait-for.ts';
import { clusterctl } from './agent-service.ts';

/** Longer than the default timeout of `clusterctl home set`, so that the command can report why it failed. */
const controlTimeoutMs = 200_000;

/** Lets root log in from one host to others with SSH. */
export async function allowSsh(from: Host, ...to: readonly Host[]): Promise<void> {
  await exec(from, ['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', '/root/.ssh/id_ed25519']);
  from.writeFile('/root/.ssh/config', 'StrictHostKeyChecking no\nExitOnForwardFailure yes\n');
  for (const host of to) {
    host.writeFile('/root/.ssh/authorized_keys', from.readFile('/root/.ssh/id_ed25519.pub'));
    await exec(host, ['systemctl', 'start', 'ssh']);
  }
}

/** Runs clusterctl, which must succeed, and returns its output. */
export async function control(host: Host, ...args: readonly string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await clusterctl(host, args, controlTimeoutMs);
  assert.equal(exitCode, 0, `clusterctl ${args.join(' ')}: ${stdout}${stderr}`);
  return stdout;
}

/** Waits until systemd responds. Does not wait for all units, because the packaged slurmd waits for settings that only the agent writes. */
export async function untilBooted(host: Host): Promise<void> {
  const isUp = async () =>
    /starting|running|degraded/.test((await host.run(['systemctl', 'is-system-running'])).stdout);
  await waitFor(isUp, { what: `systemd to respond on ${host.name}`, timeoutMs: 60_000 });
}
