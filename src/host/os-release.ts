// Names this machine's distribution.
import { type System, systemFrom } from '../model/releases.ts';
import { textOrEmpty } from './file-text.ts';
import type { Host } from './host.ts';

/** /etc/os-release is usually a link to the other file (os-release(5)). */
export const systemOf = async (host: Host): Promise<System> =>
  systemFrom(
    (await textOrEmpty(host, '/etc/os-release')) || (await textOrEmpty(host, '/usr/lib/os-release')),
  );
