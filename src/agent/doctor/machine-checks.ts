// Doctor checks that do not need a running agent: clock, network, tailnet and cluster key.
import type { Host } from '../../host/host.ts';
import { clockEarliestMs } from '../../host/limits.ts';
import { succeeds, tryRun } from '../../host/run-checked.ts';
import { type LocalApi, LocalApiError } from '../../integrations/tailscale/local-api.ts';
import { type Stage, stageOf } from '../../integrations/tailscale/stage.ts';
import { hostOf, isLoopbackAddress } from '../address.ts';
import { KeyFileError, readClusterKey } from '../identity/cluster-key.ts';
import { keyIdOf } from '../identity/cluster-keys.ts';
import { doctorTimeoutMs } from '../limits.ts';
import { broken, type Finding, note, ok, skipped } from './finding.ts';

export interface MachineInputs {
  readonly host: Host;
  readonly wallMs: () => number;
  /** IP addresses on this machine, by interface. */
  readonly interfaces: () => ReadonlyMap<string, readonly string[]>;
  /** Undefined if the agent does not use a tailnet. */
  readonly tailscaled: LocalApi | undefined;
  readonly bind: string;
  readonly bindIsSet: boolean;
  readonly clusterKeyFile: string;
}

/** If the clock is wrong, this machine and its peers reject each other's certificates. */
export async function clockFinding({ host, wallMs }: MachineInputs): Promise<Finding> {
  const now = `${new Date(wallMs()).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
  const fix = 'run "timedatectl set-ntp true", or set the time with "date -s" if there is no network';
  if (wallMs() < clockEarliestMs)
    return broken(
      'clock',
      `the clock is wrong: it shows ${now}, which is before the release date of this software`,
      fix,
    );
  const args = ['show', '--property=NTPSynchronized', '--value'];
  const stdout = await tryRun(host, 'timedatectl', args, { timeoutMs: doctorTimeoutMs });
  if (stdout === undefined) return ok('clock', `${now}; cannot check whether the clock is synchronised`);
  return stdout.trim() === 'yes'
    ? ok('clock', `${now}, synchronised`)
    : note(
        'clock',
        `${now}, not synchronised; SLURM will reject this machine if the clock is off by several minutes`,
        fix,
      );
}

export async function linkFinding({ host, interfaces, bind, tailscaled }: MachineInputs): Promise<Finding> {
  if (!tailscaled && isLoopbackAddress(hostOf(bind)))
    return skipped('link', 'the agent listens only on the loopback interface');
  const ips = [...interfaces()]
    .filter(([name]) => !isVirtual.test(name))
    .flatMap(([name, all]) =>
      all.filter(ip => !isLoopbackAddress(ip) && !isLinkLocal(ip)).map(ip => `${ip} (${name})`),
    );
  if (ips.length > 0) return ok('link', `addresses: ${ips.join(', ')}`);
  const cards = (await host.listFolder('/sys/class/net')).filter(name => !isVirtual.test(name));
  const states = cards.map(async name => {
    const carrier = await host.readFile(`/sys/class/net/${name}/carrier`).catch(() => undefined);
    return `${name} has no ${new TextDecoder().decode(carrier).trim() === '1' ? 'address' : 'link'}`;
  });
  return broken(
    'link',
    `no network: ${(await Promise.all(states)).join(', ') || 'no network card found'}`,
    'plug in a cable, or add a WiFi network to /etc/clusteros/wifi.env and run "node-agent wifi apply"',
  );
}

/** Matches virtual interfaces, which exist even if the machine has no network connection. */
const isVirtual = /^(lo$|tailscale|docker|veth|cni|flannel|cali|kube|br-|virbr|dummy|tun)/;

const boundIps = ({ interfaces }: MachineInputs): ReadonlySet<string> =>
  new Set([...interfaces().values()].flat());

/** Queries tailscaled once for all checks that need its status. */
export async function tailnetStage(machine: MachineInputs): Promise<Stage | undefined> {
  const { tailscaled } = machine;
  if (!tailscaled) return undefined;
  try {
    return stageOf(await tailscaled.status({ peers: false }), boundIps(machine));
  } catch (error) {
    if (!(error instanceof LocalApiError)) throw error;
    return error.stage;
  }
}

export async function dnsFinding(
  { host, tailscaled }: MachineInputs,
  stage: Stage | undefined,
): Promise<Finding> {
  if (!tailscaled) return skipped('dns', 'the agent does not use a tailnet');
  const url = await controlServer(host, tailscaled);
  if (!url) return skipped('dns', "this machine's control server is unknown");
  const { hostname } = url;
  if (/^[\d.]+$|:/.test(hostname))
    return skipped('dns', `the control server is specified by IP address (${hostname})`);
  const resolves = await succeeds(host, 'getent', ['ahosts', hostname], { timeoutMs: doctorTimeoutMs });
  if (resolves) return ok('dns', `${hostname} resolves`);
  const fix = 'check "resolvectl status" and /etc/resolv.conf';
  const text = `cannot resolve ${hostname}, the tailnet's control server`;
  return stage?.name === 'ready'
    ? note('dns', `${text}; this machine signed in earlier and is still connected`, fix)
    : broken('dns', text, fix);
}

