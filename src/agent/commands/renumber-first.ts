// Waits until a new machine's accounts have the IDs that `clusterctl join` has planned. Until then, somebody else could be taken for a user.
import { dirname } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { Logger } from 'pino';
import { realHost } from '../../host/host.ts';
import { advancePlan, joinPlanIn } from '../../host/renumber.ts';
import { messageOf } from '../../model/service-error.ts';
import { clearAdminSocket, refuseAll } from '../admin/admin-socket.ts';
import type { Config } from '../config.ts';

const pollMs = 1000;

export async function renumberFirst(
  { clusterKey, 'admin.socket': socket }: Config['values'],
  log: Logger,
  onStatus: (text: string) => void,
): Promise<void> {
  const host = realHost();
  const look = () =>
    advancePlan(host, joinPlanIn(dirname(clusterKey))).then(waiting => waiting?.text ?? '', messageOf);
  if (process.geteuid?.() !== 0) return;
  for (let waiting = await look(); waiting !== '';) {
    log.info({ event: 'agent.waiting' }, waiting);
    onStatus(waiting);
    await clearAdminSocket(socket);
    const close = await refuseAll(socket, waiting, 'renumbering');
    const shown = waiting;
    while (waiting === shown) {
      await pause(pollMs);
      waiting = await look();
    }
    close();
  }
}
