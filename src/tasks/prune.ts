// Deletes this cluster's old backups, and what interrupted restores have left behind.
import { lstatSync } from 'node:fs';
import { z } from 'zod';
import type { InputOf } from '../model/tasks.ts';
import { trim } from './bound.ts';
import { Pins } from './pins.ts';
import { isPartial, Restic, type Snapshot, snapshotShape } from './restic.ts';
import { discard, stagedAs, topOf, type Work } from './work.ts';

const policy = ['--keep-within=1d', '--keep-daily=7', '--keep-weekly=4', '--keep-monthly=6'];
const partialLifeMs = 30 * 86_400_000;
/** A restore that has only just started is not listed as running yet. */
const stagingAgeMinMs = 600_000;

const groupsShape = z.array(
  z.object({ keep: z.array(snapshotShape).nullable(), remove: z.array(snapshotShape).nullable() }),
);

export async function prune(
  { repository, cluster, shared, nowMs, restoring, bound }: InputOf<'prune'>,
  work: Work,
): Promise<null> {
  const top = topOf(shared);
  for (const path of stagedAs(top, 'restore-')) {
    const [, uid] = /\/restore-(\d+)-\w+$/.exec(path) ?? [];
    const isLeft = uid !== undefined && !restoring.includes(Number(uid));
    if (isLeft && nowMs - lstatSync(path).mtimeMs > stagingAgeMinMs) discard(path);
  }
  const restic = await Restic.open(repository, work);
  let old: readonly Snapshot[] = [];
  // The policy applies to each group by itself, so a partial backup never takes the place of a complete one.
  await restic.run(['--no-lock', 'forget', '--dry-run', `--host=${cluster}`, '--group-by=tags', ...policy], {
    onArray(items) {
      const groups = groupsShape.parse(items);
      const stale = groups
        .flatMap(({ keep }) => keep ?? [])
        .filter(each => isPartial(each) && nowMs - each.time > partialLifeMs);
      old = [...groups.flatMap(({ remove }) => remove ?? []), ...stale];
    },
  });
  const pinned = new Pins(top).expire(nowMs);
  const ids = old.map(({ id }) => id).filter(id => !pinned.includes(id));
  work.progress('deleting old backups');
  if (ids.length > 0) {
    // A task that was killed has left its lock, which restic would wait for in vain.
    await restic.run(['unlock']);
    await restic.run(['forget', '--prune', ...ids]);
  }
  if (bound) await trim(restic, repository.address, bound, pinned);
  return null;
}
