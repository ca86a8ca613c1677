// The part of `make image` that needs root. Runs in new namespaces, in which even an ordinary user is root. The only argument is a JSON
// object with an `ImageBuild`. Writes the raw image and its package list to the work folder.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { endWithBuildError, sizeOf, step } from '../package/tools.ts';
import { makeDisk, prepareBoot } from './disk.ts';
import { imageNameOf } from './layout.ts';
import type { ImageBuild } from './settings.ts';
import {
  configure,
  installPackages,
  manifestOf,
  refuseIdentities,
  removeTree,
  unpackBase,
  withKernel,
} from './tree.ts';

await endWithBuildError(async () => {
  const build = JSON.parse(process.argv[2] ?? '') as ImageBuild;
  const tree = join(build.work, 'tree');
  const image = join(build.work, imageNameOf(build.architecture));
  const raw = `${image}.raw`;
  try {
    await step('unpack the base system', () => unpackBase(tree, build));
    const core = await step('install packages and settings', () =>
      withKernel(tree, () => {
        installPackages(tree, build);
        configure(tree, build);
        return prepareBoot(tree, build);
      }),
    );
    refuseIdentities(tree, build);
    writeFileSync(`${image}.packages`, manifestOf(tree));
    await step(
      'raw image',
      () => makeDisk(raw, tree, build, core),
      () => sizeOf(raw),
    );
  } finally {
    // Remove the tree here, because its files belong to user IDs that exist only in this namespace.
    removeTree(tree);
  }
});
