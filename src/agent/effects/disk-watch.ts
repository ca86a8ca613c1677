// Monitors free space and write latency on the disk that stores the Raft log. A node with a full or slow disk reports the problem and
// cannot be the leader. When the disk is nearly full, the node deletes a reserve file, so that the log can still grow.
import { diskCheckMs, diskDeadlineMs, diskLowBytes, diskRecoveredBytes, diskSlowHoldMs } from '../limits.ts';
import type { Environment } from '../runtime/environment.ts';

export type DiskProblem = 'disk-full' | 'disk-slow';

export interface DiskWatch {
  /** Measures the duration of one write. Rejects if the write fails. */
  timed(write: Promise<void>): Promise<void>;
  close(): void;
}

/** @param onProblems called with all current problems after each change */
export function watchDisk(
  environment: Environment,
  onProblems: (problems: readonly DiskProblem[]) => void,
): DiskWatch {
  let isFull = false;
  let slowUntilMs = Number.NEGATIVE_INFINITY;
  let writingSinceMs = Number.POSITIVE_INFINITY;
  let reported = '';
  let isClosed = false;

  const report = () => {
    const nowMs = environment.nowMs();
    if (nowMs - writingSinceMs >= diskDeadlineMs) slowUntilMs = nowMs + diskSlowHoldMs;
    const problems: DiskProblem[] = [];
    if (isFull) problems.push('disk-full');
    if (nowMs < slowUntilMs) problems.push('disk-slow');
    if (isClosed || problems.join() === reported) return;
    reported = problems.join();
    onProblems(problems);
  };

  const check = async () => {
    if (isClosed) return;
    const { logDisk } = environment;
    try {
      const bytes = await logDisk.freeBytes();
      if (bytes < diskLowBytes && !isFull) {
        isFull = true;
        await logDisk.release();
      } else if (bytes >= diskRecoveredBytes) {
        isFull = false;
        await logDisk.reserve();
      }
    } catch {
      // Ignore the error. If the disk is faulty, the next log write will also fail and be reported.
    }
    report();
    environment.setTimer(diskCheckMs, () => void check());
  };

  void check();
  return {
    async timed(write) {
      writingSinceMs = environment.nowMs();
      try {
        await write;
      } finally {
        report();
        writingSinceMs = Number.POSITIVE_INFINITY;
      }
    },
    close() {
      isClosed = true;
    },
  };
}
