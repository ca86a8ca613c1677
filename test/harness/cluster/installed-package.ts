// Installs the built package on lab hosts with systemd. CLUSTEROS_TEST_PACKAGE names another package to test, such as an older one.
import { randomBytes } from 'node:crypto';
import { copyFileSync, globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import { buildPackages } from '../package/packages.ts';

let built = process.env.CLUSTEROS_TEST_PACKAGE;

/** Returns the path of the package under test. Builds it at most once in each process. */
export function packageFile(): string {
  if (!built) {
    const out = mkdtempSync(join(tmpdir(), 'clusteros-package-'));
    process.once('exit', () => rmSync(out, { recursive: true }));
    buildPackages({ OUT: out });
    built = `${out}/clusteros_*.deb`;
  }
  const [deb] = globSync(built);
  if (deb === undefined) throw new Error(`no package matches ${built}: run "make package"`);
  return deb;
}

export async function installDeb(host: Host, deb = packageFile()): Promise<void> {
  copyFileSync(deb, host.outside('/root/clusteros.deb'));
  await exec(host, ['apt-get', 'install', '--yes', '/root/clusteros.deb'], { timeoutMs: 300_000 });
}

/** Returns a function that gives a host the key and the settings of one new cluster. */
export function newCluster(members: readonly Host[], accounting: boolean): (host: Host) => void {
  const key = `${randomBytes(32).toString('base64')}\n`;
  const integrations = `{ tailscale: { enabled: false }${accounting ? ', slurm: { accounting: true }' : ''} }`;
  const peers = members.map(({ ip }) => `${ip}:7443`).join(', ');
  return host => {
    host.writeFile(
      host.paths.config,
      `bind: ${host.ip}:7443\npeers: [ ${peers} ]\nintegrations: ${integrations}\n`,
    );
    host.writeFile(host.paths.clusterKey, key, { mode: 0o600 });
  };
}

/** Configures the hosts as one cluster, but does not start their agents. */
export async function installPackage(members: readonly Host[], accounting = true): Promise<void> {
  // Thirty at once would starve each other.
  for (let at = 0; at < members.length; at += 4)
    await Promise.all(members.slice(at, at + 4).map(host => installDeb(host)));
  members.forEach(newCluster(members, accounting));
}
