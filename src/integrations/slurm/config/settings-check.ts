// Checks new SLURM settings before they are committed: whether SLURM accepts them, what they change, and which jobs they would terminate.

import type { Host } from '../../../host/host.ts';
import { counted } from '../../../model/counted.ts';
import { readable } from '../../../model/schema.ts';
import { changesBetween, defaultSettings, type SlurmSettings, settingsFrom } from '../../../model/slurm.ts';
import type { ClusterView, Decision } from '../../../model/view.ts';
import type { SettingsChecker } from '../../../reconcile/controller.ts';
import { squeue } from '../commands.ts';
import { service } from '../names.ts';
import { controllerAssignment, controllerCandidates } from '../plan/candidates.ts';
import { faultIn } from './conf-check.ts';
import { settingsIn } from './node-resources.ts';
import { ownKeyIn, slurmConfText } from './slurm-conf.ts';

export const settingsChecker: SettingsChecker = {
  inForce: decided => readable(decided ? settingsFrom(decided.settings) : defaultSettings),

  async judge(host, view, wanted) {
    const settings = settingsFrom(wanted);
    if ('refused' in settings) return settings;
    const refused = await rejectionReason(host, view, settings);
    if (refused !== '') return { refused };
    const before = settingsIn(view);
    return {
      settings: decidedText(settings),
      changes: changesBetween(before, settings),
      harms: await harmsOf(host, view, { before, after: settings }),
    };
  },
};

/** Why SLURM cannot use these settings; empty if it can. */
async function rejectionReason(host: Host, view: ClusterView, settings: SlurmSettings): Promise<string> {
  const own = ownKeyIn(settings);
  if (own !== undefined) return `extra: ${own} is managed by ClusterOS and cannot be set`;
  const unable = settings.accounting.enabled ? withoutAccounting(view) : [];
  if (unable.length > 0)
    return `accounting: slurmdbd or MariaDB is not installed on ${unable.join(', ')}; run "clusterctl package add slurmdbd mariadb-server"`;
  const controllers = [{ hostName: 'localhost', ip: '127.0.0.1' }];
  const conf = slurmConfText({ clusterName: view.clusterName, controllers, settings, local: '' });
  const fault = await faultIn(host, conf);
  return fault === '' ? '' : `SLURM rejected these settings: ${fault}`;
}

/** Names of controller candidates that do not have the accounting software installed. */
function withoutAccounting(view: ClusterView): readonly string[] {
  return controllerCandidates(view)
    .filter(({ capabilities: can }) => can.includes('slurm-controller') && !can.includes('slurm-accounting'))
    .map(({ name }) => name);
}

/**
 * Turns on accounting before SLURM starts for the first time, if every controller candidate can run it and no operator has changed the
 * settings.
 */
export function accountingFromStart(view: ClusterView): Decision[] {
  const isNew = !controllerAssignment(view) && !view.settings[service];
  if (!isNew || controllerCandidates(view).length === 0 || withoutAccounting(view).length > 0) return [];
  const settings = { ...defaultSettings, accounting: { ...defaultSettings.accounting, enabled: true } };
  return [{ kind: 'configure', service, settings: decidedText(settings) }];
}

/**
 * The settings to save in the cluster state. Omits default values, because a single unrecognised setting makes older versions of ClusterOS
 * reject all the settings.
 */
function decidedText(settings: SlurmSettings): Readonly<Record<string, unknown>> {
  const isUsual = ([key, value]: [string, unknown]) =>
    key !== 'partitions' &&
    JSON.stringify(value) === JSON.stringify(defaultSettings[key as keyof SlurmSettings]);
  return Object.fromEntries(Object.entries(settings).filter(entry => !isUsual(entry)));
}

/**
 * Lists the jobs that the change might terminate. SLURM 22.05 terminates all jobs in a removed partition, and can also terminate jobs when
 * a partition's set of machines changes.
 */
async function harmsOf(
  host: Host,
  view: ClusterView,
  { before, after }: { readonly before: SlurmSettings; readonly after: SlurmSettings },
): Promise<readonly string[]> {
  const kept = new Map(after.partitions.map(each => [each.name, JSON.stringify(each.tags)]));
  const touched = before.partitions.filter(({ name, tags }) => kept.get(name) !== JSON.stringify(tags));
  if (touched.length === 0 || !controllerAssignment(view)) return [];
  const queue = await squeue(host, '--all', '--format', '%P').catch(() => undefined);
  if (queue === undefined)
    return [
      'an unknown number of jobs, because the queue cannot be read (run the command on a node where "squeue" works)',
    ];
  const queued = queue.split(/[\s,]+/);
  return touched.flatMap(({ name }) => {
    const count = queued.filter(each => each === name).length;
    const what = kept.has(name) ? 'whose set of machines will change' : 'which is being removed';
    return count === 0 ? [] : [`${counted(count, 'job')} in partition ${name}, ${what}`];
  });
}
