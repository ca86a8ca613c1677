// Gives the users the subordinate IDs that the log has for them, and checks the ranges that the members have given out by themselves.
import { keepFiles, textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { localGrants, subordinateFiles } from '../../host/subordinate-ids.ts';
import { isPerson } from '../../model/accounts.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import type { Refused } from '../../model/schema.ts';
import {
  covers,
  overlapFix,
  overlapText,
  rangeOf,
  subordinateOverlaps,
  withGrants,
} from '../../model/subordinate-ids.ts';
import type { User, UserSettings } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Counterparts } from '../../reconcile/counterparts.ts';
import { surveyGrants } from '../../reconcile/survey.ts';

const peopleIn = ({ issued }: UserSettings) =>
  Object.entries(issued).map(([id, name]) => [name, Number(id)] as const);

/** A machine without these files has turned subordinate IDs off. @param users those who have their UID on this machine */
export async function keepGrants(host: Host, settings: UserSettings, users: readonly User[]): Promise<void> {
  const wanted = users.map(({ name, uid }) => ({ name, uid, range: rangeOf(settings.rangeOwners, uid) }));
  const reserved = peopleIn(settings).map(([, id]) => id);
  for (const path of subordinateFiles) {
    const present = await textOf(host, path);
    if (present === undefined) continue;
    const text = withGrants(present, wanted, reserved);
    // The backup has the name that usermod gives it (subuid(5), FILES).
    if (text !== present) await keepFiles(host, { [`${path}-`]: present, [path]: text });
  }
}

/** Resolves with a message for each range of this machine that contains somebody's ID, also from a directory service that lists its people. */
export async function overlapsOn(host: Host, settings: UserSettings): Promise<readonly string[]> {
  const grants = await localGrants(host);
  if (grants.length === 0) return [];
  const { stdout } = await host.run('getent', ['passwd'], { timeoutMs: commandTimeoutMs });
  const entries = stdout.split('\n').map(line => line.split(':'));
  const listed = entries
    .map(([name = '', , uid]) => [name, Number(uid)] as const)
    .filter(([, uid]) => isPerson(uid));
  const overlaps = subordinateOverlaps(grants, [...peopleIn(settings), ...listed]);
  return overlaps.map(each => `${overlapText(each)}: ${overlapFix(each)}`);
}

/** Refuses a new user or group whose ID is in somebody's range on a member. */
export async function overlapRefusal(
  view: ClusterView,
  counterparts: Counterparts,
  before: UserSettings,
  after: UserSettings,
): Promise<Refused | undefined> {
  const added = peopleIn(after).filter(([, id]) => !(id in before.issued));
  if (added.length === 0) return undefined;
  for (const [member, grants] of await surveyGrants(view, counterparts)) {
    const relevant = grants.filter(grant => added.some(([, id]) => covers(grant, id)));
    const [overlap] = subordinateOverlaps(relevant, added);
    if (overlap)
      return {
        refused: problemText('id-in-range', {
          member,
          overlap: overlapText(overlap),
          change: overlapFix(overlap),
        }),
      };
  }
  return undefined;
}
