// Adds a simulated WiFi card and access point to a machine, using the kernel module mac80211_hwsim. The access point starts when a test
// loads the module. It moves the machine's third network card to a separate network namespace. After that, the machine can reach the
// control server only over WiFi.

import type { DiskMachine } from '../disk/disk-machine.ts';
import { writeInto } from './installed.ts';

export const networks = {
  wpa2: { ssid: 'lab of ours', key: 'correct horse $battery' },
  other: { ssid: 'lab-2', key: 'another passphrase' },
  wpa3: { ssid: 'lab-sae', key: 'simultaneous equals' },
  enterprise: { ssid: 'campus', identity: 'student', password: 'pass word $1' },
} as const;
/** CA certificate of the enterprise network. */
export const authorityFile = '/etc/clusteros/wifi-ca.pem';

const folder = '/etc/access-point';
const namespace = 'air';

const bss = (number: number, lines: readonly string[]) =>
  [...(number === 0 ? ['interface=ap0'] : [`bss=ap0-${number}`]), 'bridge=br0', ...lines].join('\n');
const wpa = (management: string) => ['wpa=2', `wpa_key_mgmt=${management}`, 'rsn_pairwise=CCMP'];

const hostapdText = [
  bss(0, [
    'driver=nl80211',
    'hw_mode=g',
    'channel=1',
    `ssid=${networks.wpa2.ssid}`,
    ...wpa('WPA-PSK'),
    `wpa_passphrase=${networks.wpa2.key}`,
  ]),
  bss(1, [`ssid=${networks.other.ssid}`, ...wpa('WPA-PSK'), `wpa_passphrase=${networks.other.key}`]),
  bss(2, [`ssid=${networks.wpa3.ssid}`, ...wpa('SAE'), 'ieee80211w=2', `sae_password=${networks.wpa3.key}`]),
  bss(3, [
    `ssid=${networks.enterprise.ssid}`,
    ...wpa('WPA-EAP'),
    'ieee8021x=1',
    'eap_server=1',
    `eap_user_file=${folder}/users`,
    `ca_cert=${folder}/ca.pem`,
    `server_cert=${folder}/server.pem`,
    `private_key=${folder}/server.key`,
  ]),
].join('\n\n');

const usersText = `* PEAP
"${networks.enterprise.identity}" MSCHAPV2 "${networks.enterprise.password}" [2]
`;

const openText = `#!/bin/sh
# Starts the access point in its own network namespace. The client's radio stays in the main namespace.
set -eu
# The rename event can arrive before the new name is visible.
for try in 1 2 3 4 5 6 7 8 9 10; do
  [ -e /sys/class/net/ap0/phy80211/name ] && break
  sleep 1
done
phy=$(cat /sys/class/net/ap0/phy80211/name)
ip netns add ${namespace}
iw phy "$phy" set netns name ${namespace}
ip link set eth2 netns ${namespace}
inside() { ip netns exec ${namespace} "$@"; }
inside ip link set lo up
inside ip link set eth2 up
inside ip address add 10.0.3.20/24 dev eth2
inside ip link add br0 type bridge
inside ip address add 10.77.0.1/24 dev br0
inside ip link set br0 up
inside sysctl -q net.ipv4.ip_forward=1
inside nft 'add table ip air; add chain ip air out { type nat hook postrouting priority 100; }; add rule ip air out oifname eth2 masquerade'
if [ ! -e ${folder}/ca.pem ]; then
  cd ${folder}
  made() { openssl req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 30 "$@"; }
  made -x509 -keyout ca.key -out ca.pem -subj '/CN=campus authority'
  made -keyout server.key -out server.csr -subj '/CN=radius.campus.invalid'
  openssl x509 -req -in server.csr -CA ca.pem -CAkey ca.key -CAcreateserial -days 30 -out server.pem
  install -m 644 ca.pem ${authorityFile}
fi
inside dnsmasq --port=0 --interface=br0 --bind-interfaces --dhcp-range=10.77.0.10,10.77.0.50,1h --dhcp-option=option:ntp-server,10.77.0.1 --dhcp-leasefile=/run/access-point.leases
exec ip netns exec ${namespace} hostapd ${folder}/hostapd.conf
`;

/**
 * The module creates two radios. The first rule renames the second radio to ap0, for the access point. The rename triggers another event,
 * and the second rule then starts the access point.
 */
const ruleText = `ACTION=="add", SUBSYSTEM=="net", ATTR{address}=="02:00:00:00:01:00", NAME="ap0"
ACTION=="move", SUBSYSTEM=="net", KERNEL=="ap0", TAG+="systemd", ENV{SYSTEMD_WANTS}+="access-point.service"
`;

const unitText = `[Unit]
Description=WiFi access point for tests

[Service]
ExecStart=/usr/local/sbin/access-point
`;

export function installAccessPoint(tree: string): void {
  writeInto(tree, `${folder}/hostapd.conf`, `${hostapdText}\n`, 0o600);
  writeInto(tree, `${folder}/users`, usersText, 0o600);
  writeInto(tree, '/usr/local/sbin/access-point', openText, 0o755);
  writeInto(tree, '/etc/systemd/system/access-point.service', unitText);
  writeInto(tree, '/etc/udev/rules.d/70-access-point.rules', ruleText);
  writeInto(tree, '/etc/modprobe.d/hwsim.conf', 'options mac80211_hwsim radios=2\n');
}

/** Simulates plugging in a WiFi card. This also starts the access point. */
export async function plugCard(machine: DiskMachine): Promise<void> {
  const { exitCode, stderr } = await machine.run(['modprobe', 'mac80211_hwsim']);
  if (exitCode !== 0) throw new Error(`could not load the module mac80211_hwsim: ${stderr}`);
}

/**
 * Returns the SSID that the WiFi card is connected to, and the card's IP address; undefined if the card is not connected or has no address.
 */
export async function seatOf(
  machine: DiskMachine,
): Promise<{ readonly ssid: string; readonly ip: string } | undefined> {
  const link = (await machine.run(['iw', 'dev', 'wlan0', 'link'])).stdout;
  const address = (await machine.run(['ip', '-4', '-o', 'address', 'show', 'dev', 'wlan0'])).stdout;
  const ssid = /^\s*SSID: (.*)$/m.exec(link)?.[1];
  const ip = /inet (10\.77\.0\.\d+)/.exec(address)?.[1];
  return ssid === undefined || ip === undefined ? undefined : { ssid, ip };
}
