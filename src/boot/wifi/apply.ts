// Applies wifi.env to this machine. Converts the settings to YAML, validates it with netplan, and then installs and applies it. Does
// nothing if the settings have already been applied.
import { textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host, Outcome } from '../../host/host.ts';
import { BootError } from '../exit.ts';
import { netplanTimeoutMs, systemctlTimeoutMs, wifiCardPollMs, wifiCardWaitMs } from '../limits.ts';
import { wifiCards, wifiNetplan, wifiNetplanFile } from './netplan.ts';
import { type WifiSettings, wifiSettingsFrom } from './settings.ts';

export const wifiSettingsFile = '/etc/clusteros/wifi.env';

/** The machine to configure, and the `wifi-setup` options that select its files and cards. */
export interface WifiMachine {
  readonly host: Host;
  readonly say: (line: string) => void;
  /** Path of wifi.env. During a trial (`wifi-setup set`), the new settings are in {@link trialFile} instead. */
  readonly settings: string;
  readonly netplanDir: string;
  /** Folder for temporary files: the YAML for netplan to check, and a marker for settings that have not been applied yet. */
  readonly runDir: string;
  readonly netplan: string;
  /** Names of the cards to configure. If undefined, all WiFi cards are configured. */
  readonly card?: readonly string[];
}

/**
 * Returns the path of the file that holds the new settings during a trial (`wifi-setup set`). If an interrupted trial leaves this file
 * behind, {@link applyWifi} restores the old settings.
 */
export const trialFile = ({ settings }: WifiMachine): string => `${settings}.trial`;

/**
 * Applies this machine's settings, after rolling back any interrupted `wifi-setup set`. Resolves with a one-line summary.
 * @throws BootError
 */
export async function applyWifi(machine: WifiMachine): Promise<string> {
  const { host, say } = machine;
  const wasCutOff = (await textOf(host, trialFile(machine))) !== undefined;
  if (wasCutOff) say('a WiFi change was interrupted before it was confirmed: restoring the old settings');
  const done = await putWifi(machine, await currentSettings(machine));
  if (wasCutOff) await host.removeFile(trialFile(machine));
  return done;
}

/** Reads wifi.env. If the file does not exist, the list of networks is empty. @throws BootError */
export async function currentSettings({ host, settings }: WifiMachine): Promise<WifiSettings> {
  return wifiSettingsFrom(settings, await textOrEmpty(host, settings));
}

/**
 * Writes these settings to the netplan file and applies them. Also applies the file if an earlier run wrote it but was interrupted before
 * applying it.
 * @throws BootError
 */
export async function putWifi(machine: WifiMachine, settings: WifiSettings): Promise<string> {
  const { host, netplan, netplanDir, runDir } = machine;
  const cards = await cardsFor(machine, settings);
  const text = await acceptedYaml(machine, settings, cards);
  const file = `${netplanDir}/${wifiNetplanFile}`;
  const pending = `${runDir}/pending`;
  const what = describe(settings, cards);
  if ((await textOrEmpty(host, file)) !== text) {
    await host.ensureFolder(runDir, { mode: 0o700 });
    await host.writeFile(pending, '', { mode: 0o600 });
    if (text === '') await host.removeFile(file);
    else await host.writeFile(file, text, { mode: 0o600 });
  } else if (
    (await textOf(host, pending)) === undefined &&
    (text === '' || (await haveSupplicants(host, cards)))
  )
    return `nothing to do: ${what}`;
  const outcome = await host.run(netplan, ['apply'], { timeoutMs: netplanTimeoutMs });
  if (outcome.exitCode !== 0)
    throw BootError.failed(
      netplanMessage(machine, outcome),
      'check "journalctl -b -u systemd-networkd -n 30", then run "wifi-setup apply"',
    );
  await host.removeFile(pending);
  return `applied: ${what}`;
}

/** Describes the settings in one line, without secrets. */
export function describe({ networks, country }: WifiSettings, cards: readonly string[]): string {
  if (networks.length === 0) return 'no WiFi network is configured';
  const names = networks.map(({ ssid, kind }) => `${JSON.stringify(ssid)} (${kind})`).join(', ');
  const where = cards.length === 0 ? 'this machine has no WiFi card' : `on ${cards.join(', ')}`;
  return `${names}${country === '' ? '' : `, country ${country}`}, ${where}`;
}

