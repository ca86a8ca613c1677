// `node-agent task KIND FOLDER`: runs one task for the agent (src/host/tasks.ts), and keeps its status in a file.
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { messageOf } from '../model/service-error.ts';
import { type InputOf, type OutputOf, type TaskKind, taskFiles, tasks } from '../model/tasks.ts';
import { backUp } from './backup.ts';
import { extract, listBackups, listVersions } from './catalogue.ts';
import { check } from './check.ts';
import { cleanScratch } from './clean-scratch.ts';
import { copyHome, planCopy } from './copy-home.ts';
import { countOwners } from './count-owners.ts';
import { createFolders } from './create-folders.ts';
import { writeKubeconfigs } from './kubeconfigs.ts';
import { measure } from './measure.ts';
import { move, tryMount } from './move.ts';
import { prune } from './prune.ts';
import { readQuotas, setQuotas } from './quotas.ts';
import { findOwned, renumber } from './renumber.ts';
import { repairProject } from './repair-project.ts';
import { checkVolume, repairVolume } from './repair-volume.ts';
import { forgetSecrets } from './restic.ts';
import { restore } from './restore.ts';
import { room, survey } from './survey.ts';
import { detachUserMounts, type Work } from './work.ts';

const runners: {
  readonly [Kind in TaskKind]: (input: InputOf<Kind>, work: Work) => Promise<OutputOf<Kind>>;
} = {
  'create-folders': createFolders,
  'write-kubeconfigs': writeKubeconfigs,
  measure,
  survey,
  'count-owners': countOwners,
  room,
  'clean-scratch': cleanScratch,
  'find-owned': findOwned,
  renumber,
  'plan-copy': planCopy,
  'copy-home': copyHome,
  'repair-project': repairProject,
  'try-mount': tryMount,
  move,
  'set-quotas': setQuotas,
  'read-quotas': readQuotas,
  'check-volume': checkVolume,
  'repair-volume': repairVolume,
  backup: backUp,
  check,
  prune,
  list: listBackups,
  versions: listVersions,
  extract,
  restore,
};

const progressIntervalMs = 1000;

/** Resolves when the status file has the result or the error. */
export async function runTask<Kind extends TaskKind>(kind: Kind, folder: string): Promise<void> {
  const file = `${folder}/${taskFiles.status}`;
  const save = (status: object) => {
    writeFileSync(`${file}.new`, JSON.stringify(status), { mode: 0o600 });
    renameSync(`${file}.new`, file);
  };
  let savedAtMs = Number.NEGATIVE_INFINITY;
  const progress = (text: string) => {
    if (performance.now() - savedAtMs < progressIntervalMs) return;
    savedAtMs = performance.now();
    save({ state: 'running', text });
  };
  try {
    const saved = `${folder}/${taskFiles.input}`;
    const input = tasks[kind].input.parse(JSON.parse(readFileSync(saved, 'utf8'))) as InputOf<Kind>;
    rmSync(saved);
    detachUserMounts();
    save({ state: 'done', text: '', result: await runners[kind](input, { folder, progress }) });
  } catch (error) {
    console.error(error);
    save({ state: 'failed', text: messageOf(error) });
  } finally {
    forgetSecrets(folder);
  }
}
