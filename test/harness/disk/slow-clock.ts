// Slows down the clocks of emulated machines, so that their processors seem that much faster to the software on them.
// The method is called time dilation (Gupta et al., "To Infinity and Beyond: Time-Warped Network Emulation", NSDI 2006).
//
// Emulation is ten to fifty times slower than a real processor. At normal clock speed, heartbeats and health checks alone can use all of
// the CPU time, so leases expire and a cluster never settles.
import { existsSync, rmSync } from 'node:fs';
import { isEmulated } from '../image/requirements.ts';
import { emulatedSlowdown } from './limits.ts';

/** libfaketime for programs with threads. It scales QEMU's clock and timeouts, which drive all timers of the machine. */
const library = '/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1';

/** Real seconds per second on the clock of a machine in a cluster. */
export const clusterSlowdown = isEmulated() ? emulatedSlowdown : 1;

/** Returns the reason to skip tests whose clocks run `slowdown` times slower; undefined if this computer can run them. */
export function missingForSlowClock(slowdown: number): string | undefined {
  return slowdown === 1 || existsSync(library) ? undefined : 'needs libfaketime (package libfaketime)';
}

/**
 * Returns the words to put before QEMU's command line. All machines of a test show the same time, regardless of when they start, because
 * munge and TLS need that.
 */
export function withSlowClock(slowdown: number): readonly string[] {
  if (slowdown === 1) return [];
  const behindS = Math.round(process.uptime() * (1 - 1 / slowdown));
  return ['env', `LD_PRELOAD=${library}`, `FAKETIME=-${behindS} x${1 / slowdown}`];
}

/** Deletes the shared memory that libfaketime leaves behind when QEMU is killed. */
export function removeSlowClockFiles(pid: number): void {
  for (const name of ['faketime_shm', 'sem.faketime_sem']) rmSync(`/dev/shm/${name}_${pid}`, { force: true });
}
