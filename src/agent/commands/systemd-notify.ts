// Sends ready, status and watchdog messages to systemd (sd_notify(3)).
import { sendDatagram } from '../../host/libc.ts';
import { messageOf } from '../../model/service-error.ts';
import { notifyRetryMs, watchdogPingsPerPeriod } from '../limits.ts';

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
    try {
      sendDatagram(NOTIFY_SOCKET, word);
      hasProblem = false;
    } catch (error) {
      if (!hasProblem) onProblem(`cannot notify systemd: ${messageOf(error)}`);
      hasProblem = true;
      if (again && !isClosed) setTimeout(() => notify(word, true), notifyRetryMs).unref();
    }
  };
  const watchdogMs = Number(WATCHDOG_USEC ?? 0) / 1000;
  // If the event loop is blocked, this timer does not run, and systemd restarts the service.
  const timer =
    watchdogMs > 0
      ? setInterval(() => notify('WATCHDOG=1'), watchdogMs / watchdogPingsPerPeriod).unref()
      : undefined;
  return {
    ready: () => notify('READY=1', true),
    status: text => notify(`STATUS=${text.replaceAll('\n', ' ')}`),
    close: () => {
      isClosed = true;
      clearInterval(timer);
    },
  };
}
