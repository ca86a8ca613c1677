// Tests which settings are valid in wifi.env, and which netplan YAML they produce. No error may contain a value.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { parse } from 'yaml';
import { wifiCards, wifiNetplan } from '../../../src/boot/wifi/netplan.ts';
import { secretsOf, type WifiSettings, wifiSettingsFrom } from '../../../src/boot/wifi/settings.ts';
import { isInstalled } from '../../harness/lab/requirements.ts';
import { refuses } from './refusal.ts';

const read = (...lines: string[]) => wifiSettingsFrom('wifi.env', lines.join('\n'));

test('without settings there is no network', () => {
  assert.deepEqual(read(''), { country: '', networks: [] });
  assert.equal(wifiNetplan(read('WIFI_COUNTRY=DE'), ['wlan0']), undefined);
});

test('networks keep their order, and a passphrase needs no escaping', () => {
  const settings = read(
    'WIFI_COUNTRY=DE',
    'WIFI_SSID_10=last',
    'WIFI_SECURITY_10=open',
    'WIFI_SSID="Lab 1"',
    'WIFI_KEY="pa"ss\\$wo`rd #1"',
    "WIFI_SSID_2='it''s'",
    'WIFI_KEY_2=12345678',
    'WIFI_SECURITY_2=WPA3',
    'WIFI_HIDDEN_2=true',
  );
  assert.equal(settings.country, 'DE');
  assert.partialDeepStrictEqual(settings.networks, [
    { ssid: 'Lab 1', kind: 'wpa2', settings: { KEY: 'pa"ss\\$wo`rd #1' } },
    { ssid: "it''s", kind: 'wpa3', settings: { KEY: '12345678', HIDDEN: 'true' } },
    { ssid: 'last', kind: 'open' },
  ]);
  assert.deepEqual(secretsOf(settings), ['pa"ss\\$wo`rd #1', '12345678']);
});

const enterprise = ['WIFI_SSID=x', 'WIFI_SECURITY=enterprise', 'WIFI_IDENTITY=ada', 'WIFI_CA_CERT=/ca.pem'];

