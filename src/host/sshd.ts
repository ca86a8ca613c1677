// Makes sshd read its settings again.
import { textOf } from './file-text.ts';
import type { Host } from './host.ts';
import { commandTimeoutMs } from './limits.ts';
import { waitUntil } from './wait-until.ts';

/** sshd reloads its configuration on SIGHUP. */
export async function reloadSshd(host: Host): Promise<void> {
  const pid = await host.runningPid('/run/sshd.pid', 'sshd');
  if (pid === undefined) return;
  // sshd executes itself again, and ignores the signal until it has read its settings.
  const isListening = async () =>
    /^SigCgt:\s*\w*[13579bdf]$/m.test((await textOf(host, `/proc/${pid}/status`)) ?? 'SigCgt: 1');
  await waitUntil(host, { timeoutMs: commandTimeoutMs, pollMs: 50 }, isListening);
  await host.signal(pid, 'SIGHUP');
}
