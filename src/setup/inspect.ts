// Looks at a machine that is about to become a member. Changes nothing.
import type { ClusterFacts } from '../agent/identity/invitation.ts';
import { isGenerated, textOf, textOrEmpty } from '../host/file-text.ts';
import { accountsOn } from '../host/getent.ts';
import type { Host } from '../host/host.ts';
import { systemOf } from '../host/os-release.ts';
import { localGrants } from '../host/subordinate-ids.ts';
import { hasSystemd } from '../host/systemd.ts';
import { isOthers } from '../integrations/k3s/capabilities.ts';
import { files } from '../integrations/slurm/names.ts';
import type { Machine } from './checks.ts';
import type { SoftwarePlan } from './software.ts';

export async function inspect(
  host: Host,
  dataDir: string,
  cluster: ClusterFacts | undefined,
  { slurm }: SoftwarePlan,
): Promise<Machine> {
  const wallMs = Date.now();
  const rooms = await Promise.all(['/usr', '/var/lib'].map(folder => host.roomIn(folder)));
  return {
    system: await systemOf(host),
    hasSystemd: await hasSystemd(host),
    slurm,
    hasOwnSlurm:
      (await textOf(host, files.slurmConf)) !== undefined && !(await isGenerated(host, files.slurmConf)),
    hasOwnK3s: await isOthers(host, `${dataDir}/k3s.json`),
    accounts: await accountsOn(host, cluster?.users.flat().map(String) ?? []),
    grants: await localGrants(host),
    networks: networksIn(await textOrEmpty(host, '/proc/net/route')),
    wallMs,
    freeBytes: Math.min(...rooms.filter(each => each !== undefined)),
  };
}

/** Parses /proc/net/route, because the machine may not have iproute2 yet. Skips default routes and those of Kubernetes itself. */
export function networksIn(table: string): readonly string[] {
  const routes = table.matchAll(/^(?!cni0|flannel)\S+\t([0-9A-F]{8})(?:\t\S+){5}\t([0-9A-F]{8})/gm);
  return [...routes].flatMap(([, destination = '', mask = '']) => {
    const bits = Math.clz32(~Buffer.from(mask, 'hex').readUInt32LE());
    return bits < 8 ? [] : `${Buffer.from(destination, 'hex').reverse().join('.')}/${bits}`;
  });
}
