// The room that the automatic backup has on the system disk. It gives that up when a copy of the shared folders needs it.
import { createHash } from 'node:crypto';
import { automaticFolder, automaticSecret } from '../model/backup.ts';
import { type ClusterView, secretText } from '../model/view.ts';
import type { Host } from './host.ts';
import { runChecked } from './run-checked.ts';

/** Enough for a million files on a spinning disk. */
const timeoutMs = 600_000;

/** The folder is named after the random password, so that a cluster never finds a repository that it cannot open. */
export function automaticRepository(view: ClusterView): string {
  const name = createHash('sha256').update(secretText(view, automaticSecret)).digest('hex').slice(0, 12);
  return `${automaticFolder}/${name}`;
}

/** An earlier cluster's repository does not count, because it is never deleted. */
export async function backupBytes(host: Host, view: ClusterView): Promise<number> {
  const folder = automaticRepository(view);
  if ((await host.listFolder(folder)).length === 0) return 0;
  const output = await runChecked(host, 'du', ['--summarize', '--block-size=1', folder], {
    timeoutMs,
    // restic renames and deletes files meanwhile.
    isHarmless: ({ stdout }) => /^\d/.test(stdout),
  });
  return Number.parseInt(output, 10);
}

/** @throws ServiceError */
export async function deleteRepository(host: Host, folder: string): Promise<void> {
  // Without this file, what an interruption leaves is not taken for a repository.
  await host.removeFile(`${folder}/config`);
  await runChecked(host, 'rm', ['-rf', '--one-file-system', folder], { timeoutMs });
}
