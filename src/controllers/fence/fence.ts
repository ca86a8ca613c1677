// The fence controller: a run that SLURM or Kubernetes has given up changes no file (README.md).
import type { Host } from '../../host/host.ts';
import { hasNfsPods } from '../../integrations/k3s/node/pods.ts';
import { type NfsMount, writableMounts } from '../../integrations/nfs/mounts.ts';
import { hasNoJobSteps } from '../../integrations/slurm/worker/reboot.ts';
import { decideFences, fenceOf, jobsKeptMs, podsKeptMs, service } from '../../model/fence.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { type ServiceReport, withProblems } from '../../model/report.ts';
import { messageOf } from '../../model/service-error.ts';
import { mayMemberRollBack } from '../../model/state/upgrade.ts';
import { listed } from '../../model/text.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Controller, RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { maintain, readyReport } from '../../reconcile/reconciler.ts';
import { dropCache, endRuns } from './end-runs.ts';
import { Hold } from './hold.ts';
import { keepSleepUnit, removeSleepUnit } from './sleep.ts';

type Parts = Pick<Context, 'catchUp' | 'view' | 'nowMs'>;

/** The hold begins this long before another machine may get the runs. That covers the start of nft on a busy machine. */
const holdMarginMs = 10_000;

export const fenceController = (parts: Parts) =>
  ({
    name: service,
    capabilities: async () => ['fence'],
    decide: decideFences,
    async withdraw(host): Promise<string | undefined> {
      await new Hold().remove(host);
      await removeSleepUnit(host);
      return undefined;
    },
    roleGroups: [new FenceRole(parts)],
  }) satisfies Controller;

/** Has a report only while this member is fenced, or has a problem. */
class FenceRole implements RoleGroup {
  readonly name = service;
  readonly #parts: Parts;
  readonly #hold = new Hold();
  /** When a leader last confirmed that this member was not fenced; undefined if this process has not heard that yet. */
  #confirmedAtMs: number | undefined;
  /** The token of the fence for which the runs have ended. */
  #cleanFor: number | undefined;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async pass(host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    const fence = fenceOf(view, view.self.id);
    if (fence) return [{ ...readyReport(service, service), ...(await this.#clean(host, fence.token)) }];
    const steps = [
      {
        what: 'the jobs of a machine that is cut off could overwrite files',
        warns: 'machine-upkeep',
        run: this.#keepHold,
      },
      { what: 'a sleeping laptop would keep its jobs', warns: 'machine-upkeep', run: keepSleepUnit },
    ] as const;
    const report = await maintain(steps, host, view, readyReport(service, service));
    return report.problems ? [report] : [];
  }

  /** The fence of this member according to the leader; `unknown` without one. */
  async #presentFence(): Promise<number | 'none' | 'unknown'> {
    if (!(await this.#parts.catchUp())) return 'unknown';
    const latest = await this.#parts.view();
    return fenceOf(latest, latest.self.id)?.token ?? 'none';
  }

  async #clean(host: Host, token: number): Promise<Partial<ServiceReport>> {
    const clean = { token, state: 'released' } as const;
    if (this.#cleanFor === token) return clean;
    // An agent that has just started replays old entries, and must not end today's jobs for them.
    if ((await this.#presentFence()) !== token)
      return { token, state: 'starting', detail: 'waiting for the latest state of the cluster' };
    try {
      const mounts = await writableMounts(host);
      await this.#hold.after(host, labMounts(mounts), 0);
      await endRuns(host);
      await dropCache(host, mounts);
    } catch (error) {
      const { self } = await this.#parts.view();
      const problem = newProblem('fence-stays', { member: self.name, cause: messageOf(error) });
      return withProblems<Partial<ServiceReport>>({ token, state: 'failing' }, problem);
    }
    this.#cleanFor = token;
    return clean;
  }

  /** A lab's own NFS server refuses nobody. So a member with runs lets the kernel stop its traffic there, unless a leader keeps confirming it. */
  readonly #keepHold = async (host: Host, view: ClusterView): Promise<Partial<ServiceReport>> => {
    const { nowMs } = this.#parts;
    const mounts = labMounts(await writableMounts(host));
    // The agent of 0.3.0 would neither renew the hold nor remove it.
    const mayHold = mounts.length > 0 && !mayMemberRollBack(view, view.self.id);
    const askedAtMs = nowMs();
    if (mayHold && (await this.#presentFence()) === 'none') this.#confirmedAtMs = askedAtMs;
    const keptMs = mayHold ? await runsKeptMs(host, view) : undefined;
    if (keptMs === undefined) {
      await this.#hold.remove(host);
      return {};
    }
    // The previous agent has left its countdown in the kernel.
    if (this.#confirmedAtMs === undefined && (await this.#hold.exists(host))) return {};
    const silentMs = nowMs() - (this.#confirmedAtMs ?? Number.NEGATIVE_INFINITY);
    const leftMs = keptMs - silentMs - holdMarginMs;
    await this.#hold.after(host, mounts, leftMs);
    const folders = listed(mounts.map(({ folder }) => folder));
    return leftMs > 0 ? {} : { problems: [newProblem('held-back', { folders })] };
  };
}

const labMounts = (mounts: readonly NfsMount[]) => mounts.filter(({ isOfMember }) => !isOfMember);

/** How long this member keeps its runs once it is silent; undefined if it has none that use NFS. */
async function runsKeptMs(host: Host, view: ClusterView): Promise<number | undefined> {
  if (!(await hasNoJobSteps(host))) return jobsKeptMs(view);
  return (await hasNfsPods(host)) ? podsKeptMs : undefined;
}
