// Saves the queue and the accounting database before an upgrade. Once a newer SLURM has converted them, only such a copy leads back.
import type { Host } from '../../../host/host.ts';
import { runChecked } from '../../../host/run-checked.ts';
import { retryWithBackoff } from '../../../reconcile/reconciler.ts';
import { dumpContent, hasLoaded } from '../accounting/database.ts';
import { databaseCopyTimeoutMs } from '../limits.ts';
import { folders } from '../names.ts';
import { takenBy } from './controller.ts';

const folder = '/var/backups/clusteros';

/** Resolves with the path of the archive. Keeps the previous one too. */
export async function saveState(host: Host, takenFile: string): Promise<string> {
  // MariaDB asks for another attempt if slurmdbd alters a table during the dump, which it does after a start.
  if (await hasLoaded(host, await takenBy(host, takenFile)))
    await retryWithBackoff(
      () => dumpContent(host),
      error => String(error).includes('please retry transaction'),
    );
  const archive = `${folder}/slurm-before-upgrade.tar.gz`;
  await host.ensureFolder(folder, { mode: 0o700 });
  await runChecked(host, 'tar', ['-czf', `${archive}.new`, '-C', folders.stateParent, 'slurmctld'], {
    timeoutMs: databaseCopyTimeoutMs,
    // Exit code 1 means that slurmctld has changed the folder meanwhile. It replaces files whole, so each of them is complete.
    accepted: [0, 1],
    explain: ({ stderr }) => new Error(`cannot write ${archive}: ${stderr}`),
  });
  await host.rename(archive, `${archive}.1`);
  await host.rename(`${archive}.new`, archive);
  return archive;
}
