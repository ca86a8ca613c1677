// Lists and creates build folders.
import { existsSync, globSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns every path in a folder and its subfolders, parents first. Does not follow links, because an absolute link such as /var/run would
 * resolve to files on the build machine. `readdirSync` with `recursive` would follow links.
 */
export function pathsIn(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true }).flatMap(entry => {
    const path = join(folder, entry.name);
    return entry.isDirectory() ? [path, ...pathsIn(path)] : [path];
  });
}

/**
 * Creates a private work folder, because several builds may run concurrently. First removes folders left behind by killed builds, because
 * each takes up several hundred megabytes.
 */
export function workFolder(parent: string): string {
  for (const name of globSync('work-*', { cwd: parent }))
    if (!existsSync(`/proc/${name.slice('work-'.length)}`)) rmSync(join(parent, name), { recursive: true });
  const folder = join(parent, `work-${process.pid}`);
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  return folder;
}
