// Imports the files on the settings partition: installs each valid file, wipes the original and writes reports. No other module writes to
// the partition.
import { execFile } from 'node:child_process';
import { appendFile, open, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { textOrEmpty } from '../../host/file-text.ts';
import { type Host, syncFolder } from '../../host/host.ts';
import type { Act, Problem } from '../exit.ts';
import { settingsBytesMax } from '../limits.ts';
import {
  clusterKeyProblem,
  contentProblem,
  type ImportedFile,
  importedFiles,
  nodeYamlProblem,
  problemsFile,
  sorted,
  takenFile,
  targets,
  textFrom,
  wipePrefix,
  wipeRestFile,
} from './files.ts';
import { agentTimeoutMs, freeSpaceBytesMax } from './limits.ts';
import { withSshKeys } from './ssh-keys.ts';

/** Folder for temporary files. /run is in memory, so no secrets are left on disk if the program crashes. */
export const runFolder = '/run/import-settings';

export interface Imported {
  /** Rejected files, with the reason for each. These remain on the partition. */
  readonly refused: readonly (Problem & { readonly name: string })[];
  readonly unknown: readonly string[];
}

/** @param folder where the partition is mounted */
export async function importSettings(host: Host, folder: string, act: Act): Promise<Imported> {
  const entries = await readdir(folder, { withFileTypes: true });
  const { found, leftovers, unknown } = sorted(
    entries.map(entry => (entry.isDirectory() ? `${entry.name}/` : entry.name)).sort(),
  );
  const taken: string[] = [];
  const refused: (Problem & { name: string })[] = [];
  const wiped = leftovers.filter(name => name !== wipeRestFile);
  for (const [kind, names] of found) {
    const [name = ''] = names;
    const text =
      names.length > 1
        ? { why: `appears ${names.length} times (${names.join(', ')})`, fix: 'keep only one of these files' }
        : await newText(host, kind, join(folder, name));
    if (typeof text !== 'string') {
      for (const each of names) refused.push({ name: each, ...text });
      continue;
    }
    const path = targets[kind];
    const isNew = text !== (await textOrEmpty(host, path));
    if (isNew) await act(`write ${path}`, () => install(host, path, text));
    taken.push(`${name}: ${isNew ? '' : 'already '}installed as ${path}`);
    wiped.push(name);
  }
  for (const name of wiped)
    await act(`overwrite and delete ${name} on the partition`, () => wipe(folder, name));
  if (wiped.length > 0 || leftovers.length > 0)
    await act('overwrite the free space of the partition', () => wipeFreeSpace(folder));
  if (taken.length > 0) await act(`write ${takenFile}`, () => reportTaken(folder, taken));
  const problems = problemsText(refused, unknown);
  const file = join(folder, problemsFile);
  // Do not write to the partition if nothing has changed.
  if (problems !== (await readFile(file, 'utf8').catch(() => '')))
    await act(`${problems === '' ? 'delete' : 'write'} ${problemsFile}`, () =>
      problems === '' ? rm(file) : writeFile(file, problems),
    );
  return { refused, unknown };
}

/** Returns the content to install, or the reason why the file cannot be imported. */
async function newText(host: Host, kind: ImportedFile, path: string): Promise<string | Problem> {
  // A damaged file must not abort the import, or the secrets in the other files would stay on the stick.
  const bytes = await startOf(path).catch(() => undefined);
  if (bytes === undefined) return { why: 'cannot be read', fix: 'copy the file to the stick again' };
  const text = textFrom(bytes);
  if (typeof text !== 'string') return text;
  const problem = kind === 'node.yaml' ? await nodeYamlVerdict(host, text) : contentProblem(kind, text);
  if (problem !== undefined) return problem;
  const now = await textOrEmpty(host, targets[kind]);
  if (kind === 'authorized_keys') return withSshKeys(now, text);
  // An invalid key on the machine is safe to replace because no cluster can be using it.
  if (kind !== 'cluster.key' || clusterKeyProblem(now) !== undefined) return text;
  if (now.trim() === text.trim()) return now;
  return {
    why: `differs from the cluster key that this machine already has (${targets[kind]})`,
    fix: `delete this file. To move the machine to another cluster, run "clusterctl member remove" in its current cluster. Then delete ${targets[kind]} and /var/lib/clusteros on the machine, and reboot`,
  };
}

/** Reads up to one byte past the size limit, so that the caller can detect a file that is too large. */
async function startOf(path: string): Promise<Uint8Array> {
  await using file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(settingsBytesMax + 1));
  return buffer.subarray(0, bytesRead);
}

