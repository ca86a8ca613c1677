// Runs `node-agent recover` on this machine, with the agent stopped meanwhile.
import { realHost } from '../host/host.ts';
import { runChecked } from '../host/run-checked.ts';
import { agentUnit, systemctl } from '../host/systemd.ts';

/** @throws ServiceError */
export async function recoverHere(): Promise<void> {
  const host = realHost();
  await systemctl(host, 'stop', agentUnit);
  try {
    await runChecked(host, 'node-agent', ['recover', '--from-this-node', '--yes']);
  } finally {
    await systemctl(host, 'start', agentUnit);
  }
}
