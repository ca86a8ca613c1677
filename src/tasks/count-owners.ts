// Finds out whose files a folder has, before it is shared.
import type { Owner } from '../model/data.ts';
import type { InputOf, OutputOf } from '../model/tasks.ts';
import { mountPrivately, stream, type Work } from './work.ts';

const listedMax = 12;
/** A user's containers can own files under thousands of UIDs. */
const countedMax = 10_000;

export async function countOwners(
  { place, budgetS }: InputOf<'count-owners'>,
  work: Work,
): Promise<OutputOf<'count-owners'>> {
  // Not even an access time changes.
  const folder = mountPrivately({ ...place, options: [...place.options, 'ro'] }, work);
  const owners = new Map<number, Owner>();
  let entries = 0;
  let special = 0;
  const exitCode = await stream(['find', folder, '-ignore_readdir_race', '-printf', '%y %U %m %b\\n'], {
    timeoutMs: 1000 * budgetS,
    onOutput(line) {
      const [, type = '', id, octal = '', blocks] = /^(\w) (\d+) ([0-7]+) (\d+)$/.exec(line) ?? [];
      if (type === '') return;
      const uid = Number(id);
      const mode = Number.parseInt(octal, 8);
      const isSetId = type === 'f' && (mode & 0o6000) !== 0;
      entries += 1;
      if (isSetId || type === 'b' || type === 'c') special += 1;
      if (!owners.has(uid) && owners.size === countedMax) return;
      const sum = owners.getOrInsert(uid, { uid, files: 0, bytes: 0, closed: 0 });
      sum.files += 1;
      sum.bytes += 512 * Number(blocks);
      if ((mode & 0o004) === 0) sum.closed += 1;
    },
  });
  const sorted = [...owners.values()].sort((a, b) => b.files - a.files || a.uid - b.uid);
  const isComplete = exitCode === 0;
  return {
    owners: sorted.slice(0, listedMax),
    otherOwners: Math.max(0, sorted.length - listedMax),
    special,
    // The folder itself is an entry.
    isEmpty: isComplete && entries === 1,
    isComplete,
  };
}
