// Converts WiFi settings to netplan YAML. Has no side effects. Uses a YAML library because names and passphrases can contain any
// character. With networkd, netplan can select a WiFi card only by name (it rejects "match"), so the caller passes the names of the cards.
import { pbkdf2Sync } from 'node:crypto';
import { stringify } from 'yaml';
import { wifiRouteMetric, wiredRouteMetric } from '../limits.ts';
import { isCutByWpaSupplicant, type WifiNetwork, type WifiSettings } from './settings.ts';

export const wifiNetplanFile = '60-clusteros-wifi.yaml';

/** Selects the WiFi cards from a machine's network interfaces. */
export function wifiCards(interfaces: readonly string[]): string[] {
  return interfaces.filter(name => /^wl[a-z0-9]+$/.test(name)).sort();
}

/** Returns the YAML, or undefined if there are no networks or no cards to configure. */
export function wifiNetplan(
  { country, networks }: WifiSettings,
  cards: readonly string[],
): string | undefined {
  if (networks.length === 0 || cards.length === 0) return undefined;
  const overrides = { 'route-metric': wifiRouteMetric };
  const card = {
    dhcp4: true,
    dhcp6: true,
    'dhcp4-overrides': overrides,
    'dhcp6-overrides': overrides,
    'regulatory-domain': country || undefined,
    // Use a Map because a network could be named `__proto__`.
    'access-points': new Map(networks.map(each => [each.ssid, accessPoint(each)])),
  };
  const wifis = Object.fromEntries(cards.map(name => [name, card]));
  const tree = { network: { version: 2, renderer: 'networkd', wifis } };
  // Repeat the settings for each card because netplan does not support YAML aliases.
  const text = stringify(tree, {
    aliasDuplicateObjects: false,
    lineWidth: 0,
    defaultStringType: 'QUOTE_DOUBLE',
    defaultKeyType: 'PLAIN',
  });
  return `# Written by wifi-setup, which overwrites changes. Edit /etc/clusteros/wifi.env instead. Wired networks are preferred (route metric ${wiredRouteMetric}).\n${text}`;
}

/** Derives the pre-shared key (64 hexadecimal digits) from a passphrase (IEEE 802.11i, H.4; wpa_passphrase(8)). */
const pskOf = (ssid: string, passphrase: string) =>
  pbkdf2Sync(passphrase, ssid, 4096, 32, 'sha1').toString('hex');

/** Returns the netplan settings for one network. Undefined values are omitted from the YAML. */
function accessPoint({ ssid, kind, settings }: WifiNetwork): object {
  const { KEY = '', HIDDEN, PHASE2 = 'mschapv2' } = settings;
  const hidden = HIDDEN?.toLowerCase() === 'true' || undefined;
  if (kind === 'open') return { hidden };
  if (kind === 'wpa3') return { hidden, auth: { 'key-management': 'sae', password: KEY } };
  if (kind === 'wpa2') {
    const password = isCutByWpaSupplicant(KEY) ? pskOf(ssid, KEY) : KEY;
    return { hidden, auth: { 'key-management': 'psk', password } };
  }
  const auth = {
    'key-management': 'eap',
    method: kind,
    identity: settings.IDENTITY,
    'anonymous-identity': settings.ANONYMOUS_IDENTITY,
    password: settings.PASSWORD,
    'ca-certificate': settings.CA_CERT,
    'client-certificate': settings.CLIENT_CERT,
    'client-key': settings.CLIENT_KEY,
    'client-key-password': settings.CLIENT_KEY_PASSWORD,
    'phase2-auth': kind === 'tls' ? undefined : PHASE2.toUpperCase(),
  };
  return { hidden, auth };
}
