// Detects this machine's init system.
import { textOf } from './file-text.ts';
import type { Host } from './host.ts';

export async function hasSystemd(host: Host): Promise<boolean> {
  return (await textOf(host, '/proc/1/comm'))?.trim() === 'systemd';
}
