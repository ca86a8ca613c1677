// Masks the systemd units of Debian's SLURM packages, so that only ClusterOS starts the daemons. Otherwise, systemd would start slurmctld
// and slurmd at boot as soon as slurm.conf exists. The cluster could then have two running slurmctld processes, one of them with an
// outdated queue.
import type { Host } from '../../../host/host.ts';
import { systemdReloadTimeoutMs } from '../../../host/limits.ts';
import { runChecked } from '../../../host/run-checked.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import { ServiceError } from '../../../model/service-error.ts';

const units: readonly string[] = ['slurmctld.service', 'slurmd.service', 'munge.service'];
/** These units are masked only while ClusterOS manages accounting, because a site may run its own slurmdbd. */
export const accountingUnits: readonly string[] = ['slurmdbd.service'];

/**
 * Masks the given units, unless they are already masked (systemctl(1)).
 * @throws ServiceError `unit-not-masked` when systemd cannot mask a unit
 */
export async function maskUnits(host: Host, which: readonly string[] = units): Promise<void> {
  const fileOf = (unit: string) => `/etc/systemd/system/${unit}`;
  // A masked unit is a link to /dev/null, which reads as an empty file.
  const contents = await Promise.all(which.map(unit => host.readFile(fileOf(unit))));
  const due = which.filter((_, at) => contents[at]?.length !== 0);
  if (due.length === 0) return;
  const args = { files: due.map(fileOf).join(', '), units: due.join(' ') };
  await runChecked(host, 'systemctl', ['mask', ...due], {
    timeoutMs: systemdReloadTimeoutMs,
    explain: ({ stderr }) =>
      new ServiceError(newProblem('unit-not-masked', { ...args, output: stderr }), { hasWaited: true }),
  });
}

/** Allows systemd to start the packaged units again. */
export async function unmaskUnits(host: Host, which: readonly string[] = units): Promise<void> {
  // Ignore errors: they do not affect the rest of the clean-up.
  await host.run('systemctl', ['unmask', ...which], { timeoutMs: systemdReloadTimeoutMs });
}
