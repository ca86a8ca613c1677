// Checks that the machine still has all its memory. The firmware disables a broken module without a word.

import { textOrEmpty } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';
import type { Problem } from '../../../model/problems/catalogue.ts';
import { newProblem } from '../../../model/problems/catalogue.ts';
import type { ClusterView } from '../../../model/view.ts';
import type { HealthCheck } from '../check.ts';

/** A new kernel or driver reserves a little more or less. One module of sixteen is more than that. */
const shareMin = 0.95;

const memoryMib = async (host: Host) =>
  Math.floor(
    Number(/^MemTotal:\s+(\d+) kB/m.exec(await textOrEmpty(host, '/proc/meminfo'))?.[1] ?? 0) / 1024,
  );

/** Returns the highest value so far. The file also names the hardware that had it, because a USB stick can move to another machine. */
export async function highWaterMark(
  host: Host,
  { nodes, self }: ClusterView,
  file: string,
  present: number,
): Promise<number> {
  const machine = nodes.find(({ id }) => id === self.id)?.facts.machineId ?? '';
  const [saved, savedMachine = ''] = (await textOrEmpty(host, file)).split(' ');
  const most = savedMachine === machine ? Number(saved) || 0 : 0;
  if (present > most) await host.writeFile(file, `${present} ${machine}`, { mode: 0o600 });
  return Math.max(present, most);
}

export function memoryCheck(dataDir: string): HealthCheck {
  const file = `${dataDir}/memory-mib`;
  return {
    name: 'memory',
    effect: 'drain',
    async run(host, view): Promise<Problem | undefined> {
      const { self } = view;
      const present = await memoryMib(host);
      const most = await highWaterMark(host, view, file, present);
      if (present >= most * shareMin) return undefined;
      return newProblem('memory-lost', { mib: present, formerMib: most, member: self.name });
    },
    accept: host => host.removeFile(file),
  };
}
