// Protects k3s against power cuts. etcd is the only k3s component that syncs its files to disk. After a power cut, other files that were
// written in the last 30 seconds may be empty. k3s mistakes an empty certificate for a valid one, and then fails on every start (k3s,
// pkg/daemons/control/deps).

import { confMark, textOf } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import { succeeds } from '../../../host/run-checked.ts';
import { oneLine } from '../../../model/one-line.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';
import { copyTimeoutMs } from '../limits.ts';
import { files, folders } from '../names.ts';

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

/**
 * Deletes the unpacked k3s programs if they are damaged, so that k3s unpacks them again. k3s verifies their checksums only during
 * unpacking (k3s, cmd/k3s, extract). Takes a few seconds. Must be called before k3s starts.
 * @param dataFolder the data folder of k3s
 * @throws ServiceError if the programs cannot be checked or deleted
 */
export async function removeDamagedPrograms(host: Host, dataFolder: string): Promise<void> {
  const current = `${dataFolder}/data/current`;
  if (!(await host.listFolder(`${current}/bin`)).includes('.sha256sums')) return;
  const options = { timeoutMs: copyTimeoutMs };
  const check = ['--chdir', `${current}/bin`, 'sha256sum', '--check', '--status', '.sha256sums'];
  const { exitCode, stderr } = await host.run('env', check, options);
  if (exitCode === 0) return;
  // Only exit code 1 shows that the programs are damaged.
  if (exitCode !== 1) {
    throw new ServiceError(newProblem('programs-unchecked', { output: stderr, folder: current }), {
      hasWaited: true,
    });
  }
  const folder = (await host.run('readlink', [current], options)).stdout.trim();
  const isUnpacked = /\/data\/[0-9a-f]{64}$/.test(folder);
  if (isUnpacked && (await succeeds(host, 'rm', ['-rf', '--', folder], options))) return;
  throw new ServiceError(newProblem('programs-damaged', { folder: current }), { hasWaited: true });
}

/** It obeys the labels of any user's image, and they can name a program that it then runs as root (containerd 2.1, plugins/restart). */
const restartPlugin = 'io.containerd.monitor.container.v1.restart';
const diffService = "[plugins.'io.containerd.service.v1.diff-service']";
/**
 * By default, containerd records an image as unpacked before the files are on disk. If a power cut empties the pause image, the node is
 * still ready, but can never start a pod again (containerd 2.1, plugins/services/diff).
 */
const containerdTemplate = `${confMark}
disabled_plugins = ["${restartPlugin}"]
{{ template "base" . }}

${diffService}
  sync_fs = true
`;

/** Returns the operator's template for the containerd settings; undefined if there is none. */
async function operatorTemplate(
  host: Host,
): Promise<{ readonly path: string; readonly text: string } | undefined> {
  for (const path of [files.containerdTemplate, files.olderContainerdTemplate]) {
    const text = await textOf(host, path);
    if (text !== undefined && !text.startsWith(confMark)) return { path, text };
  }
  return undefined;
}

/** Makes containerd sync the images that it unpacks, unless the operator has written a template. Must be called before k3s starts. */
export async function enableImageSync(host: Host): Promise<void> {
  const { path } = (await operatorTemplate(host)) ?? {};
  if (path === undefined) {
    // Use the same mode as k3s, which does not change the mode of an existing folder.
    await host.ensureFolder(folders.agent, { mode: 0o700 });
    await host.ensureFolder(folders.containerdSettings, { mode: 0o755 });
    await host.writeFile(files.containerdTemplate, containerdTemplate, { mode: 0o644 });
  } else if (path === files.olderContainerdTemplate) {
    // k3s would prefer our template, because it has the newer format.
    await host.removeFile(files.containerdTemplate);
  }
}

/** Returns a warning for each of our settings that the operator's template lacks. */
export async function templateWarnings(host: Host): Promise<readonly Problem[]> {
  const template = await operatorTemplate(host);
  if (!template) return [];
  const { path, text } = template;
  const syncs = /^\s*sync_fs\s*=\s*true/m.test(text);
  return [
    ...(syncs ? [] : [newProblem('images-unsynced', { section: diffService, path })]),
    ...(text.includes(restartPlugin)
      ? []
      : [newProblem('restart-plugin-on', { plugin: restartPlugin, path })]),
  ];
}

/** Syncs the k3s files to disk. Resolves with an error message, or with undefined on success. */
export async function syncFiles(host: Host): Promise<string | undefined> {
  const { exitCode, stderr } = await host.run('sync', ['--file-system', folders.data, folders.etc], {
    timeoutMs: copyTimeoutMs,
  });
  return exitCode === 0 ? undefined : `cannot sync the k3s files to disk: ${oneLine(stderr)}`;
}
