// Compiles tailscaled, tailscale and headscale from pinned sources, and keeps the programs in the cache folder.

import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { goProgram } from '../../../deploy/image/go.ts';
import { tailscaleSource } from '../../../deploy/image/tailscale.ts';
import { cacheFolder } from '../cache-folder.ts';
import { missingForLab } from '../lab/requirements.ts';
import { buildTimeoutMs } from './limits.ts';

const folder = join(cacheFolder, 'tailnet');

/**
 * Features that the tests do not need and that take a long time to compile (tailscale.com/feature/featuretags). Without netstack, tailscaled
 * would panic when its policy rejects a connection.
 */
const omitted = [
  'acme appconnectors aws bird captiveportal capture clientupdate cloud completion completion_scripts conn25 desktop_sessions',
  'doctor drive flashappliance gro identityfederation kube networkmanager outboundproxy portlist qrcodes relayserver',
  'serve synology systray taildrop tap tpm useproxy wakeonlan webbrowser webclient',
].flatMap(line => line.split(' '));

interface Source {
  readonly module: string;
  readonly version: string;
  /** Go version that the module's go.mod requires. */
  readonly go: string;
  /** Further lines of go.mod. */
  readonly requires?: string;
  /** Paths of the commands, relative to the module. */
  readonly commands: readonly string[];
  /** Paths of additional files to copy from the sources, relative to the module. */
  readonly files: readonly string[];
  readonly flags: readonly string[];
}

const sources: readonly Source[] = [
  {
    module: tailscaleSource.module,
    version: `v${tailscaleSource.version}`,
    go: tailscaleSource.go,
    requires: tailscaleSource.requires,
    commands: ['cmd/tailscale', 'cmd/tailscaled'],
    files: ['cmd/tailscaled/tailscaled.service', 'cmd/tailscaled/tailscaled.defaults'],
    flags: [`-tags=${omitted.map(name => `ts_omit_${name}`).join(',')}`],
  },
  {
    // headscale supports the ten latest Tailscale releases at the time of its own release, and newer ones.
    module: 'github.com/juanfont/headscale',
    version: 'v0.29.3',
    go: '1.26.5',
    commands: ['cmd/headscale'],
    files: [],
    flags: [],
  },
];

/** Folder with `tailscale`, `tailscaled`, `headscale`, and the service files of Tailscale's package. */
export const toolsFolder = join(folder, 'bin');

/** Returns the reason why the tests cannot run on this machine; undefined if they can. */
export function missingForTailnet(): string | undefined {
  const lab = missingForLab();
  if (lab !== undefined) return lab;
  if (!existsSync('/dev/net/tun')) return 'needs /dev/net/tun';
  if (!sources.every(isBuilt) && goProgram() === undefined)
    return 'needs Go to compile tailscaled and headscale';
  return undefined;
}

/**
 * Compiles programs that are missing or outdated, which takes minutes.
 * @throws Error with the output of Go
 */
export function buildTools(): void {
  for (const source of sources) if (!isBuilt(source)) build(source);
}

function isBuilt(source: Source): boolean {
  try {
    return readFileSync(stampOf(source), 'utf8') === JSON.stringify(source);
  } catch {
    return false;
  }
}

const stampOf = ({ module }: Source) => join(folder, `${module.replaceAll('/', '_')}.json`);

/**
 * Builds through a small wrapper module that requires the source. `go install MODULE@VERSION` would also request the list of all versions,
 * which some module proxies do not have.
 */
function build(source: Source): void {
  const { module, version, go, requires = '', commands, files, flags } = source;
  const program = goProgram();
  if (program === undefined) throw new Error('Go is not installed');
  const wrapper = join(folder, 'module');
  rmSync(wrapper, { recursive: true, force: true });
  mkdirSync(wrapper, { recursive: true });
  mkdirSync(toolsFolder, { recursive: true });
  writeFileSync(
    join(wrapper, 'go.mod'),
    `module clusteros.invalid/tools\n\ngo ${go}\n\nrequire ${module} ${version}\n${requires}`,
  );
  const fresh = join(folder, 'fresh');
  const paths = commands.map(command => `${module}/${command}`);
  // Use only two parallel compilers, so that the machine stays responsive. Use -trimpath like the build of the image, so that both builds
  // share Go's cache.
  const args = ['install', '-mod=mod', '-trimpath', '-p=2', '-ldflags=-s -w', ...flags, ...paths];
  const { status, stderr, error } = spawnSync(program, args, {
    cwd: wrapper,
    env: { ...process.env, GOBIN: fresh, GOFLAGS: '', CGO_ENABLED: '0' },
    encoding: 'utf8',
    timeout: buildTimeoutMs,
  });
  if (status !== 0)
    throw new Error(
      `${module}@${version} could not be compiled: ${error?.message ?? ''}\n${stderr.slice(-3000)}`,
    );
  for (const command of commands) {
    const name = command.split('/').at(-1) ?? '';
    renameSync(join(fresh, name), join(toolsFolder, name));
  }
  if (files.length > 0) {
    const list = ['list', '-mod=mod', '-m', '-f', '{{.Dir}}', module];
    const { stdout } = spawnSync(program, list, { cwd: wrapper, encoding: 'utf8' });
    for (const file of files)
      writeFileSync(join(toolsFolder, file.split('/').at(-1) ?? ''), readFileSync(join(stdout.trim(), file)));
  }
  rmSync(wrapper, { recursive: true, force: true });
  writeFileSync(stampOf(source), JSON.stringify(source));
}

/** Stands in for Tailscale's own Debian package. */
export const tailscalePackage = {
  name: 'tailscale',
  fields: { Depends: 'iptables' },
  entries: [
    { path: '/usr/bin/tailscale', copy: `${toolsFolder}/tailscale`, mode: 0o755 },
    { path: '/usr/sbin/tailscaled', copy: `${toolsFolder}/tailscaled`, mode: 0o755 },
    { path: '/usr/lib/systemd/system/tailscaled.service', copy: `${toolsFolder}/tailscaled.service` },
    {
      path: '/etc/default/tailscaled',
      text: 'PORT=41641\nFLAGS=--no-logs-no-support\nTS_DEBUG_USE_DERP_HTTP=1\n',
    },
  ],
};
