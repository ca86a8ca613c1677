// Asks all copies whether they agree, and says when they do not. This is also the proof that this member's copy responds.
import type { Host } from '../../host/host.ts';
import { isHere } from '../../model/drains.ts';
import { copyHas, storageMembers, storageReport } from '../../model/home.ts';
import { hasCondition, type ServiceReport, withConditions } from '../../model/report.ts';
import { messageOf, oneLine } from '../../model/service-error.ts';
import type { ClusterView } from '../../model/view.ts';
import { type HealStatus, healStatus } from './gluster.ts';
import { files } from './names.ts';

/** After this long, copies that differ are a problem. GlusterFS heals every 30 s, and the member looks every 10 s. */
const healPatienceMs = 180_000;
/** The query fails for a moment while a copy starts. */
const failedQueriesMax = 4;

export const splitBrain = {
  reason: 'split-brain',
  detail:
    'some files in /cluster cannot be used because their copies contradict each other: run "clusterctl home repair"',
};

/** Whether this copy has changes that another one lacks. Starts no program. */
export const hasPendingHeals = async (host: Host) =>
  (await host.listFolder(`${files.copy}/.glusterfs/indices/xattrop`)).some(
    name => !name.startsWith('xattrop'),
  );

export class Comparison {
  #failedQueries = 0;
  /** When the copies were first seen to differ, although all members were there. */
  #differingSinceMs: number | undefined;

  /** Returns the report of a copy with the result of a new comparison. @param ask runs the query */
  async addTo(
    host: Host,
    view: ClusterView,
    report: ServiceReport,
    ask = healStatus,
  ): Promise<ServiceReport> {
    if (report.state !== 'ready') return report;
    const members = storageMembers(view);
    const own = members.find(({ id }) => id === view.self.id);
    const incomplete = withConditions(report, 'incomplete');
    // Only a comparison of all copies can show that a split-brain is over.
    const wasSplit = own !== undefined && storageReport(own)?.reason === splitBrain.reason;
    const uncompared = wasSplit
      ? { ...withConditions(incomplete, 'split-brain'), ...splitBrain }
      : incomplete;
    // The query would wait for the missing member, whose copy is certain to fall behind.
    if (!members.every(isHere)) {
      this.#differingSinceMs = undefined;
      return uncompared;
    }
    // GlusterFS rejects the query if the volume has only one copy.
    if (members.length === 1) return await complete(host, report);
    let status: HealStatus;
    try {
      status = await ask(host);
      this.#failedQueries = 0;
    } catch (error) {
      this.#failedQueries += 1;
      if (wasSplit || this.#failedQueries < failedQueriesMax) return uncompared;
      const detail = oneLine(`cannot compare the copies, so they may differ: ${messageOf(error)}`);
      return { ...incomplete, reason: 'copies-unknown', detail };
    }
    if (status.offline.includes(view.self.ip) && !hasCondition(report, 'young')) {
      const detail =
        'the copy of the shared folders does not respond: check its disk, then run "systemctl restart glusterd"';
      return { ...incomplete, state: 'failing', step: 'copy', reason: 'copy-offline', detail };
    }
    if (status.hasSplitBrain) {
      // The query takes no locks, so it can catch a file in the middle of a change. Warn when it is seen again.
      const isKnown = own && copyHas(own, 'split-brain');
      return {
        ...withConditions(incomplete, 'split-brain'),
        ...(isKnown ? splitBrain : { detail: 'comparing the copies again' }),
      };
    }
    if (status.offline.length > 0 && wasSplit) return uncompared;
    if (status.offline.length > 0 || status.files > 0)
      return { ...incomplete, ...this.#differing(view, status) };
    this.#differingSinceMs = undefined;
    return await complete(host, report);
  }

  #differing(view: ClusterView, { offline, isHealing }: HealStatus): Partial<ServiceReport> {
    // A new or a missing copy has a warning of its own (copies.ts).
    const members = storageMembers(view);
    if (members.length < 3 || members.some(each => copyHas(each, 'rebuilding')))
      this.#differingSinceMs = undefined;
    this.#differingSinceMs ??= view.wallMs;
    if (Math.abs(view.wallMs - this.#differingSinceMs) < healPatienceMs)
      return offline.length > 0
        ? {}
        : { detail: 'copying changed files to the members that are missing them' };
    const detail =
      offline.length > 0
        ? `the copy on ${offline.join(' and ')} does not answer, and is falling behind: check its firewall and its disk`
        : isHealing
          ? 'a copy is still catching up with large files'
          : 'the copies have differed for several minutes: unless a member has just returned, run "clusterctl home repair"';
    return { reason: 'copies-differ', detail };
  }
}

async function complete(host: Host, report: ServiceReport): Promise<ServiceReport> {
  if (!hasCondition(report, 'rebuilding')) return report;
  await host.writeFile(files.complete, '', { mode: 0o600 });
  return { ...report, conditions: report.conditions?.filter(each => each !== 'rebuilding') ?? [] };
}
