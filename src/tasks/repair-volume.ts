// Checks and repairs the file system of the replicated folders, while it is not mounted (xfs_repair(8)).
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import { problemText } from '../model/problems/catalogue.ts';
import type { InputOf, OutputOf } from '../model/tasks.ts';
import { type Command, run, stream, type Work } from './work.ts';

const findingsMax = 20;
const findingLengthMax = 200;
/** xfs_repair has changed nothing, because the log has changes that only a mount can replay. */
const dirtyLog = 2;
/** What xfs_repair says about its own progress. */
const isRoutine = /^(Phase \d|\s+- |\.*$|done$|No modify flag|Maximum metadata LSN|Format log)/;
/** What it says when it takes something away from a user. */
const isLoss =
  /disconnected (dir )?inode \d|clear(ed|ing) inode|junk(ing|ed)|zapping|truncat|bad (data|attr(ibute)?) fork|rebuilding directory|destroyed/i;

interface Pass {
  readonly exitCode: number;
  readonly findings: readonly string[];
  readonly isLossy: boolean;
}

async function xfsRepair(args: readonly string[], work: Work): Promise<Pass> {
  const findings: string[] = [];
  let isLossy = false;
  const onLine = (line: string) => {
    const [, phase] = /^Phase (\d)/.exec(line) ?? [];
    if (phase) work.progress(`phase ${phase} of 7`);
    if (isRoutine.test(line)) return;
    isLossy ||= isLoss.test(line);
    if (findings.length < findingsMax) findings.push(line.replace(/^\.+/, '').slice(0, findingLengthMax));
  };
  const exitCode = await stream(['xfs_repair', ...args], { onOutput: onLine, onError: onLine });
  return { exitCode, findings, isLossy };
}

export async function checkVolume(
  { device }: InputOf<'check-volume'>,
  work: Work,
): Promise<OutputOf<'check-volume'>> {
  return { findings: (await xfsRepair(['-n', device], work)).findings };
}

export async function repairVolume(
  input: InputOf<'repair-volume'>,
  work: Work,
): Promise<OutputOf<'repair-volume'>> {
  const { device, mayZeroLog } = input;
  const savedIn = await saveWayBack(input, work);
  const passes = [await xfsRepair([device], work)];
  const needsReplay = () => passes.at(-1)?.exitCode === dirtyLog;
  // The first pass may have mended the superblock, so that a mount works now.
  if (needsReplay() && (await replayLog(device, work))) passes.push(await xfsRepair([device], work));
  const zeroesLog = needsReplay();
  if (zeroesLog && !mayZeroLog) throw new Error(problemText('log-not-replayed'));
  if (zeroesLog) passes.push(await xfsRepair(['-L', device], work));
  const { exitCode, findings = [] } = passes.at(-1) ?? {};
  if (exitCode !== 0) throw new Error(`xfs_repair has failed: ${findings.at(-1) ?? `exit code ${exitCode}`}`);
  return { findings, savedIn, isLossy: zeroesLog || passes.some(each => each.isLossy) };
}

/** The mount is only in this task's namespace. Resolves with false if it fails. */
async function replayLog(device: string, work: Work): Promise<boolean> {
  const folder = `${work.folder}/volume`;
  mkdirSync(folder, { recursive: true });
  work.progress('replaying the log');
  const exitCode = await stream(['mount', '-t', 'xfs', '-o', 'usrquota,prjquota', device, folder], {});
  if (exitCode === 0) run(['umount', folder]);
  return exitCode === 0;
}

/**
 * Saves all that xfs_repair can change. xfs_metadump(8) needs a sound superblock; without one, only a whole copy does. Resolves with the
 * file, or with an empty text if the second copy is the only way back.
 */
async function saveWayBack(
  { device, saveAs, hasSecondCopy, hasRoomForCopy }: InputOf<'repair-volume'>,
  work: Work,
): Promise<string> {
  const unfinished = `${saveAs}.new`;
  const ways: [file: string, Command][] = [
    [`${saveAs}.metadump`, ['xfs_metadump', '-a', '-o', device, unfinished]],
  ];
  if (!hasSecondCopy && hasRoomForCopy)
    ways.push([`${saveAs}.img`, ['cp', '--sparse=always', device, unfinished]]);
  // An interrupted repair has changed the volume since.
  const [earlier] = [`${saveAs}.metadump`, `${saveAs}.img`].filter(existsSync);
  if (earlier) return earlier;
  work.progress('saving the present state');
  for (const [file, command] of ways) {
    const isSaved = (await stream(command, {})) === 0;
    if (isSaved) {
      run(['sync', unfinished]);
      renameSync(unfinished, file);
      return file;
    }
    rmSync(unfinished, { force: true });
  }
  if (!hasSecondCopy) throw new Error(problemText('no-way-back'));
  return '';
}
