// Checks new SLURM settings before they are committed: whether SLURM accepts them, what they change, and which jobs they would terminate.

import type { Host } from '../../../host/host.ts';
import { problemText } from '../../../model/problems/catalogue.ts';
import { accountingPackages } from '../../../model/releases.ts';
import type { Refused } from '../../../model/schema.ts';
import {
  changesBetween,
  defaultSettings,
  fifoLine,
  type SlurmSettings,
  settingsFrom,
  settingsIn,
  wantsAccounting,
} from '../../../model/slurm.ts';
import { hasTags } from '../../../model/tags.ts';
import { countText } from '../../../model/text.ts';
import type { ClusterView, Decision } from '../../../model/view.ts';
import type { SettingsValidator } from '../../../reconcile/controller.ts';
import { squeue } from '../commands.ts';
import { service } from '../names.ts';
import {
  canAccount,
  controllerAssignment,
  controllerCandidates,
  controllerNode,
  isControllerReady,
} from '../plan/candidates.ts';
import { faultIn } from './conf-check.ts';
import { confines } from './node-conf.ts';
import { partitionsOf, type SlurmPartition } from './partitions.ts';
import { ownKeyIn, slurmConfText } from './slurm-conf.ts';

export const settingsValidator: SettingsValidator = {
  async validate(host, view, wanted, context) {
    const settings = settingsFrom(wanted);
    if ('refused' in settings) return settings;
    const refusal = await refusalOf(host, view, settings, context?.packages ?? []);
    if (refusal) return refusal;
    const before = settingsIn(view);
    const kept = new Map(partitionsOf(settings, true).map(each => [each.name, JSON.stringify(each.tags)]));
    const touched = partitionsOf(before, true).filter(
      ({ name, tags }) => kept.get(name) !== JSON.stringify(tags),
    );
    const endsAccounting = wantsAccounting(before) && !wantsAccounting(settings);
    return {
      settings,
      changes: changesBetween(before, settings),
      disruptions: [
        ...(await endedJobs(host, view, touched, settings)),
        ...(endsAccounting
          ? ['turn off the accounting, and with it the history of jobs, fair share and the limits of users']
          : []),
      ],
    };
  },
  retagged(host, view, next) {
    const settings = settingsIn(view);
    const shrinking = partitionsOf(settings, true).filter(({ tags }) =>
      view.nodes.some((node, at) => hasTags(node, tags) && !hasTags(next.nodes[at] ?? node, tags)),
    );
    return endedJobs(host, view, shrinking, settings);
  },
};

/** Why SLURM cannot use these settings; undefined if it can. @param packages what every member is about to install */
async function refusalOf(
  host: Host,
  view: ClusterView,
  settings: SlurmSettings,
  packages: readonly string[],
): Promise<Refused | undefined> {
  const own = ownKeyIn(settings);
  if (own !== undefined)
    return { refused: `${own} is managed by ClusterOS and cannot be set`, path: ['extra'] };
  const isComing = packages.includes('slurmdbd') && packages.some(name => name.startsWith('mariadb-server'));
  const unable = settings.accounting.enabled && !isComing ? withoutAccounting(view) : [];
  if (unable.length > 0)
    return {
      refused: problemText('accounting-not-installed', {
        names: unable.join(', '),
        packages: accountingPackages.join(' '),
      }),
      path: ['accounting'],
    };
  const controllers = [{ hostName: 'localhost', ip: '127.0.0.1' }];
  const conf = slurmConfText({
    clusterName: view.clusterName,
    controllers,
    settings,
    confines: confines(view),
    local: '',
  });
  const fault = await faultIn(host, conf);
  if (fault === undefined) return undefined;
  const line = settings.extra.findIndex(each => fault.includes(each.split('=')[0] ?? each));
  return { refused: `SLURM rejected these settings: ${fault}`, path: line < 0 ? [] : ['extra', line] };
}

/** Names the controller candidates if none of them has the accounting software. Otherwise, the controller goes to one that has. */
function withoutAccounting(view: ClusterView): readonly string[] {
  const wanted = { ...settingsIn(view), accounting: { ...defaultSettings.accounting, enabled: true } };
  const settings = { ...view.settings, [service]: { version: 0, settings: wanted } };
  const candidates = controllerCandidates({ ...view, settings });
  return candidates.some(canAccount) ? [] : candidates.map(({ name }) => name);
}

/** Turns on accounting before SLURM starts for the first time, unless an operator has changed the settings. */
export function accountingFromStart(view: ClusterView, isFifo = false): Decision[] {
  const isNew = !controllerAssignment(view) && !view.settings[service];
  if (!isNew || controllerCandidates(view).length === 0) return [];
  const start = withoutAccounting(view).length === 0 ? { enabled: true } : { pending: true };
  const accounting = { ...defaultSettings.accounting, ...start };
  const settings = { ...defaultSettings, accounting, extra: isFifo ? [fifoLine] : [] };
  return [{ kind: 'configure', service, settings }];
}

/** Turns on an accounting that is pending, once the controller serves on a member that can run it. */
export function pendingAccounting(view: ClusterView): Decision[] {
  const settings = settingsIn(view);
  const holder = controllerNode(view);
  const { pending, ...accounting } = settings.accounting;
  if (!pending || !holder || !canAccount(holder) || !isControllerReady(view)) return [];
  return [
    {
      kind: 'configure',
      service,
      from: view.settings[service]?.version ?? 0,
      settings: { ...settings, accounting: { ...accounting, enabled: true } },
    },
  ];
}

/**
 * Lists the jobs that the change might terminate. SLURM 22.05 terminates all jobs in a removed partition, and can also terminate jobs when
 * a partition's set of machines changes.
 */
async function endedJobs(
  host: Host,
  view: ClusterView,
  touched: readonly SlurmPartition[],
  after: SlurmSettings,
): Promise<readonly string[]> {
  if (touched.length === 0 || !controllerAssignment(view)) return [];
  const queue = await squeue(host, '--all', '--format', '%P').catch(() => undefined);
  if (queue === undefined) return [problemText('queue-unknown')];
  const queued = queue.split(/[\s,]+/);
  return touched.flatMap(({ name }) => {
    const count = queued.filter(each => each === name).length;
    const what = partitionsOf(after, true).some(each => each.name === name)
      ? 'whose set of machines will change'
      : 'which is being removed';
    return count === 0 ? [] : [`terminate ${countText(count, 'job')} in partition ${name}, ${what}`];
  });
}
