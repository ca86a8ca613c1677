// Provides Helm: the one in the PATH, or else one that is compiled once from its Go module.
import { spawnSync } from 'node:child_process';
import { existsSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder, go } from './build.ts';

const version = 'v4.2.0';

/** Resolves with the path of the program. */
export async function helmProgram(): Promise<string> {
  const found = spawnSync('which', ['helm'], { encoding: 'utf8' }).stdout.trim();
  if (found !== '') return realpathSync(found);
  const folder = join(cacheFolder, `helm-${version}`);
  if (!existsSync(`${folder}/helm`))
    await go(cacheFolder, ['install', '-v', `helm.sh/helm/v4/cmd/helm@${version}`], console.error, {
      GOBIN: folder,
    });
  return `${folder}/helm`;
}
