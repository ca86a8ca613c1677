// Like `hurry` in ../rows/faults.ts, but for the whole life of a cluster, and without a restart of the agents.
import { shortWaits } from '../../../src/model/time-scale.ts';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';

/** Call this before the agent starts. */
export async function shortenWaits(host: Host): Promise<void> {
  const dropIn = '/etc/systemd/system/node-agent.service.d/short-waits.conf';
  host.writeFile(dropIn, `[Service]\nEnvironment=${shortWaits.variable}=${shortWaits.value}\n`);
  await exec(host, `sync ${dropIn}; systemctl daemon-reload`);
}
