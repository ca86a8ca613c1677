// Tries new WiFi settings on a running machine. Keeps them if the tailnet still works, and otherwise restores the old settings. wifi.env
// changes only after the trial has succeeded, so `wifi-setup apply` can restore the old settings after a crash or power cut.
import { textOf, textOrEmpty } from '../../host/file-text.ts';
import { runInUnit } from '../../host/systemd.ts';
import { BootError, exitCode } from '../exit.ts';
import { systemctlTimeoutMs, wifiDeadManGraceMs, wifiTrialPollMs, wifiTrialSettleMs } from '../limits.ts';
import { lostSince, type Reach } from '../tailnet/reachability.ts';
import {
  applyWifi,
  cardsOf,
  currentSettings,
  describe,
  putWifi,
  trialFile,
  type WifiMachine,
} from './apply.ts';
import { wifiSettingsFrom } from './settings.ts';

export interface WifiTrial {
  /** The new content of wifi.env. */
  readonly text: string;
  /** Name of the file that contains the new settings. Used in error messages. */
  readonly source: string;
  readonly timeoutMs: number;
  readonly look: () => Promise<Reach>;
  readonly nowMs: () => number;
  /** Aborting this signal restores the old settings immediately. */
  readonly stop: AbortSignal;
}

/** Describes what a trial would do. @throws BootError if the settings are invalid */
export async function trialPlan(
  machine: WifiMachine,
  { text, source, timeoutMs, look }: WifiTrial,
): Promise<string> {
  const cards = await cardsOf(machine);
  return [
    `now: ${describe(await currentSettings(machine), cards)}`,
    `would try: ${describe(wifiSettingsFrom(source, text), cards)}`,
    `would keep the new settings if, within ${Math.round(timeoutMs / 1000)} s, ${conditionText(await look())}`,
  ].join('\n');
}

/**
 * Resolves with a one-line summary if the new settings are kept.
 * @throws BootError with the reason if the old settings were restored
 */
export async function tryWifi(machine: WifiMachine, trial: WifiTrial): Promise<string> {
  const { host, say } = machine;
  const { text, source, timeoutMs, look } = trial;
  const settings = wifiSettingsFrom(source, text);
  // Check that the old settings are valid, because they may have to be restored.
  await currentSettings(machine);
  if ((await textOf(host, trialFile(machine))) !== undefined)
    throw BootError.failed(
      'another WiFi change is in progress, or was interrupted',
      'wait for the other change to finish. If none is in progress, run "wifi-setup apply" to restore the old settings',
    );
  const before = await look();
  say(
    `trying ${describe(settings, await cardsOf(machine))}; will keep these settings if ${conditionText(before)}`,
  );
  const stopTimer = await startTimer(machine, timeoutMs);
  await host.writeFile(trialFile(machine), text, { mode: 0o600 });
  try {
    say(await putWifi(machine, settings));
    await untilStable(machine, trial, before);
  } catch (error) {
    const { message } = error as Error;
    say(`restoring the old settings: ${message}`);
    await applyWifi(machine);
    await stopTimer();
    const { exitCode: code, fix } = error instanceof BootError ? error : BootError.failed(message, '');
    throw new BootError(code, `${message}; the old WiFi settings were restored`, fix);
  }
  // Writing wifi.env commits the new settings. If the power fails before the trial file is removed, the rollback just reapplies the new
  // settings.
  await host.writeFile(machine.settings, text, { mode: 0o600 });
  await host.removeFile(trialFile(machine));
  await stopTimer();
  // If the tailnet is using a wired connection, the new WiFi settings have not actually been tested.
  for (const card of await cardsOf(machine))
    if ((await textOrEmpty(host, `/sys/class/net/${card}/carrier`).catch(() => '')).trim() !== '1')
      say(`${card} has no link, so the new settings were not tested: the tailnet is using another interface`);
  return 'kept the new WiFi settings: the tailnet is reachable';
}

/** Resolves once the tailnet has been up for a few seconds. @throws BootError on timeout, with the reason */
async function untilStable(
  machine: WifiMachine,
  { timeoutMs, look, nowMs, stop }: WifiTrial,
  before: Reach,
): Promise<void> {
  const startedAtMs = nowMs();
  let heldSinceMs = Number.POSITIVE_INFINITY;
  let reported = '';
  for (;;) {
    const lost = lostSince(before, await look());
    if ((await textOf(machine.host, trialFile(machine))) === undefined)
      throw BootError.failed('the change was cancelled by "wifi-setup apply"', '');
    if (stop.aborted) throw BootError.failed('interrupted', '');
    const atMs = nowMs();
    heldSinceMs = lost === '' ? Math.min(heldSinceMs, atMs) : Number.POSITIVE_INFINITY;
    if (atMs - heldSinceMs >= wifiTrialSettleMs) return;
    if (lost !== '' && lost !== reported) machine.say(`waiting: ${lost}`);
    reported = lost || reported;
    if (atMs - startedAtMs >= timeoutMs)
      throw new BootError(
        exitCode.timedOut,
        `timed out after ${Math.round(timeoutMs / 1000)} s: ${lost || 'the tailnet connection was not yet stable'}`,
        'check the WiFi name and key, and that the access point is in range; for details, run "journalctl -u \'netplan-wpa-*\' -n 30"',
      );
    await machine.host.pause(wifiTrialPollMs);
  }
}

/** Describes the condition for keeping the new settings. */
function conditionText({ peers, hasControl }: Reach): string {
  if (peers.length > 0)
    return `the tailnet works and another machine is reachable (currently ${peers.slice(0, 3).join(', ')})`;
  return `the tailnet works${hasControl ? ' and its control server is reachable' : ''} (no other machine is currently reachable)`;
}

/** Sets a systemd timer that restores the old settings if this program is killed. Resolves with a function that cancels the timer. */
async function startTimer({ host, say }: WifiMachine, timeoutMs: number): Promise<() => Promise<unknown>> {
  const unit = 'wifi-setup-rollback';
  const seconds = Math.ceil((timeoutMs + wifiDeadManGraceMs) / 1000);
  const command = ['systemctl', 'restart', 'wifi-setup.service'];
  const options = { timeoutMs: systemctlTimeoutMs };
  if ((await runInUnit(host, command, { unit, delayS: seconds }, options)).exitCode !== 0)
    say(
      'systemd could not set a timer: if this program is killed, the old settings will not be restored until the next boot',
    );
  return () => host.run('systemctl', ['stop', `${unit}.timer`], options);
}
