// Installs ClusterOS and Tailscale on a root disk before its first boot, as their packages would. The programs of ClusterOS are links to
// the disk at /opt/clusteros.
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { clusterosMachine } from '../../../deploy/package/clusteros-machine.ts';
import { put } from '../../../deploy/package/deb.ts';
import { toolsFolder } from '../tailnet/tools.ts';
import { programsPath } from './programs-disk.ts';

const checkout = fileURLToPath(new URL('../../..', import.meta.url));
const unitFolder = 'usr/lib/systemd/system';

export function writeInto(tree: string, path: string, content: string, mode = 0o644): void {
  const file = `${tree}/${path}`;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, content);
  chmodSync(file, mode);
}

/** Enables a unit, as `systemctl enable` does for WantedBy=multi-user.target. */
export function enable(tree: string, unit: string): void {
  const wants = `${tree}/etc/systemd/system/multi-user.target.wants`;
  mkdirSync(wants, { recursive: true });
  symlinkSync(`/${unitFolder}/${unit}`, `${wants}/${unit}`);
}

/** Installs ClusterOS without any settings. */
export function installClusterOs(tree: string): void {
  mkdirSync(`${tree}/etc/clusteros`, { mode: 0o750 });
  const deploy = (path: string) => readFileSync(`${checkout}/deploy/${path}`, 'utf8');
  for (const name of readdirSync(`${checkout}/bin`))
    symlinkSync(`${programsPath}/bin/${name}`, `${tree}/usr/bin/${name}`);
  for (const name of readdirSync(`${checkout}/deploy/systemd`)) {
    if (name.endsWith('.service')) {
      writeInto(tree, `${unitFolder}/${name}`, deploy(`systemd/${name}`));
      enable(tree, name);
    }
  }
  for (const entry of clusterosMachine({ root: checkout, version: '0', epoch: 0 }).entries) put(tree, entry);
  enable(tree, 'time-servers.path');
  const rules = `${checkout}/deploy/udev`;
  if (existsSync(rules))
    for (const name of readdirSync(rules).filter(each => each.endsWith('.rules')))
      writeInto(tree, `usr/lib/udev/rules.d/${name}`, deploy(`udev/${name}`));
}

/** Installs the tailscale and tailscaled that `buildTools` compiled, with the systemd unit and the defaults file of the same version. */
export function installTailscale(tree: string): void {
  for (const [name, folder] of [
    ['tailscale', 'usr/bin'],
    ['tailscaled', 'usr/sbin'],
  ] as const)
    copyFileSync(`${toolsFolder}/${name}`, `${tree}/${folder}/${name}`);
  writeInto(
    tree,
    `${unitFolder}/tailscaled.service`,
    readFileSync(`${toolsFolder}/tailscaled.service`, 'utf8'),
  );
  enable(tree, 'tailscaled.service');
  // The test's control server has a relay (DERP) without TLS, and does not accept logs.
  const defaults = readFileSync(`${toolsFolder}/tailscaled.defaults`, 'utf8')
    .replace(/^FLAGS=.*$/m, 'FLAGS="--no-logs-no-support"')
    .concat('TS_DEBUG_USE_DERP_HTTP=1\n');
  writeInto(tree, 'etc/default/tailscaled', defaults);
}
