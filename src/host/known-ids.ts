// Reads and extends the list of the IDs that this machine's clusters have given out (model/former-ids.ts).
import { type KnownIds, knownIdsShape, noKnownIds, withIssued } from '../model/former-ids.ts';
import { parseStored } from '../model/stored.ts';
import type { UserSettings } from '../model/users.ts';
import { textOf } from './file-text.ts';
import type { Host } from './host.ts';

/** Like people's files, it outlasts `clusterctl leave` and a purge of the package. */
export const knownIdsFile = '/var/lib/clusteros-ids.json';

/** @throws ServiceError */
export async function readKnownIds(host: Host): Promise<KnownIds> {
  const text = await textOf(host, knownIdsFile);
  return text === undefined ? noKnownIds : parseStored(knownIdsShape, text, knownIdsFile);
}

/** Call this before the accounts are created. @throws ServiceError */
export async function noteIssued(host: Host, settings: UserSettings): Promise<void> {
  const known = await readKnownIds(host);
  const text = JSON.stringify(withIssued(known, settings));
  if (text !== JSON.stringify(known)) await host.writeFile(knownIdsFile, text, { mode: 0o600 });
}
