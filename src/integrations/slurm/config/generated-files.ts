// Writes files that ClusterOS generates, and recognises them later. Files that an operator has written are never changed.
import { textOf } from '../../../host/file-text.ts';
import type { Host } from '../../../host/host.ts';

export interface GeneratedFile {
  readonly path: string;
  readonly text: string;
  readonly mode: number;
}

/**
 * Whether ClusterOS wrote this text. The marker is on the first line, or after the `#!` line in a script. Never change the marker: agents
 * use it to recognise files written by older versions.
 */
export function isOurs(text: string): boolean {
  return /^(#!.*\n)?(#|--) Written by ClusterOS/.test(text);
}

/** Writes a file, unless it is up to date or belongs to an operator. Resolves with true if the file was written. */
export async function generate(host: Host, { path, text, mode }: GeneratedFile): Promise<boolean> {
  const present = await textOf(host, path);
  if (present === text || (present !== undefined && !isOurs(present))) return false;
  await host.writeFile(path, text, { mode });
  return true;
}
