// Checks that the folders that every job needs have room, and that SLURM can write job scripts.
import type { Host } from '../../../host/host.ts';
import { folders } from '../../../integrations/slurm/names.ts';
import { messageOf } from '../../../model/service-error.ts';
import type { HealthCheck } from '../check.ts';

/** A folder is full if it has less room than this, or than 2 % of a small disk. */
const roomBytesMin = 200 * 2 ** 20;

async function roomProblem(host: Host, folder: string): Promise<string> {
  const [size, room] = [await host.sizeOf(folder), await host.roomIn(folder)];
  const isFull = size?.bytes && room !== undefined && room < Math.min(roomBytesMin, size.bytes / 50);
  return isFull ? `the disk that contains ${folder} is full: free some space` : '';
}

/** Only warns, because any job can fill a small /tmp, and nobody would clean it up on a drained member. */
export const tmpCheck: HealthCheck = { name: 'tmp', effect: 'warn', run: host => roomProblem(host, '/tmp') };

export const disksCheck: HealthCheck = {
  name: 'disks',
  effect: 'drain',
  async run(host) {
    const full = (await roomProblem(host, folders.spool)) || (await roomProblem(host, '/var/log'));
    if (full !== '') return full;
    if (!(await host.sizeOf(folders.spool))) return '';
    try {
      await host.writeFile(`${folders.spool}/.health`, 'ok\n', { mode: 0o600 });
      return '';
    } catch (error) {
      return `cannot write to ${folders.spool} (${messageOf(error).split(',')[0]}): look for disk errors with "dmesg"`;
    }
  },
};
