// Adds a cluster to the user's kubeconfig file, preserving all other entries.
import {
  chmod,
  chown,
  copyFile,
  mkdir,
  readFile,
  realpath,
  rename,
  rm,
  stat,
  writeFile,
} from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { parse, stringify } from 'yaml';
import { authority, type Kubeconfig, kubeconfigShape, mergedKubeconfig } from '../model/kubeconfig.ts';
import { CliError, exitCode, usageError } from './exit.ts';

export interface KubeconfigFile {
  readonly path: string;
  /** Undefined if the file does not exist. */
  readonly content: Kubeconfig | undefined;
}

/**
 * Reads the file that kubectl writes to (Kubernetes documentation, "Organizing Cluster Access Using kubeconfig Files").
 * @throws CliError if the file is not a kubeconfig
 */
export async function readKubeconfig(
  env: Readonly<Record<string, string | undefined>>,
): Promise<KubeconfigFile> {
  const [first] = (env.KUBECONFIG ?? '').split(':').filter(Boolean);
  const path = first ?? (env.HOME && join(env.HOME, '.kube/config'));
  if (!path)
    throw usageError(
      'cannot find your kubeconfig: HOME is not set',
      'set KUBECONFIG to the path of the file',
    );
  try {
    return { path, content: kubeconfigShape.parse(parse(await readFile(path, 'utf8')) ?? {}) };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return { path, content: undefined };
    // Do not print the parser's error because it could quote private keys from the file.
    throw new CliError(
      exitCode.failed,
      `${path} is unreadable or is not a kubeconfig`,
      'fix the file, or omit --merge to print the kubeconfig',
    );
  }
}

/**
 * Merges the kubeconfig `text` into the file. Saves the previous file with the suffix `.before`.
 * @returns the context of the new cluster, and whether the merge replaced a different cluster with the same name
 */
export async function mergeKubeconfig(
  { path, content }: KubeconfigFile,
  text: string,
): Promise<{ readonly context: string; readonly replacesOther: boolean }> {
  const added = kubeconfigShape.parse(parse(text));
  const merged = mergedKubeconfig(content, added);
  await mkdir(dirname(path), { recursive: true, mode: 0o700 });
  // Resolve symbolic links so that the target is replaced, not the link.
  const file = content ? await realpath(path) : path;
  const next = `${file}.new`;
  const before = `${path}.before`;
  // Replace the file atomically, because an interrupted write would lose the credentials for all clusters.
  await rm(next, { force: true });
  await writeFile(next, stringify(merged), { mode: 0o600, flag: 'wx', flush: true });
  if (content) {
    await copyFile(path, before);
    await chmod(before, 0o600);
    // Preserve the file owner when running under sudo.
    const { uid, gid } = await stat(file);
    if (process.getuid?.() === 0) for (const each of [next, before]) await chown(each, uid, gid);
  }
  await rename(next, file);
  const [{ name = '', cluster } = {}] = added.clusters;
  const former = content?.clusters.find(each => each.name === name);
  const replacesOther = former !== undefined && former.cluster?.[authority] !== cluster?.[authority];
  return { context: added['current-context'], replacesOther };
}
