// Puts away what SLURM has kept for a cluster that this machine is no longer in. The next one would start its jobs, show its history,
// and take its job IDs for its own.
import type { Host } from '../../host/host.ts';
import { runChecked } from '../../host/run-checked.ts';
import { files, folders } from './names.ts';
import { withdrawSlurm } from './withdraw.ts';

/** These folders may be mounts, so only their entries move. */
const places = [
  { folder: folders.stateParent, names: /^(slurmctld|accounting)/ },
  { folder: folders.log, names: /\.log/ },
  { folder: folders.spool, names: /^(cred_state|job\d)/ },
];

/** A boot deletes these too. */
const notes = [folders.endedJobs, folders.gpuJobs, folders.missingFolders, files.workerBooted];

/**
 * Call this while the machine has no agent and no cluster. Deletes no job and no history.
 * @returns the folder that has the queue and the history now; undefined if there were none
 * @throws ServiceError
 */
export async function setFormerClusterAside(host: Host, wallMs: number): Promise<string | undefined> {
  await withdrawSlurm(host);
  // A configuration that is still there is that of the machine's own SLURM.
  if ((await host.readFile(files.slurmConf)) !== undefined) return undefined;
  await runChecked(host, 'rm', ['-rf', '--one-file-system', '--', ...notes]);
  // Debian's package comes with an empty state folder.
  const hasState = (await host.listFolder(folders.state)).length > 0;
  const name = `former-${new Date(wallMs).toISOString().replaceAll(':', '')}`;
  let queue: string | undefined;
  for (const { folder, names } of places) {
    const entries = (await host.listFolder(folder)).filter(
      each => names.test(each) && (hasState || `${folder}/${each}` !== folders.state),
    );
    if (entries.length === 0) continue;
    const aside = `${folder}/${name}`;
    await host.ensureFolder(aside, { mode: 0o700 });
    for (const each of entries) await host.rename(`${folder}/${each}`, `${aside}/${each}`);
    await runChecked(host, 'sync', [aside, folder]);
    if (folder === folders.stateParent) queue = aside;
  }
  return queue;
}
