// Compiles the real k3s from its Go module, once per machine, into a cache outside the checkout. `node test/harness/k3s/build.ts` does this and
// prints the folder of the programs. Go downloads only sources, from its module proxy, and verifies their checksums.

import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { goProgram, runGo } from '../../../deploy/image/go.ts';
import { cacheFolder as sharedCache } from '../cache-folder.ts';

/** The version of the sources in program/go.mod. A release of ClusterOS has a later patch of it, and later minor releases (control-plane.ts). */
export const k3sVersion = 'v1.35.1+k3s1';

/**
 * Version number of a second build of the same sources, for the upgrade test. Go's module proxy has no other release of k3s. So the test
 * shows how ClusterOS and Kubernetes handle different version numbers, but not whether two releases are compatible.
 */
export const olderK3sVersion = 'v1.34.9+k3s1';
const commit = 'c5b158798933';
const sources = join(import.meta.dirname, 'program');

/**
 * The build tags of the official releases (k3s, scripts/build), except that these builds use the system's SQLite and leave out cri-dockerd.
 */
const tags = [
  'ctrd',
  'netcgo',
  'osusergo',
  'providerless',
  'urfave_cli_no_docs',
  'sqlite_omit_load_extension',
  'libsqlite3',
  'no_cri_dockerd',
].join(',');

/**
 * Subcommands that the launcher starts as separate programs. These are links to the same file, which selects the subcommand by the name it
 * was started with.
 */
const commands = ['server', 'agent', 'token', 'etcd-snapshot', 'secrets-encrypt', 'certificate'];

export const cacheFolder = join(sharedCache, 'k3s');

/** The folder of this build. The name contains a hash of the version, the tags and the sources, so each combination has its own folder. */
export function buildFolder(version = k3sVersion): string {
  const hash = createHash('sha256').update(`${version} ${tags}`);
  for (const file of ['go.mod', 'simulated_node.go']) hash.update(readFileSync(join(sources, file)));
  return join(cacheFolder, hash.digest('hex').slice(0, 12));
}

export const isBuilt = (version = k3sVersion) => existsSync(join(buildFolder(version), 'bin/k3s'));

/** Lists everything that is missing on this machine to compile k3s; empty when nothing is missing. */
export function missingForBuild(): string {
  const missing = [
    goProgram() === undefined && 'Go 1.27 or later (https://go.dev/dl)',
    spawnSync('gcc', ['--version']).status !== 0 && 'gcc (package gcc)',
    !existsSync('/usr/include/sqlite3.h') && 'sqlite3.h (package libsqlite3-dev)',
  ];
  return missing.filter(each => each !== false).join(', ');
}

/**
 * Compiles k3s if necessary. Resolves with the folder that contains `k3s` and the programs that it starts.
 * @param report called with a line of progress every few seconds during the compilation
 * @throws Error that lists the missing requirements, or contains the last lines from the compiler
 */
export async function buildK3s(report: (line: string) => void, version = k3sVersion): Promise<string> {
  const folder = buildFolder(version);
  const bin = join(folder, 'bin');
  if (isBuilt(version)) return bin;
  const missing = missingForBuild();
  if (missing !== '') throw new Error(`compiling k3s requires ${missing}`);
  const time = version === k3sVersion ? '20 to 45 minutes on two cores' : 'a few minutes';
  report(`compiling k3s ${version} in ${folder} (${time}, once per machine)`);
  const work = join(cacheFolder, 'work');
  mkdirSync(work, { recursive: true });
  cpSync(join(sources, 'go.mod'), join(work, 'go.mod'));
  await layOutModule(work, report);
  const fresh = join(folder, 'bin.new');
  rmSync(fresh, { recursive: true, force: true });
  mkdirSync(fresh, { recursive: true });
  const own = 'github.com/k3s-io/k3s';
  await go(work, ['build', ...buildFlags(version), '-v', '-o', `${fresh}/k3s`, `${own}/cmd/server`], report);
  for (const name of [...commands.map(each => `k3s-${each}`), 'kubectl', 'crictl', 'ctr', 'containerd'])
    symlinkSync('k3s', join(fresh, name));
  renameSync(fresh, bin);
  return bin;
}

/**
 * Returns the folder to put first in the PATH of a lab host. Its program `k3s` starts the real k3s with simulated containers. Call
 * `buildK3s` first.
 */
export function labFolder(version = k3sVersion): string {
  const lab = join(buildFolder(version), 'lab');
  mkdirSync(join(lab, 'plugins'), { recursive: true });
  cpSync(join(sources, 'lab-k3s.sh'), join(lab, 'k3s'));
  // k3s looks for this plugin to find the folder of its network plugins. It never runs the plugins, because the containers are simulated.
  writeFileSync(join(lab, 'plugins/host-local'), '#!/bin/false\n', { mode: 0o755 });
  return lab;
}

/**
 * Copies the k3s module, and adds the manifests that k3s embeds in its program. The published module does not have them in the right
 * folder, because the official release build also copies them.
 */
async function layOutModule(work: string, report: (line: string) => void): Promise<void> {
  const module = join(work, 'k3s');
  const version = /github.com\/k3s-io\/k3s (v\S+)/.exec(readFileSync(join(work, 'go.mod'), 'utf8'))?.[1];
  const found = await go(
    cacheFolder,
    ['mod', 'download', '-json', `github.com/k3s-io/k3s@${version}`],
    report,
  );
  const { Dir: source } = JSON.parse(found) as { readonly Dir: string };
  rmSync(module, { recursive: true, force: true });
  cpSync(source, module, { recursive: true });
  spawnSync('chmod', ['-R', 'u+w', module]);
  cpSync(join(module, 'manifests'), join(module, 'pkg/deploy/embed'), { recursive: true });
  cpSync(join(sources, 'simulated_node.go'), join(module, 'cmd/server/simulated_node.go'));
}

/** Includes the Go version, because k3s does not start if this value is missing. */
export function buildFlags(version = k3sVersion): readonly string[] {
  const program = goProgram() ?? 'go';
  const goVersion = spawnSync(program, ['env', 'GOVERSION'], { encoding: 'utf8' }).stdout.trim();
  const values = {
    'github.com/k3s-io/k3s/pkg/version.UpstreamGolang': goVersion,
    'github.com/k3s-io/k3s/pkg/version.Version': version,
    'github.com/k3s-io/k3s/pkg/version.GitCommit': commit.slice(0, 8),
    'k8s.io/component-base/version.gitVersion': version,
    'k8s.io/client-go/pkg/version.gitVersion': version,
  };
  const variables = Object.entries(values).map(([name, value]) => `-X ${name}=${value}`);
  return ['-mod=mod', `-tags=${tags}`, `-ldflags=-s -w ${variables.join(' ')}`];
}

/**
 * Runs Go in the folder `cwd` with additional environment variables, and reports how many packages it has compiled. Resolves with its
 * output.
 */
export function go(
  cwd: string,
  args: readonly string[],
  report: (line: string) => void,
  environment: Readonly<Record<string, string>> = {},
): Promise<string> {
  // The linker removes the debugging information, so the compiler need not create it.
  const env = { GOFLAGS: '-buildvcs=false -gcflags=all=-dwarf=false', ...environment };
  return runGo(args, { what: 'k3s', cwd, report, env });
}

if (import.meta.main) {
  try {
    console.log(await buildK3s(line => console.error(line)));
    await buildK3s(line => console.error(line), olderK3sVersion);
  } catch (error) {
    console.error(`error: ${(error as Error).message}`);
    process.exitCode = 1;
  }
}
