// Builds a Debian package of Tailscale from its pinned source, because Debian has no such package. Go verifies the modules against its
// public checksum database. The package has the same name and files as Tailscale's own, so that a newer official package can replace it.
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ArchitectureName } from '../package/architectures.ts';
import { type Entry, makeDeb } from '../package/deb.ts';
import { BuildError } from '../package/tools.ts';
import { goProgram, runGo } from './go.ts';

/** The tests also use this version of Tailscale. */
export const tailscaleSource = {
  module: 'tailscale.com',
  version: '1.106.7',
  /** The Go version that Tailscale's go.mod requires. */
  go: '1.27.4',
  /** Releases in place of untagged commits that Tailscale's go.mod names, which not every module proxy serves. */
  requires: 'require github.com/creack/pty v1.1.25\n',
} as const;
const { module, version } = tailscaleSource;

const packageFile = (kept: string, architecture: ArchitectureName) =>
  join(kept, `tailscale-${version}`, `tailscale_${version}_${architecture}.deb`);

/** @throws BuildError if Tailscale needs to be compiled and Go is not installed */
export function requireGo(kept: string, architecture: ArchitectureName): void {
  if (existsSync(packageFile(kept, architecture)) || goProgram() !== undefined) return;
  throw new BuildError(
    `cannot compile tailscale for the image: Go ${tailscaleSource.go} is not installed\nhint: install Go from https://go.dev/dl, or set TAILSCALE=FILE.deb to a package from https://pkgs.tailscale.com/stable`,
  );
}

/**
 * Resolves with the path of the package.
 * @param kept folder for packages that later builds reuse
 * @param architecture the Debian architecture name, which Go also uses
 * @throws Error if it cannot be compiled
 */
export async function tailscalePackage(
  kept: string,
  epoch: number,
  architecture: ArchitectureName,
): Promise<string> {
  const folder = join(kept, `tailscale-${version}`);
  const deb = packageFile(kept, architecture);
  if (existsSync(deb)) return deb;
  const work = join(folder, `work-${architecture}`);
  rmSync(work, { recursive: true, force: true });
  mkdirSync(work, { recursive: true });
  // Create a temporary module, because `go install MODULE@VERSION` also requests the list of all versions, which some proxies do not
  // provide.
  writeFileSync(
    join(work, 'go.mod'),
    `module clusteros.invalid/image\n\ngo ${tailscaleSource.go}\n\nrequire ${module} v${version}\n${tailscaleSource.requires}`,
  );
  const bin = join(work, 'bin');
  const env = { GOFLAGS: '', CGO_ENABLED: '0', GOARCH: architecture, GOOS: 'linux' };
  const stamps = ['long', 'short'].map(each => `-X ${module}/version.${each}Stamp=${version}`);
  const targets = ['tailscale', 'tailscaled'].map(name => `${module}/cmd/${name}`);
  const flags = ['-mod=mod', '-trimpath', '-p=2', `-ldflags=-s -w ${stamps.join(' ')}`];
  const go = { what: 'tailscale', cwd: work, env, report: (line: string) => console.log(line) };
  await runGo(['build', ...flags, '-v', '-o', `${bin}/`, ...targets], go);
  const source = (await runGo(['list', '-mod=mod', '-m', '-f', '{{.Dir}}', module], go)).trim();
  makeDeb(packageOf(bin, source, architecture), {
    work: join(work, 'tree'),
    out: folder,
    epoch,
    compression: 'zstd',
  });
  rmSync(work, { recursive: true });
  return deb;
}

function packageOf(bin: string, source: string, architecture: ArchitectureName) {
  const text = (name: string) => readFileSync(join(source, name), 'utf8');
  const entries: Entry[] = [
    { path: '/usr/bin/tailscale', copy: join(bin, 'tailscale'), mode: 0o755 },
    { path: '/usr/sbin/tailscaled', copy: join(bin, 'tailscaled'), mode: 0o755 },
    { path: '/usr/lib/systemd/system/tailscaled.service', text: text('cmd/tailscaled/tailscaled.service') },
    { path: '/etc/default/tailscaled', text: text('cmd/tailscaled/tailscaled.defaults'), isSetting: true },
    { path: '/usr/share/doc/tailscale/copyright', text: text('LICENSE') },
  ];
  return {
    name: 'tailscale',
    version,
    architecture,
    entries,
    scripts: {},
    fields: {
      Maintainer: 'ClusterOS maintainers <maintainers@clusteros.invalid>',
      Section: 'net',
      Priority: 'optional',
      Depends: 'iptables, iproute2',
    },
    summary: 'Tailscale client, compiled for the ClusterOS image',
    description: ["Built from Tailscale's source. A newer official package replaces it."],
  };
}