/** Reads the control server's URL from the settings or, failing that, from tailscaled. Returns null if the URL is unknown. */
async function controlServer(host: Host, tailscaled: LocalApi): Promise<URL | null> {
  // Ignore read errors, because only root can read this file.
  const bytes = await host.readFile('/etc/clusteros/tailscale.env').catch(() => undefined);
  const [, set] = /^TAILSCALE_LOGIN_SERVER=["']?([^"'\s]+)/m.exec(new TextDecoder().decode(bytes)) ?? [];
  const used = await tailscaled.prefs().catch(() => undefined);
  return URL.parse(set ?? '') ?? URL.parse(used?.ControlURL ?? '');
}

/** Maps a sign-in stage to the name of the failing check. Returns an empty string if the machine is signed in. */
function failedCheck({ name }: Stage): string {
  if (['no-socket', 'not-answering', 'denied'].includes(name)) return 'tailscaled';
  return ['no-address', 'ready'].includes(name) ? '' : 'login';
}

/** Checks that tailscaled is running, that this machine is signed in, and that the agent's address belongs to this machine. */
export function* tailnetFindings(machine: MachineInputs, stage: Stage | undefined): Generator<Finding> {
  for (const [check, text] of [
    ['tailscaled', 'tailscaled is running'],
    ['login', 'signed in'],
  ] as const) {
    if (!stage) yield skipped(check, 'the agent does not use a tailnet');
    else if (failedCheck(stage) !== check) yield ok(check, text);
    else yield broken(check, stage.text, stage.fix || 'wait a moment and run this command again');
  }
  const { bind, bindIsSet } = machine;
  const ip = hostOf(bind);
  if (stage && stage.name !== 'ready') yield broken('address', stage.text, stage.fix);
  else if (stage && !bindIsSet) yield ok('address', stage.text);
  // All of 127.0.0.0/8 is on the loopback interface (RFC 1122, 3.2.1.3).
  else if (
    boundIps(machine).has(ip) ||
    isLoopbackAddress(ip) ||
    /^(0\.0\.0\.0|::)$/.test(ip) ||
    !/^[\d.]+$|:/.test(ip)
  )
    yield ok('address', `${ip} is assigned to this machine`);
  else
    yield broken(
      'address',
      `bind is set to ${bind}, but no interface on this machine has the address ${ip}`,
      'change or remove the bind setting in /etc/clusteros/node.yaml, then run "systemctl restart node-agent"',
    );
}

export async function keyFinding({ clusterKeyFile }: MachineInputs): Promise<Finding> {
  try {
    const { key, isTicket } = await readClusterKey(clusterKeyFile);
    const what = isTicket ? 'a ticket' : `key ${keyIdOf(key)}, which must be the same on all machines`;
    return ok('key', `${clusterKeyFile} contains ${what}`);
  } catch (error) {
    if (!(error instanceof KeyFileError)) throw error;
    return broken('key', error.problem, error.fix);
  }
}

const isLinkLocal = (ip: string) => /^169\.254\.|^fe80:/i.test(ip);
