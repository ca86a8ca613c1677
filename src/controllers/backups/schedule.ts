// Decides when the nightly backup starts, in the time zone of the member that makes it.
import type { BackupSettings } from '../../model/backup.ts';

const hourMs = 3_600_000;

/** Whether a backup should start. A night that was missed is made up for. A failure is tried again after an hour. */
export function isDue(
  { at, sinceMs }: Pick<BackupSettings, 'at' | 'sinceMs'>,
  { doneAtMs = 0, failedAtMs = 0 },
  nowMs: number,
): boolean {
  const [hours = 0, minutes = 0] = at.split(':').map(Number);
  const todayMs = new Date(nowMs).setHours(hours, minutes, 0, 0);
  if (failedAtMs > doneAtMs) return nowMs - failedAtMs >= hourMs;
  return Math.max(doneAtMs, sinceMs) < (todayMs <= nowMs ? todayMs : todayMs - 24 * hourMs);
}
