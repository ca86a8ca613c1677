// What a member must have installed for a data folder.
import type { Host } from '../../host/host.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { ServiceError } from '../../model/service-error.ts';

/** Both sides of a member's folder name the same packages, because the package list is for all members. */
const forMembers = 'conntrack nfs-kernel-server';
const needs = {
  server: { programs: ['rpc.nfsd', 'conntrack'], packages: forMembers },
  client: { programs: ['mount.nfs', 'conntrack'], packages: forMembers },
  'client of a NAS': { programs: ['mount.nfs'], packages: 'nfs-common' },
} as const;

/** @throws ServiceError */
export async function needPrograms(host: Host, side: keyof typeof needs): Promise<void> {
  const { programs, packages } = needs[side];
  for (const program of programs)
    if ((await host.which(program)) === undefined)
      throw new ServiceError(newProblem('data-needs-packages', { program, packages }));
}