const wrong: readonly [string, readonly string[], RegExp][] = [
  ['an unknown setting', ['', 'WIFI_PASSPHRASE=canary'], /line 2: WIFI_PASSPHRASE is not a known setting/],
  [
    'a comment after a key',
    ['WIFI_SSID=x', 'WIFI_KEY=canary12 # for Ada'],
    /line 2: WIFI_KEY .*contains " #"/,
  ],
  [
    'a comment after a quoted key',
    ['WIFI_KEY="canary12" # for Ada'],
    /line 1: WIFI_KEY has an opening quote/,
  ],
  [
    'a missing closing quote',
    ['WIFI_KEY="canary12'],
    /line 1: WIFI_KEY has an opening quote but no closing quote/,
  ],
  ['the number one', ['WIFI_SSID_1=canary'], /line 1: WIFI_SSID_1 is not a known setting/],
  ['too many networks', ['WIFI_SSID_17=canary'], /WIFI_SSID_17 is not a known setting/],
  ['spaces around the "="', ['WIFI_KEY = canary12'], /line 1: expected NAME=VALUE/],
  ['a setting twice', ['WIFI_SSID=canary', 'WIFI_SSID=canary'], /line 2: WIFI_SSID is set twice/],
  ['a key that is too short', ['WIFI_SSID=x', 'WIFI_KEY=canary'], /line 2: WIFI_KEY must be a passphrase/],
  [
    'a key that is not ASCII',
    ['WIFI_SSID=x', 'WIFI_KEY=canäry-canäry'],
    /line 2: WIFI_KEY must be a passphrase/,
  ],
  ['a name of 33 bytes', [`WIFI_SSID=canary${'é'.repeat(14)}`], /WIFI_SSID is longer than 32 bytes/],
  ['a network without a key', ['', 'WIFI_SSID=canary'], /line 2: WIFI_SSID is set without WIFI_KEY/],
  ['a key without a network', ['WIFI_KEY_2=canary12'], /line 1: WIFI_KEY_2 is set without WIFI_SSID_2/],
  [
    'a key for an open network',
    ['WIFI_SSID=x', 'WIFI_SECURITY=open', 'WIFI_KEY=canary12'],
    /line 3: WIFI_KEY does not apply to this network \(open\)/,
  ],
  ['WEP', ['WIFI_SSID=x', 'WIFI_SECURITY=wep'], /WIFI_SECURITY must be one of wpa2, wpa3/],
  [
    'a network twice',
    ['WIFI_SSID=canary', 'WIFI_KEY=canary12', 'WIFI_SSID_2=canary', 'WIFI_KEY_2=canary12'],
    /line 3: WIFI_SSID_2 duplicates an earlier network/,
  ],
  ['an unknown country', ['WIFI_COUNTRY=QX'], /WIFI_COUNTRY must be an official country code/],
  ['a country by name', ['WIFI_COUNTRY=Germany'], /country code of two capital letters/],
  ['UK', ['WIFI_COUNTRY=UK'], /such as DE or GB/],
  [
    'a password without an enterprise network',
    ['WIFI_SSID=x', 'WIFI_KEY=canary12', 'WIFI_PASSWORD=canary'],
    /WIFI_PASSWORD does not apply to this network \(wpa2\)/,
  ],
  [
    'a key for an enterprise network',
    [...enterprise, 'WIFI_PASSWORD=canary', 'WIFI_KEY=canary12'],
    /WIFI_KEY does not apply to this network \(peap\)/,
  ],
  ['an enterprise network without a password', enterprise, /line 1: WIFI_SSID is set without WIFI_PASSWORD/],
  [
    'an enterprise network without a CA certificate',
    ['WIFI_SSID=x', 'WIFI_IDENTITY=ada', 'WIFI_PASSWORD=canary'],
    /WIFI_SSID is set without WIFI_CA_CERT/,
  ],
  [
    'a certificate without its key',
    [...enterprise, 'WIFI_EAP=tls', 'WIFI_CLIENT_CERT=/c'],
    /without WIFI_CLIENT_KEY/,
  ],
  [
    'an SSID with a # after a quote',
    ['WIFI_SSID=cana"ry#', 'WIFI_KEY=canary12'],
    /line 1: WIFI_SSID contains # after a double quote, which wpa_supplicant cannot parse/,
  ],
  [
    'an SSID with a backslash',
    ['WIFI_SSID=cana\\ry'],
    /line 1: WIFI_SSID contains a backslash, which netplan 1.1 does not support/,
  ],
  ['an identity with a quote', ['WIFI_IDENTITY=cana"ry'], /line 1: WIFI_IDENTITY contains a double quote/],
  [
    'a WPA3 key with a # after a quote',
    ['WIFI_SSID=x', 'WIFI_SECURITY=wpa3', 'WIFI_KEY=cana"ry#12'],
    /line 3: WIFI_KEY contains # after a double quote/,
  ],
  [
    'a password with a # after a quote',
    [...enterprise, 'WIFI_PASSWORD=cana"ry#'],
    /line 5: WIFI_PASSWORD contains # after a double quote/,
  ],
  [
    'a password that netplan would read as a hash',
    [...enterprise, 'WIFI_PASSWORD=hash:canary'],
    /WIFI_PASSWORD starts with "hash:"/,
  ],
  ['a relative path', ['WIFI_SSID=x', 'WIFI_CA_CERT=canary.pem'], /WIFI_CA_CERT must be an absolute path/],
];
for (const [what, lines, expected] of wrong)
  test(`${what} is refused, and the error names the line and setting but no value`, () => {
    refuses(() => read(...lines), expected);
  });

