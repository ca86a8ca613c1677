// Checks a file system that the lab has mounted on every member (`home set /PATH`). A mark in it proves that it is shared, and later that
// it is mounted. Only programs with a timeout touch it, because it may hang.
import { randomUUID } from 'node:crypto';
import type { Host } from '../../host/host.ts';
import { homeAnswerTimeoutMs } from '../../host/limits.ts';
import { entriesAt, rootFolderProblem } from '../../host/owners.ts';
import { isHere } from '../../model/drains.ts';
import { sharedMark } from '../../model/home.ts';
import { problemText, sentenceOf } from '../../model/problems/catalogue.ts';
import { messageOf } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Counterparts } from '../../reconcile/counterparts.ts';

const options = { timeoutMs: homeAnswerTimeoutMs };

/** Says why this member must not use `path`; undefined if it may. @param mark a file that root must have created in it */
export async function pathProblem(host: Host, path: string, mark?: string): Promise<string | undefined> {
  const problem = await rootFolderProblem(host, path);
  if (problem) return sentenceOf(problem);
  if (!mark) return undefined;
  const [entry] = (await entriesAt(host, [`${path}/${mark}`])).values();
  return entry?.uid === 0 ? undefined : problemText('path-not-shared', { path });
}

/** Says why the members that are online do not share `path`; undefined if they do. @param isDryRun whether to leave no mark */
export async function sharingProblem(
  host: Host,
  { nodes, self }: ClusterView,
  counterparts: Counterparts,
  { path, isDryRun }: { readonly path: string; readonly isDryRun: boolean },
): Promise<string | undefined> {
  const own = await pathProblem(host, path).catch(messageOf);
  if (own !== undefined) return `on ${self.name}, ${own}`;
  const touch = async (name: string): Promise<string | undefined> => {
    const args = ['if=/dev/null', `of=${path}/${name}`, 'conv=fsync', 'oflag=nofollow', 'status=none'];
    const { exitCode, stderr } = await host.run('dd', args, options);
    return exitCode === 0 ? undefined : `root cannot write to ${path} (${stderr.trim().replace(/.*: /, '')})`;
  };
  const mark = `${sharedMark}-${randomUUID()}`;
  try {
    const failure = await touch(mark);
    if (failure !== undefined) return failure;
    const answers = nodes.filter(isHere).map(async node => {
      const problem = await counterparts.ask(node, 'home.checkPath', { path, mark }, 2 * homeAnswerTimeoutMs);
      return problem === '' ? undefined : `on ${node.name}, ${problem ?? `${path} does not respond`}`;
    });
    return (await Promise.all(answers)).find(Boolean) ?? (isDryRun ? undefined : await touch(sharedMark));
  } finally {
    await host.run('rm', ['-f', `${path}/${mark}`], options);
  }
}
