// Determines whether this agent uses a tailnet, based on the settings and the installed software. Waits for the machine's tailnet address.
import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { Logger } from 'pino';
import { isTailnetAddress } from '../../api/tailnet-range.ts';
import type { Host } from '../../host/host.ts';
import { enrolmentVerdict, machineIdentity, readEnrolment } from '../../integrations/tailscale/enrolment.ts';
import { tailscaleLocalApi } from '../../integrations/tailscale/local-api.ts';
import { hostOf, portOf } from '../address.ts';
import type { Config } from '../config.ts';
import { peerPort } from '../limits.ts';
import type { Environment } from '../runtime/environment.ts';
import { usageError } from '../start-error.ts';
import { TailnetWatcher } from './tailnet-watcher.ts';

/**
 * Returns whether the agent uses a tailnet. With `auto`, a tailnet is used if Tailscale is installed, unless `bind` is set to an address
 * outside the tailnet.
 */
export async function usesTailnet({ values, sources }: Config, host: Host): Promise<boolean> {
  const enabled = values['integrations.tailscale.enabled'];
  if (enabled !== 'auto') return enabled;
  if (sources.bind === 'default') return isInstalled(values, host);
  return isTailnetAddress(hostOf(values.bind)) && existsSync(values['integrations.tailscale.socket']);
}

/**
 * Returns the watcher for tailscaled, or undefined if the agent does not use a tailnet.
 * @throws StartError if the settings require a tailnet and Tailscale is not installed
 */
export async function detectTailnet(
  config: Config,
  host: Host,
  clocks: Pick<Environment, 'nowMs' | 'setTimer'>,
): Promise<TailnetWatcher | undefined> {
  if (!(await usesTailnet(config, host))) return undefined;
  const { values, sources } = config;
  const socket = values['integrations.tailscale.socket'];
  const ip = hostOf(values.bind);
  if (sources.bind !== 'default' && isIP(ip) > 0 && !isTailnetAddress(ip) && !isAnyAddress(ip))
    throw usageError(
      `bind is set to ${values.bind} (from ${sources.bind}), which is outside the tailnet, but integrations.tailscale.enabled is true: remove one of these settings`,
    );
  if (!(await isInstalled(values, host)))
    throw usageError(
      `integrations.tailscale.enabled is true, but neither tailscaled nor its socket ${socket} exists: install Tailscale, or set integrations.tailscale.enabled to auto`,
    );
  return new TailnetWatcher({
    ...clocks,
    api: tailscaleLocalApi(socket),
    tag: values['integrations.tailscale.tag'],
    requireTag: values['integrations.tailscale.requireTag'],
    port: sources.bind === 'default' ? peerPort : portOf(values.bind),
    boundIps: () =>
      new Set(Object.values(networkInterfaces()).flatMap(each => (each ?? []).map(({ address }) => address))),
    enrolment: async stableId =>
      enrolmentVerdict(await readEnrolment(host), await machineIdentity(host), stableId),
  });
}

const isAnyAddress = (ip: string) => ip === '0.0.0.0' || ip === '::';

const isInstalled = async (values: Config['values'], host: Host): Promise<boolean> =>
  existsSync(values['integrations.tailscale.socket']) || (await host.which('tailscaled')) !== undefined;

/**
 * Waits indefinitely until this machine has its tailnet address. Logs each problem with a suggested fix, and passes the problem to
 * `onStage`.
 */
export function waitForAddress(
  link: TailnetWatcher,
  log: Logger,
  onStage: (text: string) => void,
): Promise<string> {
  return new Promise(resolve => {
    link.listen(({ stage, ip }, former) => {
      if (ip !== '') resolve(ip);
      if (!stage || stage.name === 'ready' || stage.text === former.stage?.text) return;
      const { name, text, fix } = stage;
      onStage(text);
      const advice = fix === '' ? text : `${text}: ${fix}`;
      log.warn(
        { event: 'agent.waiting', stage: name },
        `${advice} (to run without a tailnet, set bind to an address outside the tailnet, or set integrations.tailscale.enabled to false)`,
      );
    });
  });
}
