// Downloads the public key of an apt repository.
import { note, type Shell } from './shell.ts';

/** @throws Error if the download fails, or if somebody on the network could have changed it */
export async function downloadKey(shell: Shell, url: string): Promise<Buffer> {
  if (!url.startsWith('https:')) throw new Error('a key cannot be trusted over plain http');
  note(shell, `downloading ${url}`);
  const [{ realHost }, { fetchOutside }] = await Promise.all([
    import('../host/host.ts'),
    import('../host/proxy.ts'),
  ]);
  const response = await fetchOutside(realHost(), url, { signal: AbortSignal.timeout(30_000) });
  if (!response.ok) throw new Error(`HTTP status ${response.status}`);
  return Buffer.from(await response.arrayBuffer());
}
