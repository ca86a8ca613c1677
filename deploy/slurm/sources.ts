// Downloads the Debian source packages from which clusteros-slurm is built.
import { globSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ownArchitecture } from '../package/architectures.ts';
import { debianApt } from '../release/debian.ts';

/** Raise this after a change of build.sh or of the package, so that the machines see an update. */
const revision = 1;

export interface Sources {
  /** The version of clusteros-slurm, such as `24.11.5-4+deb13u1+pmix5.0.7.1+c1`. */
  readonly version: string;
  /** The paths of the source packages' files, and of the build script. */
  readonly files: readonly string[];
}

/** @throws BuildError */
export function downloadSources(work: string): Sources {
  const cwd = join(work, 'slurm-sources');
  debianApt('deb-src', ownArchitecture, cwd)('source', '--download-only', 'slurm-wlm', 'pmix');
  const versionOf = (name: string) =>
    basename(globSync(`${name}_*.dsc`, { cwd })[0] ?? '', '.dsc').slice(name.length + 1);
  return {
    version: `${versionOf('slurm-wlm')}+pmix${versionOf('pmix').replaceAll('-', '.')}+c${revision}`,
    files: [
      ...globSync(join(cwd, '{slurm-wlm,pmix}_*')).sort(),
      ...['build.sh', 'README.md'].map(name => join(import.meta.dirname, name)),
    ],
  };
}
