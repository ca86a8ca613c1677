// `node-agent wifi`: runs the wifi-setup program with this node's tailnet settings. wifi-setup is a separate process, because a WiFi change
// must complete even if it cuts off the SSH session that started it.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { realHost } from '../../host/host.ts';
import { portOf } from '../address.ts';
import type { Config } from '../config.ts';
import { peerPort } from '../limits.ts';
import { exitCode, usageError } from '../start-error.ts';

/** Path of wifi-setup in a source checkout. When installed from a package, the program is on the PATH instead. */
const besideUs = fileURLToPath(new URL('../../../bin/wifi-setup', import.meta.url));

/** Runs wifi-setup on this terminal. Resolves with its exit code. @throws StartError if wifi-setup is not installed */
export async function wifi({ values }: Config, verb: string, args: readonly string[]): Promise<number> {
  const program = existsSync(besideUs) ? besideUs : await realHost().which('wifi-setup');
  if (program === undefined) throw usageError('wifi-setup is not installed: install the clusteros package');
  // Only `set` needs the tailnet settings, because it checks the tailnet connection after changing the WiFi settings.
  const tailnet = [
    `--socket=${values['integrations.tailscale.socket']}`,
    `--tag=${values['integrations.tailscale.tag']}`,
    `--port=${portOf(values.bind) || peerPort}`,
  ];
  const child = spawn(program, [verb, ...(verb === 'set' ? tailnet : []), ...args], { stdio: 'inherit' });
  // A terminal sends these signals to both processes, so let wifi-setup handle them.
  for (const name of ['SIGINT', 'SIGHUP'] as const) process.on(name, () => {});
  process.on('SIGTERM', () => child.kill('SIGTERM'));
  const [code] = await once(child, 'exit');
  return code ?? exitCode.failed;
}
