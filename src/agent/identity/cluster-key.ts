// Reads the cluster key: 32 random bytes, base64-encoded and shared by all nodes. On a new machine, the key file can contain a ticket
// instead. Tickets are single-use and short-lived.
import { readFile, stat } from 'node:fs/promises';
import { newProblem, wordsOf } from '../../model/problems/catalogue.ts';
import { exitCode, StartError } from '../start-error.ts';

export const clusterKeyBytes = 32;
/** Prefix of a ticket. The rest of the ticket has the same format as a cluster key. */
export const ticketPrefix = 'ticket:';

export interface KeyFile {
  readonly key: Uint8Array;
  /** True if `key` is a ticket, which this node can exchange for the cluster key. */
  readonly isTicket: boolean;
}

/**
 * Reads the cluster key or the ticket from `path`.
 * @throws StartError if the file is missing, readable by others, or not 32 bytes in base64
 */
export async function readClusterKey(path: string): Promise<KeyFile> {
  let mode: number;
  let text: string;
  try {
    ({ mode } = await stat(path));
    text = await readFile(path, 'utf8');
  } catch (error) {
    const { code = 'unknown error' } = error as NodeJS.ErrnoException;
    const problems: Readonly<Record<string, readonly [string, string]>> = {
      ENOENT: [
        'is missing',
        `${wordsOf(newProblem('no-cluster')).fix}. If this machine has joined before, copy the key from a machine of the cluster`,
      ],
      EACCES: ['cannot be read', 'start the agent as root or as the owner of the file'],
    };
    const [problem, fix] = problems[code] ?? [
      `cannot be read (${code})`,
      'specify the key file with --cluster-key',
    ];
    throw new KeyFileError(
      `cluster key ${path} ${problem}`,
      fix,
      code === 'EACCES' ? exitCode.denied : exitCode.usage,
    );
  }
  if ((mode & 0o077) !== 0) {
    const shown = (mode & 0o777).toString(8).padStart(4, '0');
    throw new KeyFileError(
      `cluster key ${path} can be read by others (mode ${shown})`,
      `run "chmod 0600 ${path}"`,
    );
  }
  const isTicket = text.startsWith(ticketPrefix);
  const trimmed = text.slice(isTicket ? ticketPrefix.length : 0).trim();
  const key = Buffer.from(trimmed, 'base64');
  if (key.length !== clusterKeyBytes || key.toString('base64') !== trimmed) {
    const what =
      trimmed === ''
        ? 'is empty'
        : `has ${trimmed.length} characters, but must be ${clusterKeyBytes} bytes in base64 (44 characters)`;
    throw new KeyFileError(
      `cluster key ${path} ${what}`,
      'copy the whole file from a machine of the cluster',
    );
  }
  return { key: new Uint8Array(key), isTicket };
}

export class KeyFileError extends StartError {
  readonly problem: string;
  readonly fix: string;

  constructor(problem: string, fix: string, code: number = exitCode.usage) {
    super(`${problem}: ${fix}`, code);
    this.problem = problem;
    this.fix = fix;
  }
}
