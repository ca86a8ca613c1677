// Reads command input files, and writes keys and backups to new files.
import { open, readFile, unlink } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import { CliError, exitCode, usageError } from './exit.ts';

/** Reads a file, or standard input for `-`. @throws CliError (usage) if the file cannot be read */
export async function readInput(path: string): Promise<Buffer> {
  try {
    return path === '-' ? await buffer(process.stdin) : await readFile(path);
  } catch (error) {
    throw usageError(`cannot read ${path}: ${reasonOf(error)}`);
  }
}

/**
 * Writes a new file that only its owner can read. Never leaves an incomplete file behind.
 * @param exists exit code and hint to report if the file already exists; existing files are never overwritten
 * @throws CliError
 */
export async function writeNewFile(
  path: string,
  content: string | Uint8Array,
  exists: { readonly code: number; readonly hint: string },
): Promise<void> {
  let isNew = false;
  try {
    // wx is O_CREAT | O_EXCL, which also rejects a dangling symbolic link.
    await using file = await open(path, 'wx', 0o600);
    isNew = true;
    await file.writeFile(content);
    await file.sync();
  } catch (error) {
    if (isNew) await unlink(path);
    const { code = '' } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST')
      throw new CliError(exists.code, `${path} already exists and was not changed`, exists.hint);
    const isDenied = ['EACCES', 'EPERM'].includes(code);
    throw new CliError(
      isDenied ? exitCode.denied : exitCode.failed,
      `cannot create ${path}: ${reasonOf(error)}`,
      isDenied ? 'run the command with sudo, or choose a folder that you can write to' : '',
    );
  }
}

/** Extracts the reason from a Node.js error, such as "no such file or directory". */
function reasonOf(error: unknown): string {
  const { message } = error as Error;
  return /^E[A-Z]+: ([^,]+)/.exec(message)?.[1] ?? message;
}
