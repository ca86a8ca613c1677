// Finds the files and folders whose copies contradict each other, and takes them out of a copy, so that `move` can bring all versions back.
import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readSync,
  renameSync,
  rmSync,
} from 'node:fs';
import { bytesOf } from '../host/raw-paths.ts';
import { storageFacts } from '../integrations/gluster/facts.ts';
import type { InputOf, OutputOf } from '../model/tasks.ts';
import { Folder, namesIn } from './folder.ts';
import { codeOf, stream, topOf, type Work } from './work.ts';

/** A file that has changed more recently may simply be in use. */
const idleMs = 60_000;
const isGone = (error: unknown) => ['ENOENT', 'ENOTDIR', 'ESTALE'].includes(codeOf(error));

function givesIoError(folder: Folder, name: string): boolean {
  try {
    if (!folder.entry(name)?.isFile()) return false;
    using file = folder.file(name);
    readSync(file.fd, Buffer.alloc(1));
    return false;
  } catch (error) {
    if (codeOf(error) === 'EIO') return true;
    // If each copy blames the others, GlusterFS finds no quorum for the file. While it is really disconnected, the listing throws.
    if (codeOf(error) === 'ENOTCONN') return folder.names().includes(name);
    if (isGone(error)) return false;
    throw error;
  }
}

/** Returns the first damaged entry on the way to `path`, or else the damaged entries in it. */
function damageAt(parent: Folder, [name, ...below]: readonly string[], path: string): readonly string[] {
  if (name === undefined)
    return parent
      .names()
      .filter(each => givesIoError(parent, each))
      .map(each => `${path}/${each}`);
  if (givesIoError(parent, name)) return [`${path}/${name}`];
  if (name === '..' || !parent.entry(name)?.isDirectory()) return [];
  using folder = parent.child(name);
  return damageAt(folder, below, `${path}/${name}`);
}

function isIdleFile(top: Folder, path: string): boolean {
  const names = namesIn(path);
  try {
    using parent = top.descend(names.slice(0, -1));
    const entry = parent.entry(names.at(-1) ?? '.');
    return entry?.isFile() === true && Math.abs(Date.now() - entry.mtimeMs) > idleMs;
  } catch (error) {
    if (isGone(error) || ['EIO', 'ENOTCONN'].includes(codeOf(error))) return false;
    throw error;
  }
}

export async function findDamage({
  shared,
  suspects,
  stuck,
}: InputOf<'find-damage'>): Promise<OutputOf<'find-damage'>> {
  using top = Folder.open(topOf(shared));
  const all = new Set([
    ...[...suspects, ...stuck].flatMap(path => damageAt(top, namesIn(path), '')),
    ...stuck.filter(path => isIdleFile(top, path)),
  ]);
  return [...all].filter(path => ![...all].some(other => path.startsWith(`${other}/`))).sort();
}

export async function takeOut({ copy, aside, paths }: InputOf<'take-out'>, work: Work): Promise<null> {
  mkdirSync(aside, { recursive: true, mode: 0o700 });
  using top = Folder.open(copy);
  for (const path of paths) {
    const names = namesIn(path);
    const name = names.pop() ?? '';
    let mirror = bytesOf(aside);
    const below = (each: string) => Buffer.concat([mirror, bytesOf(`/${each}`)]);
    try {
      // `aside` mirrors the way to the entry, so that the entry returns to the same place.
      using parent = top.descend(names, (folder, each) => {
        const stats = folder.entry(each);
        mirror = below(each);
        if (!stats?.isDirectory() || existsSync(mirror)) return;
        mkdirSync(mirror);
        chownSync(mirror, stats.uid, stats.gid);
        chmodSync(mirror, stats.mode & 0o7777);
      });
      // A repeated task must not replace the version that it has saved.
      if (!lstatSync(below(name), { throwIfNoEntry: false })) renameSync(parent.at(name), below(name));
    } catch (error) {
      if (!isGone(error)) throw error;
    }
  }
  work.progress('updating the copy');
  // The storage also reaches each object by its ID. The folders of the mirror have none, so the command's exit code says nothing.
  await stream([...storageFacts.listObjects, aside], {
    onOutput(line) {
      const link = storageFacts.objectLinkIn(line);
      if (link !== undefined) rmSync(`${copy}/${link}`, { force: true });
    },
  });
  return null;
}
