// `node-agent doctor`: finds the first problem that prevents this machine from working as a member. Works without a running agent.
import { networkInterfaces } from 'node:os';
import { openAdminClient } from '../../api/admin-client.ts';
import { type Host, realHost } from '../../host/host.ts';
import { tailscaleLocalApi } from '../../integrations/tailscale/local-api.ts';
import type { Config } from '../config.ts';
import { diagnose } from '../doctor/doctor.ts';
import type { Finding } from '../doctor/finding.ts';
import { doctorTimeoutMs } from '../limits.ts';
import { usesTailnet } from '../tailnet/detect.ts';

/** Runs the checks in order, and stops after the first failed check. */
export async function* findings(config: Config, host: Host = realHost()): AsyncGenerator<Finding> {
  const { values } = config;
  const client = openAdminClient(`unix:${values['admin.socket']}`, doctorTimeoutMs);
  try {
    yield* diagnose(
      {
        host,
        wallMs: () => Date.now(),
        interfaces: () =>
          new Map(
            Object.entries(networkInterfaces()).map(([name, all = []]) => [
              name,
              all.map(each => each.address),
            ]),
          ),
        bindIsSet: config.sources.bind !== 'default',
        tailscaled: (await usesTailnet(config, host))
          ? tailscaleLocalApi(values['integrations.tailscale.socket'])
          : undefined,
        bind: values.bind,
        clusterKeyFile: values.clusterKey,
      },
      client,
    );
  } finally {
    client.close();
  }
}

/** Formats a finding as one line, followed by a line with the fix, if any. */
export function findingText({ stage, state, text, fix }: Finding): string {
  const line = `${stage.padEnd(10)} ${state.padEnd(7)} ${text}`;
  return fix === '' ? line : `${line}\n${' '.repeat(19)}fix: ${fix}`;
}
