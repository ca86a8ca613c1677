// Names this machine's distribution.
import { textOrEmpty } from './file-text.ts';
import type { Host } from './host.ts';

/** The distribution and its release, such as `debian 13` (os-release(5)). */
export async function systemOf(host: Host): Promise<string> {
  const text = await textOrEmpty(host, '/etc/os-release');
  const field = (name: string) => new RegExp(`^${name}="?([\\w.-]+)`, 'm').exec(text)?.[1];
  return `${field('ID') ?? 'linux'} ${field('VERSION_ID') ?? field('VERSION_CODENAME') ?? 'unknown'}`;
}
