// Reads files on this machine as text.

import { dirname } from 'node:path';
import type { Host } from './host.ts';
import { SerialQueue } from './serial.ts';

/** Returns the content, or undefined if the file does not exist. */
export async function textOf(host: Host, path: string): Promise<string | undefined> {
  const bytes = await host.readFile(path);
  return bytes && new TextDecoder().decode(bytes);
}

/** Returns the content; empty if the file does not exist. */
export async function textOrEmpty(host: Host, path: string): Promise<string> {
  return (await textOf(host, path)) ?? '';
}

/** Enough for the last lines of any log. */
const logEndBytes = 256 * 1024;

/** Returns the last lines of a log, but nothing before the offset `from`. A log can be larger than the longest possible string. */
export async function logEnd(host: Host, path: string, from = 0): Promise<string> {
  return (await host.readEnd(path, logEndBytes, from)).text;
}

/** Returns the size of a file in bytes; 0 if it does not exist. */
export async function sizeOf(host: Host, path: string): Promise<number> {
  return (await host.readEnd(path, 0)).size;
}

/**
 * The first line of every generated file. If a file does not begin with this line, ClusterOS neither changes the file nor stops the daemon
 * that reads it. Never change this text: agents use it to recognise files written by older versions.
 */
export const confMark = '# Written by ClusterOS. Changes will be lost.';

/** Whether ClusterOS wrote this file. False if the file does not exist. */
export async function isGenerated(host: Host, path: string): Promise<boolean> {
  return (await textOrEmpty(host, path)).startsWith(confMark);
}

/** Two roles can want the same file at once, and `writeFile` has only one temporary name for each path. */
const queues = new WeakMap<Host, Map<string, SerialQueue>>();

/** Writes the files that differ, and deletes those whose text is undefined. Resolves with true if anything has changed. */
export async function keepFiles(
  host: Host,
  texts: Readonly<Record<string, string | undefined>>,
  mode = 0o644,
): Promise<boolean> {
  let hasChanged = false;
  for (const [path, text] of Object.entries(texts)) {
    const queue = queues.getOrInsert(host, new Map()).getOrInsert(path, new SerialQueue());
    if (await queue.run(() => keepFile(host, path, text, mode))) hasChanged = true;
  }
  return hasChanged;
}

async function keepFile(host: Host, path: string, text: string | undefined, mode: number): Promise<boolean> {
  if ((await textOf(host, path)) === text) return false;
  if (text !== undefined && !(await host.sizeOf(dirname(path))))
    await host.ensureFolder(dirname(path), { mode: 0o755 });
  await (text === undefined ? host.removeFile(path) : host.writeFile(path, text, { mode }));
  return true;
}
