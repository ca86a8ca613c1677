// Keeps the users away from the scratch folders that people of an earlier cluster have left on this machine.
import type { Host } from '../../host/host.ts';
import { readKnownIds } from '../../host/known-ids.ts';
import { entriesAt } from '../../host/owners.ts';
import { runUnconfined } from '../../host/systemd.ts';
import { displacedBy } from '../../model/former-ids.ts';
import { scratchFolder } from '../../model/scratch.ts';
import type { User } from '../../model/users.ts';

/** Only root can enter it. No user can have this name. */
const formerScratch = `${scratchFolder}/.former`;

/**
 * Moves each folder away whose owner's name or UID is another user's now.
 * @param own the names of the folders that were created for the present cluster
 * @throws ServiceError
 */
export async function setFormerScratchAside(
  host: Host,
  users: readonly User[],
  own: readonly string[],
): Promise<void> {
  const present = users.map(({ name, uid }) => ({ name, id: uid }));
  for (const { name, id } of displacedBy(await readKnownIds(host), present)) {
    const removedName = `${name}~${id}`;
    const paths = [name, removedName]
      .filter(each => !own.includes(each))
      .map(each => `${scratchFolder}/${each}`);
    for (const [path, { uid }] of await entriesAt(host, paths)) {
      if (uid !== id) continue;
      await runUnconfined(host, ['install', '--directory', '--mode=700', formerScratch]);
      const move = ['mv', '--no-target-directory', '--backup=numbered'];
      await runUnconfined(host, [...move, path, `${formerScratch}/${removedName}`]);
    }
  }
}
