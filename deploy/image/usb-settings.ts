// Reads the `make usb` settings from the environment and loads the files for the settings partition. Runs the same checks as the target
// machine, so that errors appear at build time rather than on first boot.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type ImportedFile, importedFiles, secretNames, sorted } from '../../src/boot/import/files.ts';
import { checkedText } from '../../src/setup/stick.ts';
import type { ArchitectureName } from '../package/architectures.ts';
import { architectureFrom, type Environment, outFrom } from '../package/settings.ts';
import { BuildError } from '../package/tools.ts';
import { clusterKeyFrom, publicKeysFrom } from './settings.ts';

export interface UsbSettings {
  readonly architecture: ArchitectureName;
  /** Folder that contains the image from `make image`. The stick image is created in the same folder. */
  readonly out: string;
  /** Contents of the settings files, keyed by file name. */
  readonly files: ReadonlyMap<ImportedFile, string>;
  /** Names of the files that contain secrets. */
  readonly secrets: readonly string[];
}

/** @param root the checkout @throws BuildError that names the file and the problem, but never the content */
export async function usbSettings(root: string, environment: Environment): Promise<UsbSettings> {
  const { SETTINGS } = environment;
  const files = SETTINGS ? await filesOf(resolve(root, SETTINGS)) : new Map<ImportedFile, string>();
  const publicKeys = publicKeysFrom(root, environment);
  if (publicKeys !== undefined)
    files.set('authorized_keys', `${files.get('authorized_keys') ?? ''}${readFileSync(publicKeys, 'utf8')}`);
  const clusterKey = clusterKeyFrom(root, environment);
  if (clusterKey !== undefined) {
    const text = readFileSync(clusterKey, 'utf8');
    if ((files.get('cluster.key') ?? text).trim() !== text.trim())
      throw new BuildError(
        `SETTINGS=${SETTINGS} and WITH_KEY=1 add different cluster keys\nhint: use only one of these settings`,
      );
    files.set('cluster.key', text);
  }
  return {
    architecture: architectureFrom(environment),
    out: outFrom(root, environment),
    files,
    secrets: [...files.keys()].filter(name => secretNames.has(name)),
  };
}

async function filesOf(folder: string): Promise<Map<ImportedFile, string>> {
  const refusal = (why: string, fix: string) => new BuildError(`SETTINGS: ${why}\nhint: ${fix}`);
  let names: readonly string[];
  try {
    names = readdirSync(folder).map(name => (statSync(join(folder, name)).isDirectory() ? `${name}/` : name));
  } catch (error) {
    throw refusal(
      `cannot read ${folder} (${(error as NodeJS.ErrnoException).code})`,
      'set it to a folder with files such as tailscale.env',
    );
  }
  const { found, unknown } = sorted(names);
  const supported = `supported files are ${importedFiles.join(', ')}`;
  if (unknown[0] !== undefined)
    throw refusal(`${join(folder, unknown[0])} is not a settings file`, `remove it; ${supported}`);
  if (found.size === 0) throw refusal(`${folder} contains no settings file`, supported);
  const files = new Map<ImportedFile, string>();
  for (const [kind, [name = '', ...others]] of found) {
    if (others.length > 0)
      throw refusal(
        `${[name, ...others].join(' and ')} are versions of the same settings file`,
        'keep only one',
      );
    const text = await checkedText(kind, readFileSync(join(folder, name)));
    if (typeof text !== 'string') throw refusal(`${join(folder, name)}: ${text.why}`, text.fix);
    files.set(kind, text);
  }
  return files;
}
