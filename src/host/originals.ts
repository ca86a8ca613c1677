// Keeps a file that somebody else has written before ClusterOS replaces it, and puts it back when the machine leaves the cluster.
import type { Host } from './host.ts';

const suffix = '.before-clusteros';

const exists = async (host: Host, path: string) => (await host.readFile(path)) !== undefined;

export const hasOriginal = (host: Host, path: string) => exists(host, `${path}${suffix}`);

/** Renames the file, so that it keeps its owner and mode. If an original is kept already, that one gets a number. */
export async function keepOriginal(host: Host, path: string): Promise<void> {
  if (!(await exists(host, path))) return;
  const original = `${path}${suffix}`;
  if (await exists(host, original)) {
    let number = 1;
    while (await exists(host, `${original}.${number}`)) number += 1;
    await host.rename(original, `${original}.${number}`);
  }
  await host.rename(path, original);
}

/** Puts the original back, if there is one. Otherwise, leaves the file as it is. */
export const restoreOriginal = (host: Host, path: string) => host.rename(`${path}${suffix}`, path);
