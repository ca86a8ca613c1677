// Protects k3s against power cuts. etcd is the only k3s component that syncs its files to disk. After a power cut, other files that were
// written in the last 30 seconds may be empty. k3s mistakes an empty certificate for a valid one, and then fails on every start (k3s,
// pkg/daemons/control/deps).
import type { Host } from '../../host.ts';
import { oneLine } from '../../service-error.ts';
import { copyTimeoutMs } from '../limits.ts';
import { folders } from '../names.ts';

/** Files that k3s recreates or restores from the datastore when they are missing. */
const recreated: readonly (readonly [folder: string, names: RegExp])[] = [
  [`${folders.data}/server/tls`, /\.(crt|key|json)$/],
  [`${folders.data}/server/tls/etcd`, /\.(crt|key)$/],
  [`${folders.data}/server/cred`, /^passwd$|\.psk$/],
  [`${folders.database}/etcd`, /^name$/],
  ['/etc/rancher/node', /^password$/],
];

/** Removes the files that a power cut has left empty. Must be called before k3s starts. */
export async function removeEmptied(host: Host): Promise<void> {
  for (const [folder, names] of recreated)
    for (const name of await host.listFolder(folder)) {
      const path = `${folder}/${name}`;
      if (names.test(name) && (await host.readFile(path))?.length === 0) await host.removeFile(path);
    }
}

/** Syncs the k3s files to disk. Resolves with an error message, or with an empty string on success. */
export async function syncFiles(host: Host): Promise<string> {
  const { exitCode, stderr } = await host.run('sync', ['--file-system', folders.data, folders.etc], {
    timeoutMs: copyTimeoutMs,
  });
  return exitCode === 0 ? '' : `cannot sync the k3s files to disk: ${oneLine(stderr)}`;
}
