// Lists what a new cluster lacks before people can rely on it. Pure.
import type { ClusterConfig } from '../model/config.ts';
import { accountingPackages, mpiPackages } from '../model/releases.ts';
import { wantsAccounting } from '../model/slurm.ts';

export function stillMissing(
  config: ClusterConfig,
  members: number,
  hasIdleGpus: boolean,
): readonly string[] {
  const { users, home, slurm, packages, backup, notify, gpuDrivers } = config;
  const all = [
    users.length === 0 && 'people: clusterctl user add NAME --ssh-key FILE',
    members < 3 &&
      'three machines, so that the cluster and its files survive the loss of one: clusterctl invite',
    home.storage === 'none' && 'shared homes: see "Share the home folders" in files.md',
    backup.repository === '' && 'a backup outside the cluster: clusterctl backup set REPOSITORY',
    notify.format === 'off' && 'notifications: clusterctl cluster notify set',
    slurm.accounting.pending === true &&
      'accounting and fair share, which start on the first machine without MySQL',
    !wantsAccounting(slurm) &&
      `accounting and fair share, which need ${accountingPackages.join(', ')}: see slurm.md`,
    !packages.some(({ name }) => mpiPackages.includes(name)) &&
      `MPI: clusterctl package add ${mpiPackages.join(' ')}`,
    hasIdleGpus && !gpuDrivers && 'drivers for the GPUs: clusterctl gpu enable',
  ];
  return all.filter(each => each !== false);
}
