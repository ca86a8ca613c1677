// Validates the settings of the backups, and says what a change of them does.
import { randomBytes } from 'node:crypto';
import { isWithin } from '../../host/mounts.ts';
import {
  automaticFolder,
  type BackupSettings,
  holderIn,
  secretKeys,
  secretOf,
  service,
  settingsFrom,
  settingsIn,
} from '../../model/backup.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import type { ClusterView } from '../../model/view.ts';
import type { SettingsValidator } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { targetProblem } from './target.ts';

type Parts = Pick<Context, 'counterparts'>;

const answerTimeoutMs = 30_000;

/** A member that does not answer may have the folder on its system disk. */
async function mayBeOnSystemDisk({ counterparts }: Parts, view: ClusterView, member: string, path: string) {
  const node = view.nodes.find(({ name }) => name === member);
  return (node && (await counterparts.ask(node, 'backup.isOnSystemDisk', { path }, answerTimeoutMs))) ?? true;
}

const isOff = ({ repository, automatic }: BackupSettings) => repository === '' && !automatic;

function placeText({ repository, automatic, member, at }: BackupSettings): string {
  if (repository !== '') return `back up to ${repository}${member && ` on ${member}`} every day at ${at}`;
  return automatic ? `back up to one of the machines every day at ${at}` : 'make no more backups';
}

function lossesOf(view: ClusterView, after: BackupSettings): readonly string[] {
  const before = settingsIn(view);
  const holder = holderIn(view);
  if (!isOff(after))
    return after.repository === '' && before.repository !== ''
      ? [`make no more backups in ${before.repository}`]
      : [];
  if (isOff(before)) return [];
  return ['make no more backups', ...(holder ? [`delete the automatic backups on ${holder.name}`] : [])];
}

export const settingsValidator = (parts: Parts): SettingsValidator => ({
  async validate(host, view, wanted, context) {
    const before = settingsIn(view);
    const after = settingsFrom(wanted);
    if ('refused' in after) return after;
    const { repository, automatic, at } = after;
    const usual = repository === before.repository ? before.member : view.self.name;
    const member = after.member || (repository.startsWith('/') ? usual : '');
    const isNew = repository !== '' && repository !== before.repository && !context?.isRestored;
    if (isNew && context?.storage === 'none')
      return { refused: problemText('backup-not-shared'), path: ['repository'] };
    if (isWithin(repository, automaticFolder))
      return { refused: problemText('target-automatic', { path: automaticFolder }), path: ['repository'] };
    const problem = isNew && member === view.self.name ? await targetProblem(host, repository) : undefined;
    if (problem !== undefined) return { refused: problem, path: ['repository'] };
    const hasRestic = view.nodes.some(({ capabilities }) => capabilities.includes('restic'));
    if (isNew && !hasRestic && !context?.packages.includes('restic'))
      return { refused: problemText('restic-missing'), path: ['repository'] };
    const password = secretOf(view, 'password');
    const createsPassword =
      repository !== '' && password === '' && !context?.isRestored && after.password === undefined;
    if (createsPassword) after.password = randomBytes(24).toString('base64url');
    const storing = (key: string) =>
      key === 'password' && createsPassword ? problemText('password-created') : `store the ${key}`;
    const isMoved = repository !== before.repository || member !== before.member;
    const given = secretKeys.filter(key => after[key] !== undefined && after[key] !== secretOf(view, key));
    const isNewFolder = isMoved && repository.startsWith('/') && !context?.isRestored;
    const isExposed = isNewFolder && (await mayBeOnSystemDisk(parts, view, member, repository));
    const isChanged = isMoved || at !== before.at || isOff(after) !== isOff(before);
    return {
      settings: {
        repository,
        // An agent of 0.3.0 refuses to edit settings that it does not know.
        ...(!automatic && { automatic }),
        member,
        at,
        sinceMs: isMoved ? Math.round(view.wallMs) : before.sinceMs,
        restoredFrom: before.restoredFrom,
      },
      secrets: Object.fromEntries(given.map(key => [`${service}/${key}`, after[key] ?? ''])),
      changes: [...(isChanged ? [placeText({ ...after, member })] : []), ...given.map(storing)],
      disruptions: [
        ...lossesOf(view, after),
        ...(isExposed ? [problemText('target-on-system-disk', { member })] : []),
        ...(password !== '' && given.includes('password') ? [problemText('password-replaced')] : []),
      ],
    };
  },
});
