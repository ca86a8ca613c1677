// Decides when the nightly backup and the weekly check start, and what `clusterctl status` says about them. Pure.
import {
  type BackupSettings,
  holderIn,
  isAutomatic,
  isPasswordFetched,
  placeIn,
  type RecordKey,
  recordOf,
  settingsIn,
  sinceMsIn,
  standingFailure,
} from '../../model/backup.ts';
import { isHolderLost, leavingHolder } from '../../model/backup-place.ts';
import { isShared } from '../../model/home.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { sizeText } from '../../model/text.ts';
import { settingsIn as userSettingsIn } from '../../model/users.ts';
import type { ClusterView } from '../../model/view.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
/** A little less than a week, so that the check does not slip to the next night. */
const checkIntervalMs = 7 * dayMs - 6 * hourMs;
const backupAgeMsMax = 36 * hourMs;
const checkAgeMsMax = 9 * dayMs;
/** A cluster that is being set up gets its machines and its storage first. A backup would hold up their changes, and find no files. */
const setupMs = 2 * hourMs;

/** A time in the future was recorded by a clock that was wrong. It says nothing, and must not hold the backups up until it comes. */
const ifPast = (atMs: number | undefined, nowMs: number) =>
  atMs !== undefined && atMs <= nowMs + hourMs ? atMs : undefined;

/**
 * Whether a backup should start, in this machine's time zone. A night that was missed is made up for.
 * @param failedAtMs set if the last attempt has failed. It is tried again after an hour
 */
export function isDue(
  { at, sinceMs }: Pick<BackupSettings, 'at' | 'sinceMs'>,
  {
    doneAtMs,
    failedAtMs,
  }: { readonly doneAtMs: number | undefined; readonly failedAtMs: number | undefined },
  nowMs: number,
): boolean {
  if (failedAtMs !== undefined) return nowMs - (ifPast(failedAtMs, nowMs) ?? 0) >= hourMs;
  const [hours = 0, minutes = 0] = at.split(':').map(Number);
  const todayMs = new Date(nowMs).setHours(hours, minutes, 0, 0);
  const lastMs = doneAtMs === undefined ? sinceMs : doneAtMs;
  return (ifPast(lastMs, nowMs) ?? 0) < (todayMs <= nowMs ? todayMs : todayMs - dayMs);
}

/** What only the member that starts the automatic backup knows. */
export interface Watch {
  /** For how long it has seen the cluster with shared folders and without a repository. */
  readonly watchedMs: number;
  /** Whether it should have the backups, and they are gone. */
  readonly isEmpty: boolean;
}

export function isBackupDue(view: ClusterView, { watchedMs, isEmpty }: Watch): boolean {
  const { at } = settingsIn(view);
  const times = {
    doneAtMs: recordOf(view, 'done')?.atMs,
    failedAtMs: standingFailure(view, 'failed', 'done')?.atMs,
  };
  const isDueSince = (sinceMs: number) => isDue({ at, sinceMs }, times, view.wallMs);
  if (leavingHolder(view)) return true;
  if (!isAutomatic(view) || times.failedAtMs !== undefined) return isDueSince(sinceMsIn(view));
  if (placeIn(view)) return isHolderLost(view) || isEmpty || times.doneAtMs === undefined || isDueSince(0);
  const hasChosenTime = view.settings.backup !== undefined;
  return watchedMs >= setupMs || (hasChosenTime && isDueSince(view.wallMs - watchedMs));
}

const ageOf = (view: ClusterView, key: RecordKey) => {
  const atMs = ifPast(recordOf(view, key)?.atMs, view.wallMs);
  return atMs === undefined ? undefined : view.wallMs - atMs;
};

/** The record of the last check if it has failed; undefined if a check has passed since. */
export const checkFailure = (view: ClusterView) => standingFailure(view, 'check-failed', 'checked');

export const isCheckDue = (view: ClusterView): boolean =>
  checkFailure(view) !== undefined || (ageOf(view, 'checked') ?? checkIntervalMs) >= checkIntervalMs;

/** Changes once an hour. */
function coarseAgeText(ms: number): string {
  const hours = Math.floor(ms / hourMs);
  return hours < 1 ? 'less than an hour' : hours < 72 ? `${hours} h` : `${Math.floor(hours / 24)} days`;
}

/** Set if the last backup has left out files for lack of room. */
export function cutProblem(view: ClusterView): Problem | undefined {
  const { cutFiles, cutBytes, fileBytesMax } = recordOf(view, 'done')?.fields ?? {};
  if (cutFiles === undefined) return undefined;
  const [size = '', total = ''] = [fileBytesMax, cutBytes].map(each => sizeText(Number(each)));
  return newProblem('backup-cut', { files: Number(cutFiles), size, total });
}

function reachText(view: ClusterView): string {
  const holder = holderIn(view)?.name;
  const where = holder === undefined ? 'it starts by itself' : `it is on ${holder}`;
  return `${where}, and protects against mistakes, not against a fire`;
}

/** Describes the latest backup and the latest check. */
export function summaryOf(view: ClusterView): {
  readonly problems: readonly Problem[];
  readonly detail: string;
} {
  const backupAgeMs = ageOf(view, 'done');
  const checkAgeMs = ageOf(view, 'checked');
  const hasBegun = !isAutomatic(view) || placeIn(view) !== undefined;
  const sinceMs = hasBegun ? view.wallMs - sinceMsIn(view) : 0;
  const failure = standingFailure(view, 'failed', 'done');
  const failedCheck = checkFailure(view);
  const { omitted = '' } = recordOf(view, 'done')?.fields ?? {};
  const elsewhere = userSettingsIn(view)
    .users.filter(({ home }) => !isShared(home))
    .map(({ name }) => name);
  const problems = [
    failure && newProblem('backup-failed', { cause: String(failure.fields.text) }),
    failedCheck && newProblem('backup-unreadable', { cause: String(failedCheck.fields.text) }),
    omitted !== '' && newProblem('backup-omits', { what: String(omitted) }),
    (backupAgeMs ?? sinceMs) >= backupAgeMsMax &&
      newProblem('backup-old', { age: coarseAgeText(backupAgeMs ?? sinceMs) }),
    (checkAgeMs ?? sinceMs) >= checkAgeMsMax && newProblem('backup-unchecked'),
    cutProblem(view),
    !isAutomatic(view) && !isPasswordFetched(view) && newProblem('password-unsaved'),
  ].filter(each => typeof each === 'object');
  const parts = [
    backupAgeMs === undefined
      ? 'there is no backup yet'
      : `the last backup is ${coarseAgeText(backupAgeMs)} old`,

    !failedCheck &&
      backupAgeMs !== undefined &&
      (checkAgeMs === undefined ? 'not read back yet' : `read back ${coarseAgeText(checkAgeMs)} ago`),
    isAutomatic(view) && reachText(view),
    elsewhere.length > 0 && `the homes of ${elsewhere.join(', ')} are not in /cluster, and have no backup`,
  ];
  return { problems, detail: parts.filter(Boolean).join('; ') };
}
