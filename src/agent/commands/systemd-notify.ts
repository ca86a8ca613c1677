// Sends ready, status and watchdog messages to systemd (sd_notify(3)). Node.js cannot send datagrams to a unix socket, so the agent runs
// systemd-notify(1) instead. The messages then come from a child process, so the unit needs NotifyAccess=all.
import { runChild } from '../../host/child-process.ts';
import { notifyRetryMs, notifyTimeoutMs, watchdogPingsPerPeriod } from '../limits.ts';

export interface SystemdNotifier {
  /** Reports that the agent is ready, so that systemd can start the units that depend on it. */
  ready(): void;
  /** Sets the status text that `systemctl status` shows. */
  status(text: string): void;
  close(): void;
}

/** @param onProblem called once with the reason when systemd cannot be notified */
export function systemdNotifierFrom(
  { NOTIFY_SOCKET, WATCHDOG_USEC }: Readonly<Record<string, string | undefined>>,
  onProblem: (why: string) => void,
): SystemdNotifier {
  let hasProblem = false;
  let isClosed = false;
  /** @param again whether to retry until systemd has received the message */
  const notify = (word: string, again = false) => {
    // The variable is unset if systemd did not start this process.
    if (!NOTIFY_SOCKET) return;
    void runChild('systemd-notify', [word], { timeoutMs: notifyTimeoutMs }).then(({ exitCode, stderr }) => {
      if (exitCode !== 0 && !hasProblem)
        onProblem(`cannot notify systemd: ${stderr.trim() || `systemd-notify exited with ${exitCode}`}`);
      hasProblem = exitCode !== 0;
      if (hasProblem && again && !isClosed) setTimeout(() => notify(word, true), notifyRetryMs).unref();
    });
  };
  const watchdogMs = Number(WATCHDOG_USEC ?? 0) / 1000;
  // If the event loop is blocked, this timer does not run, and systemd restarts the service.
  const timer =
    watchdogMs > 0
      ? setInterval(() => notify('WATCHDOG=1'), watchdogMs / watchdogPingsPerPeriod).unref()
      : undefined;
  return {
    ready: () => notify('--ready', true),
    status: text => notify(`--status=${text}`),
    close: () => {
      isClosed = true;
      clearInterval(timer);
    },
  };
}
