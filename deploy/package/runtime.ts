// Provides the Node binary for the package. Uses this checkout's binary or, for another architecture, downloads the same version from
// npm. Removes debug symbols, which take up a fifth of the space.
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { shipped } from '../../src/model/shipped.ts';
import { type ArchitectureName, architectures } from './architectures.ts';
import { BuildError, run } from './tools.ts';

export interface Runtime {
  /** The Node binary without debug symbols. */
  readonly program: string;
  readonly licence: string;
}

/** @param root path of the checkout @param work folder for downloads that later builds reuse */
export function runtimeFor(architecture: ArchitectureName, root: string, work: string): Runtime {
  const { node, nodeIntegrity, binutils } = architectures[architecture];
  const name = `node-linux-${node}`;
  const { version } = JSON.parse(readFileSync(join(root, 'node_modules/node/package.json'), 'utf8'));
  if (version !== shipped.node.version)
    throw new BuildError(
      `node_modules has Node.js ${version}, but ClusterOS ships ${shipped.node.version}\nhint: give package.json and src/model/shipped.ts the same version`,
    );
  const installed = join(root, 'node_modules/node/node_modules', name);
  const home = join(work, `${name}-${version}`);
  const source = existsSync(join(installed, 'bin/node')) ? installed : join(home, 'package');
  if (!existsSync(source)) fetchNode(`${name}@${version}`, nodeIntegrity, home);
  const program = join(home, 'node-stripped');
  if (!existsSync(program)) {
    mkdirSync(home, { recursive: true });
    run(`${binutils.prefix}strip`, ['-o', `${program}.new`, join(source, 'bin/node')]);
    renameSync(`${program}.new`, program);
  }
  return { program, licence: readFileSync(join(source, 'LICENSE'), 'utf8') };
}

/** @throws BuildError if the package from npm does not match the recorded hash */
function fetchNode(what: string, integrity: string, home: string): void {
  const unpacked = `${home}.new`;
  rmSync(unpacked, { recursive: true, force: true });
  mkdirSync(unpacked, { recursive: true });
  const [{ filename = '' } = {}] = JSON.parse(
    run('npm', ['pack', what, '--json', '--loglevel=error', '--pack-destination', unpacked]),
  ) as { filename?: string }[];
  const archive = join(unpacked, filename);
  const found = `sha512-${createHash('sha512').update(readFileSync(archive)).digest('base64')}`;
  if (found !== integrity)
    throw new BuildError(
      `hash mismatch for npm package ${what}: got ${found}, expected ${integrity}\nhint: if you have updated Node, update the hash in deploy/package/architectures.ts`,
    );
  const wanted = ['LICENSE', 'bin/node', 'package.json'].map(name => `package/${name}`);
  run('tar', ['-xzf', archive, '-C', unpacked, ...wanted]);
  rmSync(archive);
  cpSync(unpacked, home, { recursive: true });
  rmSync(unpacked, { recursive: true });
}