test('WiFi cards are recognised by their names', () => {
  assert.deepEqual(wifiCards(['lo', 'eth0', 'wlp3s0', 'wlan0', 'tailscale0', 'wl;x', 'wwan0']), [
    'wlan0',
    'wlp3s0',
  ]);
});

test('any network name and any passphrase can be converted to YAML', () => {
  const ssid = fc
    .string({ unit: 'grapheme', minLength: 1, maxLength: 8 })
    .filter(each => !/\p{Cc}/u.test(each));
  const key = fc.string({ unit: 'grapheme-ascii', minLength: 8, maxLength: 63 });
  fc.assert(
    fc.property(
      fc.uniqueArray(fc.oneof(ssid, fc.constantFrom('__proto__', 'null', 'yes', '1', '-', '? x', '&a'))),
      key,
      (ssids, secret) => {
        fc.pre(ssids.length > 0);
        const networks = ssids.map(each => ({
          ssid: each,
          kind: 'wpa2',
          settings: { KEY: secret, HIDDEN: 'true' },
        }));
        const text = wifiNetplan({ country: 'NO', networks }, ['wlan0', 'wlan1']) ?? '';
        const { network } = parse(text, { mapAsMap: false, version: '1.1', schema: 'failsafe' });
        for (const card of ['wlan0', 'wlan1']) {
          const points = network.wifis[card]['access-points'];
          assert.deepEqual(Object.keys(points).sort(), [...ssids].sort());
          for (const each of ssids) {
            const found = Object.getOwnPropertyDescriptor(points, each)?.value;
            if (!/".*#/.test(secret)) assert.equal(found.auth.password, secret);
          }
          assert.equal(network.wifis[card]['regulatory-domain'], 'NO');
        }
      },
    ),
    { numRuns: 300 },
  );
});

/** Runs netplan on these files in a temporary folder, and calls `look` on the result. */
function generated(files: Readonly<Record<string, string>>, look: (root: string) => void): void {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-netplan-'));
  const root = temporary.path;
  mkdirSync(join(root, 'etc/netplan'), { recursive: true });
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(root, 'etc/netplan', name), text, { mode: 0o600 });
  execFileSync('netplan', ['generate', '--root-dir', root], { stdio: 'pipe' });
  look(root);
}

/** Prints the SSID and the identity of each network that wpa_supplicant has read. Runs it on the loopback interface of a new namespace. */
const printNetworks = `ip link set lo up
wpa_supplicant -B -q -D wired -i lo -P "$1/pid" -c "$1/wpa.conf"
for number in 0 1 2 3 4; do
  for field in ssid identity; do
    wpa_cli -p "$1" -i lo get_network "$number" "$field" | tr -d '\\n'
    echo
  done
done
kill "$(cat "$1/pid")"`;

