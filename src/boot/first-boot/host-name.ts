// Derives a host name from the MAC address of the first network card, so that every machine has a unique name and keeps it after a
// reinstallation. All functions except `physicalCards` are pure.
import type { Host } from '../../host/host.ts';

export interface Card {
  readonly name: string;
  readonly isWifi: boolean;
  /** Six bytes in hex, separated by colons. */
  readonly mac: string;
}

/** Default host names of operating system images. */
const defaults = new Set([
  '',
  '(none)',
  'localhost',
  'localhost.localdomain',
  'debian',
  'ubuntu',
  'raspberrypi',
  'cluster-os',
  'cluster-os-node',
  'clusteros',
]);

export const isDefaultName = (name: string): boolean => defaults.has(name.toLowerCase());

/** Whether the name is a single DNS label. Member names can be longer, so they are not always valid host names. */
export const isHostName = (name: string): boolean =>
  /^[a-zA-Z0-9]([a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?$/.test(name);

/**
 * Returns `node-` followed by the last six digits of the first card's MAC address. Prefers wired cards to WiFi cards.
 * @param otherwise the hardware hash (`machineIdentity`), used if the machine has no network card
 */
export function derivedHostName(cards: readonly Card[], otherwise: string): string | undefined {
  const [first] = cards.toSorted((a, b) => Number(a.isWifi) - Number(b.isWifi) || (a.name < b.name ? -1 : 1));
  const hex = first?.mac.replaceAll(':', '').toLowerCase() ?? otherwise;
  return hex.length < 6 ? undefined : `node-${hex.slice(-6)}`;
}

/** Whether `derivedHostName` could have returned this name. */
export const isDerivedName = (name: string): boolean => /^node-[0-9a-f]{6}$/.test(name);

/** Returns the physical network cards that have a permanent MAC address. */
export async function physicalCards(host: Host): Promise<Card[]> {
  const root = '/sys/class/net';
  const read = async (path: string) =>
    new TextDecoder().decode(await host.readFile(`${root}/${path}`).catch(() => undefined)).trim();
  const cards: Card[] = [];
  for (const name of await host.listFolder(root)) {
    const entries = await host.listFolder(`${root}/${name}`);
    const mac = await read(`${name}/address`);
    // Type 1 is Ethernet or WiFi. An addr_assign_type of 0 means that the address is permanent, rather than random or set manually.
    const isPermanent =
      (await read(`${name}/type`)) === '1' && (await read(`${name}/addr_assign_type`)) === '0';
    if (!entries.includes('device') || !isPermanent || !/^([0-9a-f]{2}:){5}[0-9a-f]{2}$/i.test(mac)) continue;
    cards.push({ name, mac, isWifi: entries.includes('wireless') || entries.includes('phy80211') });
  }
  return cards;
}

/** Returns the content of /etc/hosts with the new host name. sudo and other programs look up the host name there. */
export function hostsWith(text: string, former: string, name: string): string {
  const lines = text.split('\n');
  const at = lines.findIndex(line => /^\s*127\.0\.1\.1\s/.test(line));
  if (at < 0) return `${text.replace(/\n*$/, '')}\n127.0.1.1\t${name}\n`.replace(/^\n/, '');
  const [address = '', ...names] = (lines[at] ?? '').trim().split(/\s+/);
  const others = names.filter(each => each !== former && each !== name);
  lines[at] = `${address}\t${[name, ...others].join(' ')}`;
  return lines.join('\n');
}
