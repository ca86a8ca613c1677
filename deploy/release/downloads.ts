// Downloads the programs of other projects that a release contains, and checks them.
import { globSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { k3sFiles } from '../image/k3s.ts';
import type { ArchitectureName } from '../package/architectures.ts';
import { privateApt } from '../package/private-apt.ts';
import { sumOf } from '../package/sums.ts';
import { BuildError, run } from '../package/tools.ts';

export const curl = (url: string, ...args: readonly string[]) =>
  run('curl', [url, '--fail', '--silent', '--show-error', '--location', '--connect-timeout', '20', ...args]);

/** Returns the path of the k3s program. @param releasesUrl has a folder for each release of k3s @throws BuildError */
export async function downloadK3s(
  releasesUrl: string,
  version: string,
  architecture: ArchitectureName,
  work: string,
): Promise<string> {
  const name = architecture === 'amd64' ? 'k3s' : `k3s-${architecture}`;
  const url = `${releasesUrl}/v${encodeURIComponent(version)}`;
  const program = join(work, `${name}-${version}`);
  curl(`${url}/${name}`, '--output', program);
  if (
    !curl(`${url}/sha256sum-${architecture}.txt`)
      .split('\n')
      .includes(`${await sumOf(program)}  ${name}`)
  )
    throw new BuildError(`${url}/${name} does not match the checksum of its release`);
  return k3sFiles({ program, images: undefined }, architecture).program;
}

/** Returns Tailscale's latest package, which apt has verified, and the key of its repository. @throws BuildError */
export function downloadTailscale(url: string, suite: string, work: string) {
  const cwd = join(work, 'tailscale');
  mkdirSync(cwd, { recursive: true });
  curl(`${url}/${suite}.noarmor.gpg`, '--output', join(cwd, 'key.gpg'));
  privateApt(cwd, [`deb [signed-by=${cwd}/key.gpg] ${url} ${suite} main`], 'amd64')('download', 'tailscale');
  const [deb = ''] = globSync(join(cwd, '*.deb'));
  return { deb, keys: readFileSync(join(cwd, 'key.gpg')) };
}
