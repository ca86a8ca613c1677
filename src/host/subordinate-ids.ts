// Reads the subordinate IDs that this machine has given out by itself.
import { type Grant, grantFrom, isOurs } from '../model/subordinate-ids.ts';
import { textOrEmpty } from './file-text.ts';
import { localEntries } from './getent.ts';
import type { Host } from './host.ts';
import { firstUserId } from './limits.ts';

export const subordinateFiles = ['/etc/subuid', '/etc/subgid'];

/** Leaves out the ranges of root and of services, such as LXD's billion IDs. */
export async function localGrants(host: Host): Promise<readonly Grant[]> {
  const system = (await localEntries(host, 'passwd')).filter(([, , uid]) => Number(uid) < firstUserId);
  const isOfSystem = ({ owner }: Grant) => system.some(([name, , uid]) => owner === name || owner === uid);
  const texts = await Promise.all(subordinateFiles.map(path => textOrEmpty(host, path)));
  const lines = new Set(texts.flatMap(text => text.split('\n')));
  return [...lines].flatMap(line => grantFrom(line) ?? []).filter(each => !isOurs(each) && !isOfSystem(each));
}
