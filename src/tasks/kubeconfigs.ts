// Adds the cluster to ~/.kube/config of each user, with her rights. Her other clusters and her choice of context stay.
import { randomBytes } from 'node:crypto';
import { fstatSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { isDeepStrictEqual } from 'node:util';
import { runInNewContext } from 'node:vm';
import { parse, stringify } from 'yaml';
import { type Kubeconfig, kubeconfigShape, mergedKubeconfig, ownersFix } from '../model/kubeconfig.ts';
import type { InputOf } from '../model/tasks.ts';
import { asAccount, Folder } from './folder.ts';
import { codeOf } from './work.ts';

const bytesMax = 2 ** 20;
/** An ordinary file takes milliseconds. One with 100,000 keys takes minutes, in which the next users would get nothing. */
const parseTimeoutMs = 2000;

/** Only the vm module can interrupt a function that never waits. @throws Error after {@link parseTimeoutMs} */
const inTime = <Result>(work: () => Result): Result =>
  runInNewContext('work()', { work }, { timeout: parseTimeoutMs });

/** Resolves with a message for each file that it could not write. */
export async function writeKubeconfigs({ files }: InputOf<'write-kubeconfigs'>): Promise<readonly string[]> {
  return files.flatMap(({ uid, home, entries }) => {
    try {
      asAccount({ uid, gids: [uid] }, () => addTo(home, entries));
      return [];
    } catch (error) {
      if (codeOf(error) === 'ENOENT') return `waiting for the folder ${home}`;
      // The parser's message could quote a key from the file.
      const why = /^E[A-Z]+$/.test(codeOf(error)) ? codeOf(error) : 'not a plain kubeconfig';
      return `cannot write ${home}/.kube/config (${why}): ${ownersFix}`;
    }
  });
}

function addTo(homePath: string, entries: Kubeconfig): void {
  using home = Folder.open(homePath);
  if (!home.entry('.kube')) mkdirSync(home.at('.kube'), { mode: 0o700 });
  using folder = home.child('.kube');
  const text = folder.entry('config') && textIn(folder);
  const present = text === undefined ? undefined : inTime(() => kubeconfigShape.parse(parse(text) ?? {}));
  const isKnown = (key: 'clusters' | 'users') =>
    entries[key].every(entry => present?.[key].some(each => isDeepStrictEqual(each, entry)));
  // She may have chosen another namespace for the context.
  const contexts = entries.contexts.filter(({ name }) => !present?.contexts.some(each => each.name === name));
  if (isKnown('clusters') && isKnown('users') && contexts.length === 0) return;
  const merged = inTime(() => stringify(mergedKubeconfig(present, { ...entries, contexts })));
  if (text && contexts.length > 0) replace(folder, 'config.before-clusteros', text);
  replace(folder, 'config', merged);
}

function textIn(folder: Folder): string {
  using file = folder.file('config');
  const stats = fstatSync(file.fd);
  if (!stats.isFile() || stats.size > bytesMax) throw new Error('not a small file');
  return readFileSync(file.fd, 'utf8');
}

/** Other members may be writing the same file. */
function replace(folder: Folder, name: string, text: string): void {
  const next = folder.at(`.${name}.${randomBytes(6).toString('hex')}`);
  try {
    writeFileSync(next, text, { mode: 0o600, flag: 'wx', flush: true });
    renameSync(next, folder.at(name));
  } finally {
    rmSync(next, { force: true });
  }
}