/** Returns the names of the cards to configure. */
export async function cardsOf({ host, card }: WifiMachine): Promise<readonly string[]> {
  return card ?? wifiCards(await host.listFolder('/sys/class/net'));
}

/** Like {@link cardsOf}, but waits for a card to appear if any networks are configured. */
async function cardsFor(machine: WifiMachine, { networks }: WifiSettings): Promise<readonly string[]> {
  for (let waitedMs = 0; ; waitedMs += wifiCardPollMs) {
    const cards = await cardsOf(machine);
    if (cards.length > 0 || networks.length === 0 || waitedMs >= wifiCardWaitMs) return cards;
    await machine.host.pause(wifiCardPollMs);
  }
}

/**
 * Whether wpa_supplicant is running for each card. wpa_supplicant can stop when a card is unplugged, and systemd does not restart it when
 * the card is plugged in again.
 */
async function haveSupplicants(host: Host, cards: readonly string[]): Promise<boolean> {
  const units = cards.map(card => `netplan-wpa-${card}.service`);
  const { stdout } = await host.run('systemctl', ['is-active', ...units], { timeoutMs: systemctlTimeoutMs });
  return !/^(inactive|failed)$/m.test(stdout);
}

/**
 * Generates the YAML and checks it with netplan. Returns an empty string if WiFi is not used. If the installed netplan does not support
 * WPA3, skips the WPA3 networks.
 * @throws BootError if netplan rejects the settings, or if all networks would be skipped
 */
async function acceptedYaml(
  machine: WifiMachine,
  settings: WifiSettings,
  cards: readonly string[],
): Promise<string> {
  const text = wifiNetplan(settings, cards);
  if (text === undefined) return '';
  const outcome = await checked(machine, text);
  if (outcome.exitCode === 0) return text;
  if (outcome.exitCode === 127)
    throw BootError.usage(`${machine.netplan} is not installed`, 'install the netplan.io package');
  const networks = settings.networks.filter(({ kind }) => kind !== 'wpa3');
  if (
    !outcome.stderr.includes("unknown key management type 'sae'") ||
    networks.length === settings.networks.length
  )
    throw BootError.usage(netplanMessage(machine, outcome), 'correct the setting named in the message');
  const skipped = 'the WPA3 networks cannot be used, because WPA3 needs netplan 1.0 or later';
  if (networks.length === 0)
    throw BootError.usage(
      skipped,
      'upgrade netplan, or set WIFI_SECURITY=wpa2, which most WPA3 access points also accept',
    );
  machine.say(skipped);
  return await acceptedYaml(machine, { ...settings, networks }, cards);
}

/** Runs `netplan generate` on these settings together with all other netplan files, in a temporary folder. */
async function checked({ host, netplan, netplanDir, runDir }: WifiMachine, text: string): Promise<Outcome> {
  const root = `${runDir}/check`;
  const folder = `${root}/etc/netplan`;
  await host.ensureFolder(runDir, { mode: 0o700 });
  try {
    await host.ensureFolder(folder, { mode: 0o700 });
    // Include the other netplan files, because a conflict between files would leave the machine without a network after the next boot.
    for (const name of await host.listFolder(netplanDir))
      if (name.endsWith('.yaml'))
        await host.writeFile(`${folder}/${name}`, await textOrEmpty(host, `${netplanDir}/${name}`), {
          mode: 0o600,
        });
    await host.writeFile(`${folder}/${wifiNetplanFile}`, text, { mode: 0o600 });
    return await host.run(netplan, ['generate', '--root-dir', root], { timeoutMs: netplanTimeoutMs });
  } finally {
    await host.run('rm', ['-rf', root], { timeoutMs: netplanTimeoutMs });
  }
}

/** Returns only the first line of netplan's error, because the other lines quote the rejected setting, which may be a secret. */
function netplanMessage({ netplan }: WifiMachine, { exitCode, stderr }: Outcome): string {
  const [first = ''] = stderr.trim().split('\n');
  return `${netplan} rejected the WiFi settings (exit code ${exitCode}): ${first.replace(/^\S+\.yaml:\d+:\d+: /, '')}`;
}
