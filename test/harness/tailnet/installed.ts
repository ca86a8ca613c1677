// Tailscale and its control server on hosts with Debian and systemd, which do not see the tools' folder.
import { cpSync, readFileSync } from 'node:fs';
import type { Host } from '../lab/host.ts';
import { ControlServer } from './control-server.ts';
import { tailscalePackage, toolsFolder } from './tools.ts';

export async function startControlOn(host: Host): Promise<ControlServer> {
  cpSync(`${toolsFolder}/headscale`, host.outside(`${toolsFolder}/headscale`));
  const control = new ControlServer(host);
  await control.start();
  return control;
}

/** Unpacks the package. tailscaled is not started. */
export function installTailscale(host: Host): void {
  for (const { path, copy, text = '', mode = 0o644 } of tailscalePackage.entries)
    host.writeFile(path, copy ? readFileSync(copy) : text, { mode });
}
