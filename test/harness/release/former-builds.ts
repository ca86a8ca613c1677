// The earlier builds whose stored data this one must open (docs/compatibility.md), and their packages.
import { spawnSync } from 'node:child_process';
import { existsSync, globSync, mkdirSync, mkdtempDisposableSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { cacheFolder } from '../cache-folder.ts';
import { must } from '../command.ts';
import { buildTimeoutMs } from '../package/limits.ts';

const root = join(import.meta.dirname, '../../..');

/** The newest first. */
export const releases = [{ version: '0.3.0', commit: 'cfae0f38' }] as const;
export const [lastRelease] = releases;
/** 03553de0 is from before the first release, and cannot stay in one cluster with it. */
export const buildsWithState = [...releases.map(({ commit }) => commit), '03553de0'];
export const buildsWithBackups = [...buildsWithState, '5b67e23c', '40cd1f5b'];

/** Writes the files of a commit to a new folder, and makes a target there. */
export function unpack(commit: string, folder: string, target: string): void {
  if (spawnSync('git', ['cat-file', '-e', commit], { cwd: root }).status !== 0)
    throw new Error(`this clone lacks the commit ${commit}: run "git fetch --unshallow"`);
  mkdirSync(folder);
  must('git', ['archive', `--output=${folder}/source.tar`, commit], { cwd: root });
  must('tar', ['-xf', 'source.tar'], { cwd: folder });
  const SOURCE_DATE_EPOCH = must('git', ['show', '--no-patch', '--format=%ct', commit], { cwd: root }).trim();
  // An outer make passes its own settings on.
  const env = { SOURCE_DATE_EPOCH, MAKEFLAGS: '', VERSION: '', OUT: '' };
  must('make', [target], { cwd: folder, env, timeoutMs: 2 * buildTimeoutMs });
}

/** Returns the path of a commit's package. Builds it once, with that commit's own libraries. */
export function packageOf(commit: string): string {
  const folder = join(cacheFolder, 'builds', commit);
  if (!existsSync(folder)) {
    console.log(`Building the package of ${commit}. This is only done once, and takes a minute or two.`);
    mkdirSync(dirname(folder), { recursive: true });
    using work = mkdtempDisposableSync(`${folder}-`);
    unpack(commit, join(work.path, 'checkout'), 'package');
    // Another test file may have been quicker.
    if (!existsSync(folder)) renameSync(join(work.path, 'checkout/dist'), folder);
  }
  const [deb] = globSync(`${folder}/clusteros_*.deb`);
  if (deb === undefined) throw new Error(`${folder} has no package: delete that folder`);
  return deb;
}
