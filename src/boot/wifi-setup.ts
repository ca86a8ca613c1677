// `wifi-setup`: configures WiFi on this machine. `apply` applies wifi.env at boot. `set` changes the settings on a running machine, with
// automatic rollback. Never prints secrets.
import { text as textOf } from 'node:stream/consumers';
import type { Command } from 'commander';
import { realHost } from '../host/host.ts';
import { defaultSocket, tailscaleLocalApi } from '../integrations/tailscale/local-api.ts';
import { confirmed } from './confirmation.ts';
import { readPrivateFile } from './env-file.ts';
import { BootError, exitCode, newProgram, runProgram, timeoutMsFrom } from './exit.ts';
import { peerPortDefault, wifiTrialTimeoutMsDefault } from './limits.ts';
import { Secrets } from './secrets.ts';
import { checkReach } from './tailnet/reachability.ts';
import {
  applyWifi,
  cardsOf,
  currentSettings,
  describe,
  type WifiMachine,
  wifiSettingsFile,
} from './wifi/apply.ts';
import { secretsOf, wifiSettingsFrom } from './wifi/settings.ts';
import { trialPlan, tryWifi } from './wifi/trial.ts';

const program = newProgram(
  'wifi-setup',
  'Configure WiFi on this machine from a settings file. If the file does not list any networks, the machine does not use WiFi.',
  `
Settings in ${wifiSettingsFile} (mode 0600), one NAME=VALUE per line:
  WIFI_SSID, WIFI_KEY   name and passphrase of a network; add _2, _3 and so on
                        for more networks
  WIFI_COUNTRY          country code for the machine's location, such as DE
  WIFI_SECURITY         wpa2 (default), wpa3, open or enterprise
  WIFI_HIDDEN           true if the network does not broadcast its name
Passphrases need no escaping, because this is not a shell script.

For an enterprise network:
  WIFI_EAP              peap (default), ttls or tls
  WIFI_IDENTITY, WIFI_ANONYMOUS_IDENTITY, WIFI_CA_CERT
  WIFI_PASSWORD, WIFI_PHASE2                                     not with tls
  WIFI_CLIENT_CERT, WIFI_CLIENT_KEY, WIFI_CLIENT_KEY_PASSWORD    only with tls

Exit codes:
  0    success
  1    failure; try again
  2    invalid usage or settings
  4    permission denied
  7    the tailnet did not come back in time; the old settings were restored`,
);

const secrets = new Secrets();
const say = (line: string) => console.error(secrets.hide(line));

type PlaceFlags = Omit<WifiMachine, 'host' | 'say'> & { readonly dryRun?: boolean };

const withPlaces = (command: Command) =>
  command
    .option('--settings <FILE>', 'settings file', wifiSettingsFile)
    .option('--netplan-dir <FOLDER>', 'folder that contains the netplan files', '/etc/netplan')
    .option('--run-dir <FOLDER>', 'folder for temporary files', '/run/wifi-setup')
    .option('--netplan <PROGRAM>', 'the netplan command', 'netplan')
    .option(
      '--card <NAME>',
      'configure only this WiFi card; repeat the option for more cards (default: all WiFi cards)',
      (name, others: readonly string[] = []) => [...others, name],
    )
    .option('--dry-run', 'show what would be done, without changing anything')
    .exitOverride();

withPlaces(program.command('apply'))
  .description(
    'Apply the settings file, unless it has already been applied. If "wifi-setup set" was interrupted, restore the old settings.',
  )
  .action(async (flags: PlaceFlags) => {
    const machine = await machineFrom(flags);
    const line = flags.dryRun
      ? `would apply: ${describe(await currentSettings(machine), await cardsOf(machine))}`
      : await applyWifi(machine);
    console.log(secrets.hide(line));
  });

withPlaces(program.command('set'))
  .description(
    'Change the WiFi settings of a running machine. If the machine loses its tailnet connection, the old settings are restored.',
  )
  .requiredOption('--file <FILE>', 'file with the complete new settings, or "-" for standard input')
  .option(
    '--timeout <DURATION>',
    'restore the old settings if the tailnet is not working after this time',
    `${wifiTrialTimeoutMsDefault / 60_000}m`,
  )
  .option('--yes', 'do not ask for confirmation')
  .option('--socket <PATH>', 'path to the tailscaled socket', defaultSocket)
  .option('--tag <TAG>', 'tag that identifies the other machines', 'tag:cluster')
  .option('--port <PORT>', 'port on which the other machines listen', String(peerPortDefault))
  .action(async (flags: PlaceFlags & SetFlags) => {
    const text = flags.file === '-' ? await textOf(process.stdin) : await readPrivateFile(flags.file, false);
    const source = flags.file === '-' ? 'standard input' : flags.file;
    secrets.add(...secretsOf(wifiSettingsFrom(source, text)));
    const machine = await machineFrom(flags);
    const port = Number(flags.port);
    if (!(port >= 1 && port <= 65_535))
      throw BootError.usage(`invalid value "${flags.port}" for --port`, 'use a number from 1 to 65535');
    const api = tailscaleLocalApi(flags.socket);
    const trial = {
      text,
      source,
      timeoutMs: timeoutMsFrom(flags.timeout),
      look: () => checkReach({ api, port, host: machine.host, tag: flags.tag }),
      nowMs: () => performance.now(),
      stop: stop.signal,
    };
    if (!Number.isFinite(trial.timeoutMs))
      throw BootError.usage('invalid value "infinity" for --timeout', 'use a finite duration, such as 2m');
    if (flags.dryRun) {
      console.log(secrets.hide(await trialPlan(machine, trial)));
      return;
    }
    if (!flags.yes) {
      const fix = 'add --yes, or use --dry-run to see what would be done';
      const noTerminal = BootError.usage('cannot ask for confirmation without a terminal', fix);
      await confirmed(noTerminal, secrets.hide(await trialPlan(machine, trial)));
    }
    surviveHangup();
    console.log(secrets.hide(await tryWifi(machine, trial)));
  });

interface SetFlags {
  readonly file: string;
  readonly timeout: string;
  readonly yes?: boolean;
  readonly socket: string;
  readonly tag: string;
  readonly port: string;
}

/** Returns the machine to configure. Also reads the current settings, so that their secrets can be redacted from the output. */
async function machineFrom(flags: PlaceFlags): Promise<WifiMachine> {
  const text = await readPrivateFile(flags.settings, true);
  secrets.add(...secretsOf(wifiSettingsFrom(flags.settings, text)));
  return { ...flags, host: realHost(), say };
}

const stop = new AbortController();

/**
 * Keeps the trial running after a hangup (SIGHUP), which can occur if the WiFi change drops the operator's SSH connection. On SIGTERM or
 * SIGINT, the trial restores the old settings before it ends.
 */
function surviveHangup(): void {
  process.on('SIGHUP', () => {});
  for (const name of ['SIGTERM', 'SIGINT'] as const) process.on(name, () => stop.abort());
  for (const stream of [process.stdout, process.stderr]) stream.on('error', () => {});
}

await runProgram(async () => {
  await program.parseAsync();
  return exitCode.done;
}, secrets.hide);
