// Turns a machine into a single-node cluster without a tailnet.
import { waitFor } from '../wait-for.ts';
import type { DiskMachine } from './disk-machine.ts';
import { clusterTimeoutMs, jobTimeoutMs } from './limits.ts';

/** First line of the machine's node.yaml. */
export const firstSetting = 'bind: 127.0.0.1:7443';

/** Resolves after a job has run. @throws Error if a step fails or takes too long */
export async function makeClusterOfOne(machine: DiskMachine): Promise<void> {
  const long = { timeoutMs: clusterTimeoutMs };
  await machine.must('clusterctl key create --out /etc/clusteros/cluster.key');
  const settings = `${firstSetting}\nintegrations: { tailscale: { enabled: false } }\n`;
  await machine.must('cat > /etc/clusteros/node.yaml', { input: settings });
  // These units no longer wait for a tailnet, because node.yaml disables Tailscale.
  await machine.must('systemctl restart tailscale-auth wait-for-tailscale node-agent', long);
  await machine.must('clusterctl wait --for healthy --timeout 850s', long);
  const name = await machine.must('hostname');
  const job = async () => (await machine.must('srun hostname', { timeoutMs: jobTimeoutMs })) === name;
  await waitFor(job, { what: 'a job', ...long });
}
