// Installs the built package on lab hosts with systemd. CLUSTEROS_TEST_PACKAGE names another package to test, such as an older one.
import { randomBytes } from 'node:crypto';
import { copyFileSync, globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Host } from '../lab/host.ts';
import { buildPackages } from '../package/packages.ts';
import { done } from './agent-service.ts';

/** Configures the hosts as one cluster, but does not start their agents. */
export async function installPackage(members: readonly Host[], accounting = true): Promise<void> {
  const out = mkdtempSync(join(tmpdir(), 'clusteros-security-'));
  if (!process.env.CLUSTEROS_TEST_PACKAGE) buildPackages({ OUT: out });
  const [deb = ''] = globSync(process.env.CLUSTEROS_TEST_PACKAGE ?? `${out}/clusteros_*.deb`);
  const key = `${randomBytes(32).toString('base64')}\n`;
  for (const host of members) {
    copyFileSync(deb, host.outside('/root/clusteros.deb'));
    await done(host, ['dpkg', '-i', '/root/clusteros.deb'], 120_000);
    const integrations = `{ tailscale: { enabled: false }, slurm: { accounting: ${accounting} } }`;
    const peers = members.map(({ ip }) => `${ip}:7443`).join(', ');
    host.writeFile(
      host.paths.config,
      `bind: ${host.ip}:7443\npeers: [ ${peers} ]\nintegrations: ${integrations}\n`,
    );
    host.writeFile(host.paths.clusterKey, key, { mode: 0o600 });
  }
  rmSync(out, { recursive: true });
}
