// Waits until this machine is on its tailnet. Polls tailscaled and changes nothing.
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { type LocalApi, LocalApiError } from '../../integrations/tailscale/local-api.ts';
import { type Stage, stageOf } from '../../integrations/tailscale/stage.ts';
import { BootError, exitCode } from '../exit.ts';
import { stagePollMs, stagePollMsMax, stageReminderMs } from '../limits.ts';

/** Returns the addresses of this machine's network interfaces. */
export const ownAddresses = () =>
  new Set(Object.values(networkInterfaces()).flatMap(each => (each ?? []).map(({ address }) => address)));

/** Returns the current stage of this machine's tailnet connection. */
async function inspectStage(api: LocalApi): Promise<Stage> {
  try {
    return stageOf(await api.status({ peers: false }), ownAddresses());
  } catch (error) {
    if (error instanceof LocalApiError) return error.stage;
    throw error;
  }
}

export interface Wait {
  readonly timeoutMs: number;
  /** Called when the stage changes, and at least every `stageReminderMs`. */
  readonly onStage: (stage: Stage) => void;
}

/** Resolves once the stage is `ready`. @throws BootError on timeout, with the last stage and a hint */
export async function waitUntilReady(api: LocalApi, { timeoutMs, onStage }: Wait): Promise<Stage> {
  const startedAtMs = performance.now();
  let reported: { readonly name: string; readonly atMs: number } | undefined;
  for (;;) {
    const stage = await inspectStage(api);
    if (stage.name === 'ready') return stage;
    // Fail immediately, because waiting will not help.
    if (stage.name === 'denied') throw BootError.refused(stage.text, stage.fix);
    const nowMs = performance.now();
    if (reported?.name !== stage.name || nowMs - reported.atMs >= stageReminderMs) {
      reported = { name: stage.name, atMs: nowMs };
      onStage(stage);
    }
    const leftMs = startedAtMs + timeoutMs - nowMs;
    if (leftMs <= 0) {
      const seconds = Math.round(timeoutMs / 100) / 10;
      throw new BootError(exitCode.timedOut, `timed out after ${seconds} s: ${stage.text}`, stage.fix);
    }
    await sleep(Math.min(pollPauseMs(nowMs - startedAtMs), leftMs));
  }
}

/** Returns the delay before the next poll. The delay grows with the elapsed time, but never lengthens a long wait by more than 10%. */
export function pollPauseMs(waitedMs: number): number {
  return Math.min(stagePollMsMax, Math.max(stagePollMs, waitedMs / 10));
}
