// The known security faults that a distribution's SLURM and munge may have.
import type { Host } from '../../host/host.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { byVersion, shipped } from '../../model/shipped.ts';
import { installedOn } from '../apt/apt.ts';
import { slurmVersion } from './capabilities.ts';

const mungeFixedIn = '0.5.18';
/** The packages of older versions to which Debian or Ubuntu has added the fix. */
const mungeBackports = [
  /^0\.5\.14-6ubuntu0\.[1-9]/,
  /^0\.5\.15-(2\+deb12u|4ubuntu0\.)[1-9]/,
  /^0\.5\.16-(1ubuntu0\.[1-9]|1\.[1-9]|[2-9])/,
];
/** The release of SLURM that has the fixes in deploy/slurm/patches. */
const slurmFixedIn = '26.05.7';

/** Says what is wrong with this version of the package `munge`; undefined if nothing is. Pure. */
export function mungeFault(version: string): Problem | undefined {
  const isFixed = byVersion(version, mungeFixedIn) >= 0 || mungeBackports.some(each => each.test(version));
  return isFixed ? undefined : newProblem('munge-unpatched', { version });
}

/** For `doctor`. @throws ServiceError */
export async function vulnerabilitiesOn(host: Host): Promise<readonly Problem[]> {
  if (!(await host.which('dpkg-query'))) return [];
  const installed = await installedOn(host);
  const warnings: Problem[] = [];
  const version = await slurmVersion(host);
  if (version && !installed.has(shipped.slurm.package) && byVersion(version, slurmFixedIn) < 0)
    warnings.push(newProblem('slurm-unpatched'));
  const fault = mungeFault(installed.get('munge')?.version ?? mungeFixedIn);
  if (fault !== undefined) warnings.push(fault);
  return warnings;
}
