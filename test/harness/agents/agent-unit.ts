// Runs the packaged unit of the agent, but leaves it to the test when an agent comes back.
import { readFileSync } from 'node:fs';
import { agentUnit } from '../cluster/agent-service.ts';
import type { Child } from '../lab/child.ts';
import type { Host } from '../lab/host.ts';
import { childrenOf, sendSignal } from '../lab/processes.ts';
import { waitFor } from '../wait-for.ts';

/**
 * Starts the unit, without restarts and without its watchdog. The returned process has the agent's output, and ends with its exit code.
 * @param program path of another version of node-agent
 */
export async function startUnit(
  host: Host,
  env: Readonly<Record<string, string>>,
  program?: string,
): Promise<Child> {
  const lines = [
    '[Service]',
    'Restart=no',
    'WatchdogSec=0',
    `StandardOutput=append:${host.paths.log}`,
    ...Object.entries(env).map(([name, value]) => `Environment="${name}=${value}"`),
    ...(program ? ['ExecStart=', `ExecStart=${program} start --foreground`] : []),
  ];
  host.writeFile(`/run/systemd/system/${agentUnit}.d/test.conf`, `${lines.join('\n')}\n`);
  const hasBus = async () => (await host.run(['busctl', 'status'])).exitCode === 0;
  await waitFor(hasBus, { what: `D-Bus on ${host.name}, which "systemctl --wait" needs`, timeoutMs: 60_000 });
  const script = `systemctl daemon-reload; systemctl start --wait $0; exit $(systemctl show --value --property=ExecMainStatus $0)`;
  return await host.spawn(['sh', '-c', script, agentUnit], { logFile: host.paths.log });
}

/** Sends a signal to the agent alone. @returns whether it was running */
export function signalUnit(host: Host, signal: NodeJS.Signals): boolean {
  if (!host.isOn) return false;
  const textOf = (pid: number, file: string) => {
    try {
      return readFileSync(`/proc/${pid}/${file}`, 'utf8');
    } catch {
      return ''; // the process has ended
    }
  };
  const agent = childrenOf(host.initPid).find(
    ({ pid }) =>
      textOf(pid, 'cgroup').includes(`/${agentUnit}`) && textOf(pid, 'cmdline').includes('\0--foreground'),
  );
  return agent !== undefined && sendSignal(agent, signal);
}
