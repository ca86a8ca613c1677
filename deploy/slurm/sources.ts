// Downloads the Debian source packages from which clusteros-slurm is built.
import { createHash } from 'node:crypto';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shipped } from '../../src/model/shipped.ts';
import { ownArchitecture } from '../package/architectures.ts';
import { debianApt, sourceVersionsIn } from '../release/debian.ts';

/** Machines see an update only if `number` rises. A test fails if {@link recipeDigest} is no longer `digest`. */
export const revision = { number: 3, digest: '4e3209c03b2f' };

/** Our own part of the source: the scripts and the patches. */
const recipeFiles = () => globSync(join(import.meta.dirname, '{*.sh,patches/*.patch}')).sort();

export function recipeDigest(): string {
  const hash = createHash('sha256');
  for (const file of recipeFiles()) hash.update(readFileSync(file));
  return hash.digest('hex').slice(0, 12);
}

export interface Sources {
  /** The version of clusteros-slurm, such as `24.11.5-4+deb13u1+pmix5.0.7.1+c2`. */
  readonly version: string;
  /** The version of each of Debian's source packages, by its name. */
  readonly debianVersions: Readonly<Record<string, string>>;
  /** The paths of the source packages' files, of our patches and of the scripts. */
  readonly files: readonly string[];
}

/** @throws BuildError */
export function downloadSources(work: string): Sources {
  const cwd = join(work, 'slurm-sources');
  const names = [shipped.slurm.source.name, shipped.pmix.source.name];
  debianApt('deb-src', ownArchitecture, cwd)('source', '--download-only', ...names);
  const debianVersions = sourceVersionsIn(globSync('*.dsc', { cwd }).join('\n'), names);
  const [slurm, pmix = ''] = Object.values(debianVersions);
  return {
    version: `${slurm}+pmix${pmix.replaceAll('-', '.')}+c${revision.number}`,
    debianVersions,
    files: [
      ...globSync(join(cwd, `{${names}}_*`)).sort(),
      ...recipeFiles(),
      join(import.meta.dirname, 'README.md'),
    ],
  };
}
