// Monitors free space and write latency on the disk that stores the Raft log. A node with a full or slow disk reports the problem, and
// becomes the leader only if no healthy voter does. When the disk is nearly full, the node deletes a reserve file, so that the log can still grow.
import {
  diskCheckMs,
  diskDeadlineMs,
  diskLowBytes,
  diskRecoveredBytes,
  diskSlowHoldMs,
  diskSlowWriteMs,
  diskSlowWrites,
} from '../limits.ts';
import type { Environment } from '../runtime/environment.ts';

export type DiskProblem = 'disk-full' | 'disk-slow';

export interface DiskWatch {
  /** Resolves with the duration of one write, in milliseconds. Rejects if the write fails. */
  timed(write: Promise<void>): Promise<number>;
  close(): void;
}

/** @param onProblems called with all current problems after each change */
export function watchDisk(
  environment: Environment,
  onProblems: (problems: readonly DiskProblem[]) => void,
): DiskWatch {
  let isFull = false;
  let isSlow = false;
  /** The time at which a write was last seen to be slow. */
  let slowAtMs = Number.NEGATIVE_INFINITY;
  let slowWrites = 0;
  let writingSinceMs = Number.POSITIVE_INFINITY;
  let reported = '';
  let isClosed = false;

  const report = () => {
    const nowMs = environment.nowMs();
    if (nowMs - writingSinceMs >= diskDeadlineMs) {
      isSlow = true;
      slowAtMs = nowMs;
    }
    const problems: DiskProblem[] = [];
    if (isFull) problems.push('disk-full');
    if (isSlow) problems.push('disk-slow');
    if (isClosed || problems.join() === reported) return;
    reported = problems.join();
    onProblems(problems);
  };

  const measured = (durationMs: number) => {
    const nowMs = environment.nowMs();
    slowWrites = durationMs >= diskSlowWriteMs ? slowWrites + 1 : 0;
    if (slowWrites > 0) slowAtMs = nowMs;
    if (slowWrites >= diskSlowWrites) isSlow = true;
    else if (nowMs - slowAtMs >= diskSlowHoldMs) isSlow = false;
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
      // An idle cluster does not write, so test a doubtful disk. A healthy disk is left alone, so that it can sleep.
      const startedMs = environment.nowMs();
      if (isSlow ? startedMs - slowAtMs >= diskSlowHoldMs : slowWrites > 0) {
        await logDisk.probe();
        measured(environment.nowMs() - startedMs);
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
        const durationMs = environment.nowMs() - writingSinceMs;
        measured(durationMs);
        return durationMs;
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