/** Runs the agent to validate node.yaml. Returns undefined if the file is valid. */
async function nodeYamlVerdict(host: Host, text: string): Promise<Problem | undefined> {
  const file = `${runFolder}/node.yaml`;
  await host.ensureFolder(runFolder, { mode: 0o700 });
  await host.writeFile(file, text, { mode: 0o600 });
  try {
    const args = ['info', '--config', file, '--output', 'json'];
    const { exitCode: code, stderr } = await host.run('node-agent', args, { timeoutMs: agentTimeoutMs });
    if (code === 0) return undefined;
    if (code === 2) return nodeYamlProblem(stderr);
    return {
      why: `cannot be checked: "node-agent info" failed with exit code ${code}`,
      fix: 'check that node-agent is installed, then run "import-settings" again',
    };
  } finally {
    await host.removeFile(file);
  }
}

async function install(host: Host, path: string, text: string): Promise<void> {
  const folder = dirname(path);
  // Keep an existing folder's permissions: the Debian package creates /etc/clusteros with a different mode.
  if ((await host.listFolder(folder)).length === 0) await host.ensureFolder(folder, { mode: 0o700 });
  await host.writeFile(path, text, { mode: 0o600 });
}

/** Overwrites the file before deleting it. Otherwise, anyone who finds the stick could recover the deleted key. */
async function wipe(folder: string, name: string): Promise<void> {
  // Create the filler file now. If the power fails, the next run finds this file and overwrites the free space.
  await writeFile(join(folder, wipeRestFile), '');
  // Rename the file first, so that a later run never imports a partly wiped file.
  const path = join(folder, name.startsWith(wipePrefix) ? name : `${wipePrefix}${name}`);
  await rename(join(folder, name), path);
  await syncFolder(folder);
  // shred also overwrites the rest of the last block, which may contain data from an older, longer version of the file.
  await promisify(execFile)('shred', ['--iterations=0', '--zero', path]);
  await rm(path);
}

/**
 * Overwrites the free space, which may still contain old copies of the files. Some text editors save by writing a new file and deleting the
 * old one, which leaves the old content on the disk.
 */
async function wipeFreeSpace(folder: string): Promise<void> {
  const path = join(folder, wipeRestFile);
  const zeros = Buffer.alloc(2 ** 20);
  await using file = await open(path, 'w');
  try {
    for (let bytes = 0; bytes < freeSpaceBytesMax; bytes += zeros.length) await file.write(zeros);
  } catch (error) {
    // ENOSPC means that all free space has been overwritten.
    if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
  }
  await file.sync();
  await rm(path);
}

/** Joins lines with CRLF because old versions of Windows Notepad do not recognise other line endings. */
const page = (lines: readonly string[]) => lines.map(line => `${line}\r\n`).join('');

async function reportTaken(folder: string, taken: readonly string[]): Promise<void> {
  const path = join(folder, takenFile);
  const when = `${new Date().toISOString().slice(0, 16).replace('T', ' ')} UTC`;
  const head =
    "The machine has imported these files and deleted them from this stick. The times come from the machine's clock and may be wrong.";
  const isNew = (await readFile(path, 'utf8').catch(() => '')) === '';
  await appendFile(path, page([...(isNew ? [head, ''] : []), ...taken.map(line => `${when}  ${line}`)]));
}

function problemsText(refused: Imported['refused'], unknown: readonly string[]): string {
  const lines = refused.flatMap(({ name, why, fix }) => [`${name}: ${why}`, `  what to do: ${fix}`, '']);
  if (lines.length > 0) lines.unshift('These files were not imported and remain on this stick:', '');
  if (unknown.length > 0)
    lines.push(`Only ${importedFiles.join(', ')} are imported. These files were ignored:`, ...unknown);
  return page(lines);
}
