// The room that the automatic backup has on the system disk. It gives that up when a copy of the shared folders needs it.
import { automaticFolder } from '../model/backup.ts';
import type { Host } from './host.ts';
import { runChecked } from './run-checked.ts';

/** Enough for a million files on a spinning disk. */
const timeoutMs = 600_000;

export async function backupBytes(host: Host, folder = automaticFolder): Promise<number> {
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

/** @throws ServiceError */
export async function deleteBackups(host: Host): Promise<void> {
  for (const name of await host.listFolder(automaticFolder))
    await deleteRepository(host, `${automaticFolder}/${name}`);
}
