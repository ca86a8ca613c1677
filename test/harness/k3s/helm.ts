// Provides Helm: the one in the PATH, or else one that is compiled once from its Go module.
import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder, go } from './build.ts';

const version = 'v4.2.0';
const folder = join(cacheFolder, `helm-${version}`);

const inPath = () => spawnSync('which', ['helm'], { encoding: 'utf8' }).stdout.trim();

/** Returns why a row cannot use Helm. It has no time to compile it. */
export const missingHelm = (): string | undefined =>
  inPath() !== '' || existsSync(`${folder}/helm`) ? undefined : 'Helm is not compiled yet: run "make caches"';

/** Resolves with the path of the program. */
export async function helmProgram(): Promise<string> {
  if (inPath() !== '') return realpathSync(inPath());
  if (!existsSync(`${folder}/helm`))
    await go(cacheFolder, ['install', '-v', `helm.sh/helm/v4/cmd/helm@${version}`], console.error, {
      GOBIN: folder,
    });
  return `${folder}/helm`;
}