/** Returns the SSIDs and identities that wpa_supplicant reads in a configuration file. */
function readBySupplicant(text: string): ReadonlySet<string> {
  // Each run needs its own folder, because wpa_supplicant deletes its control socket only after it has received the signal.
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-supplicant-'));
  const root = temporary.path;
  // The control socket must be in a folder that this user may write to.
  writeFileSync(join(root, 'wpa.conf'), text.replace(/^ctrl_interface=.*/m, `ctrl_interface=${root}`));
  const inNamespace = ['--user', '--map-root-user', '--net', 'sh', '-ec', printNetworks, 'sh', root];
  const lines = execFileSync('unshare', inNamespace, { encoding: 'utf8' }).trim().split('\n');
  // wpa_supplicant prints an SSID with special characters as hexadecimal digits. An identity is missing in most networks.
  const read = lines.filter(line => line !== 'FAIL');
  return new Set(
    read.map(line => (/^"/.test(line) ? line.slice(1, -1) : Buffer.from(line, 'hex').toString())),
  );
}

const withNetplan =
  isInstalled('netplan') && isInstalled('wpa_supplicant')
    ? {}
    : { skip: 'needs netplan and wpa_supplicant (packages netplan.io, wpasupplicant)' };
const wired = readFileSync(
  new URL('../../../deploy/netplan/50-clusteros-wired.yaml', import.meta.url),
  'utf8',
);

test(
  'netplan accepts every kind of network, and wpa_supplicant accepts the files that netplan generates',
  withNetplan,
  () => {
    const settings: WifiSettings = read(
      'WIFI_COUNTRY=DE',
      'WIFI_SSID=Lab "1" $x é',
      'WIFI_KEY="pa"ss\\$wo`rd: #1 {x}"',
      'WIFI_SSID_2=open',
      'WIFI_SECURITY_2=open',
      'WIFI_HIDDEN_2=true',
      'WIFI_SSID_3=uni',
      'WIFI_IDENTITY_3=ada\\x@example.com',
      'WIFI_PASSWORD_3=se"cret',
      'WIFI_CA_CERT_3=/etc/ssl/certs/ca-certificates.crt',
      'WIFI_SSID_4=cards',
      'WIFI_EAP_4=tls',
      'WIFI_IDENTITY_4=node',
      'WIFI_CA_CERT_4=/ca.pem',
      'WIFI_CLIENT_CERT_4=/c.pem',
      'WIFI_CLIENT_KEY_4=/c.key',
      'WIFI_SSID_5=quoted',
      'WIFI_KEY_5=ab"cd efgh',
    );
    const text = wifiNetplan(settings, ['wlan0', 'wlp3s0']) ?? '';
    generated({ '50-clusteros-wired.yaml': wired, '60-clusteros-wifi.yaml': text }, root => {
      for (const card of ['wlan0', 'wlp3s0']) {
        const supplicant = readFileSync(join(root, `run/netplan/wpa-${card}.conf`), 'utf8');
        const names = ['Lab "1" $x é', 'open', 'uni', 'cards', 'quoted'];
        assert.deepEqual(readBySupplicant(supplicant), new Set([...names, 'ada\\x@example.com', 'node']));
        // wpa_supplicant cannot parse this passphrase, so netplan gets the pre-shared key instead.
        assert.match(supplicant, /"Lab[^}]*psk=[0-9a-f]{64}\n/);
        assert.ok(supplicant.includes('psk="ab"cd efgh"'));
        assert.match(supplicant, /country=DE/);
        assert.match(supplicant, /ssid=P?"open"\n\s*scan_ssid=1\n\s*key_mgmt=NONE/);
        assert.match(supplicant, /eap=PEAP[\s\S]*password="se"cret"[\s\S]*phase2="auth=MSCHAPV2"/);
        assert.match(supplicant, /eap=TLS/);
      }
      const metric = (name: string) =>
        /RouteMetric=(\d+)/.exec(
          readFileSync(join(root, `run/systemd/network/10-netplan-${name}.network`), 'utf8'),
        )?.[1];
      assert.ok(Number(metric('zz-clusteros-en')) < Number(metric('wlan0')), 'cables are preferred');
      assert.equal(metric('zz-clusteros-eth'), metric('zz-clusteros-en'));
    });
  },
);

test('the example in docs/boot.md is valid', () => {
  const page = readFileSync(new URL('../../../docs/boot.md', import.meta.url), 'utf8');
  const [example = ''] = /^ {4}# the country that the machine is in[\s\S]*?(?=\n\n)/m.exec(page) ?? [];
  const { country, networks } = read(...example.replaceAll('=...', '=12345678').split('\n'));
  assert.equal(country, 'DE');
  assert.deepEqual(
    networks.map(({ ssid, kind, settings }) => [ssid, kind, settings.HIDDEN]),
    [
      ['Lab', 'wpa2', undefined],
      ['University', 'peap', 'true'],
    ],
  );
});

test('the netplan template contains no WiFi network', () => {
  assert.doesNotMatch(wired, /wifis|access-points|ssid/i);
});
