// Turns an argument into an absolute path for the API. Node.js has replaced the bytes that are not UTF-8, but the kernel still has them.
import { readFileSync, readlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { bytesOf, escapedPath, rawOf } from '../host/raw-paths.ts';

export function exactPath(given: string): string {
  const path = resolve(given);
  if (!path.includes('\uFFFD')) return escapedPath(rawOf(path));
  const words = readFileSync('/proc/self/cmdline', 'latin1').split('\0');
  const values = words.map(word => word.replace(/^--\w+=/, ''));
  const raw = values.find(each => bytesOf(each).toString() === given);
  return raw === undefined ? path : escapedPath(resolve(readlinkSync('/proc/self/cwd', 'latin1'), raw));
}
