// Waits while the data folder's disk is full, and tells whoever asks. Exiting would only make systemd start the agent again.
import { existsSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import type { Logger } from 'pino';
import { clearAdminSocket, refuseAll } from '../admin/admin-socket.ts';
import type { Config } from '../config.ts';
import { diskCheckMs } from '../limits.ts';
import { logDiskOf, makeRoom } from '../storage/log-disk.ts';

export async function waitForRoom(
  { dataDir, 'admin.socket': socket }: Config['values'],
  log: Logger,
  onStatus: (text: string) => void,
): Promise<void> {
  if (!existsSync(dataDir)) return;
  const disk = logDiskOf(dataDir);
  const problem = await makeRoom(disk, dataDir);
  if (problem === undefined) return;
  log.error({ event: 'disk.problem' }, problem);
  onStatus(problem);
  await clearAdminSocket(socket);
  const close = await refuseAll(socket, problem);
  while ((await makeRoom(disk, dataDir)) !== undefined) await pause(diskCheckMs);
  close();
}
