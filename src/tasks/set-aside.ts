// Keeps the originals of a move in the old storage. Until the move has ended, they can be put back.

import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname } from 'node:path';
import { homesFolder, projectsFolder, volumesFolder } from '../model/home.ts';
import { type OutputOf, skippedShape } from '../model/tasks.ts';

export const parents = [homesFolder, projectsFolder, volumesFolder].map(each => basename(each));

type Skipped = OutputOf<'move'>['skipped'];

/** All attempts of one move share this folder. */
const folderIn = (top: string) => `${top}/.set-aside`;
const listIn = (top: string) => `${folderIn(top)}/skipped.json`;

function isBegun(top: string): boolean {
  const stats = lstatSync(folderIn(top), { throwIfNoEntry: false });
  if (stats && (!stats.isDirectory() || stats.uid !== 0))
    throw new Error(`${folderIn(top)} is not a folder of root: move it away`);
  return stats !== undefined;
}

/** What this move has left out so far. */
export const skippedIn = (top: string): Skipped =>
  isBegun(top) && existsSync(listIn(top))
    ? skippedShape.parse(JSON.parse(readFileSync(listIn(top), 'utf8')))
    : [];

/** Takes an area such as home/ada out of the old storage. It must not move a second time, after its owner has gone on working. */
export function setAside(top: string, area: string, skipped: Skipped): void {
  mkdirSync(dirname(`${folderIn(top)}/${area}`), { recursive: true, mode: 0o700 });
  writeFileSync(`${listIn(top)}.new`, JSON.stringify(skipped), { flush: true });
  renameSync(`${listIn(top)}.new`, listIn(top));
  renameSync(`${top}/${area}`, `${folderIn(top)}/${area}`);
}

/** Ends the move. Returns the name of the folder that has the originals now; empty if there are none. */
export function keepOriginals(top: string): string {
  if (!isBegun(top)) return '';
  const name = `.moved-${new Date().toISOString().replaceAll(':', '')}`;
  renameSync(folderIn(top), `${top}/${name}`);
  return name;
}

/** Undoes a move that has not ended, in a storage that is in use again. The other storage may be lost, or lack what was skipped. */
export function putBack(top: string): void {
  if (!isBegun(top)) return;
  const aside = folderIn(top);
  const namesIn = (parent: string) =>
    existsSync(`${aside}/${parent}`) ? readdirSync(`${aside}/${parent}`) : [];
  const homes = parents.flatMap(parent => namesIn(parent).map(name => `${parent}/${name}`));
  const others = namesIn('').filter(name => !parents.includes(name) && !name.startsWith('skipped.json'));
  for (const area of [...homes, ...others])
    if (!lstatSync(`${top}/${area}`, { throwIfNoEntry: false }))
      renameSync(`${aside}/${area}`, `${top}/${area}`);
  keepOriginals(top);
}
