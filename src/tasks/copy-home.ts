// Copies the home that a person had on one machine into her shared one, with her own rights. Nothing that she has there is replaced.
import { linkSync, renameSync, rmdirSync, unlinkSync, writeFileSync } from 'node:fs';
import { untraceable } from '../host/untraceable.ts';
import { sharedFolder } from '../model/home.ts';
import type { InputOf, OutputOf } from '../model/tasks.ts';
import { Folder, namesIn } from './folder.ts';
import { isFromSkeleton } from './merge.ts';
import { codeOf, isStorageError, stream, topOf, type Work } from './work.ts';

/** Exists in a home that has got a former one. Two homes must not be mixed: two folders named .git would both be broken. */
const mark = '.copied-home';
/** "Partial transfer due to error", and "due to vanished source files" (rsync(1)). */
const partialCodes = [23, 24];

type Input = InputOf<'copy-home'>;

function openHome({ shared, account, to }: Input): Folder {
  using top = Folder.open(topOf(shared), account);
  return top.descend(namesIn(to.slice(sharedFolder.length)));
}

function freeFolder(home: Folder, member: string): string {
  let name = `from-${member}`;
  for (let number = 2; home.entry(name); number++) name = `from-${member}-${number}`;
  return name;
}

/** Answers with the folder that the copy will have. */
export async function planCopy(input: Input): Promise<string> {
  using home = openHome(input);
  return home.entry(mark) ? `${input.to}/${freeFolder(home, input.member)}` : input.to;
}

export async function copyHome(input: Input, work: Work): Promise<OutputOf<'copy-home'>> {
  using home = openHome(input);
  // An interrupted copy continues here.
  const partial = `.from-${input.member}.partial`;
  const skipped = await fetch(input, `${input.to}/${partial}`, work);
  const name = freeFolder(home, input.member);
  home.act(() => renameSync(home.at(partial), home.at(name)));
  const isFirst = attempt(() =>
    home.act(() => writeFileSync(home.at(mark), '', { flag: 'wx', mode: 0o600 })),
  );
  if (isFirst) promote(home, name);
  const isEmpty = isFirst && attempt(() => home.act(() => rmdirSync(home.at(name))));
  return { isFirst, folder: isEmpty ? '' : `${input.to}/${name}`, ...skipped };
}

/** Returns false if a name is taken. */
function attempt(act: () => void): boolean {
  try {
    act();
    return true;
  } catch (error) {
    if (!['EEXIST', 'ENOTEMPTY', 'ENOTDIR'].includes(codeOf(error))) throw error;
    return false;
  }
}

/** Moves each entry whose name is free up into the home. A file that is still as it came from /etc/skel gives way. */
function promote(home: Folder, folder: string): void {
  using copy = home.child(folder);
  for (const name of copy.names()) {
    const from = copy.at(name);
    const to = home.at(name);
    const isFolder = copy.entry(name)?.isDirectory();
    if (!home.entry(name) && !isFolder) {
      // Unlike rename(2), link(2) never replaces a file that she has just created.
      if (attempt(() => home.act(() => linkSync(from, to)))) copy.act(() => unlinkSync(from));
    } else if (!home.entry(name) || (!isFolder && isFromSkeleton(home, name)))
      attempt(() => home.act(() => renameSync(from, to)));
    else if (isFromSkeleton(copy, name)) copy.act(() => unlinkSync(from));
  }
}

/** Resolves with the number of entries that she cannot read, or that the storage cannot take, and with the first cause. */
async function fetch({ account, from }: Input, into: string, work: Work) {
  const user = [
    ...untraceable,
    `--reuid=${account.uid}`,
    `--regid=${account.gids[0]}`,
    `--groups=${account.gids}`,
  ];
  // The former home may have let everybody in.
  const options = [
    '--archive',
    '--hard-links',
    '--sparse',
    '--one-file-system',
    '--fsync',
    '--chmod=Dgo=',
    '--exclude=/.cache',
  ];
  const result = { skipped: 0, cause: '' };
  let count = 0;
  let failure: string | undefined;
  const exitCode = await stream(
    ['setpriv', ...user, 'rsync', ...options, '--out-format=.', `${from}/`, `${into}/`],
    {
      cwd: '/',
      onOutput: () => work.progress(`${++count} files`),
      onError(line) {
        if (line.startsWith('rsync error:')) return;
        const cause = line.startsWith('filename overflows')
          ? 'File name too long'
          : line.replace(/.*: | \(\d+\)$/g, '');
        if (isStorageError(cause)) failure ||= cause;
        result.skipped += 1;
        result.cause ||= cause;
      },
    },
  );
  const hasFinished = exitCode === 0 || partialCodes.includes(exitCode);
  if (failure || !hasFinished)
    throw new Error(
      `cannot copy the files: ${failure || result.cause || 'rsync was killed'}. A repetition continues with ${into}`,
    );
  return result;
}
