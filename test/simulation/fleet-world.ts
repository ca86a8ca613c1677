// Simulated machines that run the real upgrade, reboot and removal, and the real rules for the shared folders. Checks each stop of a machine
// against what is really running, not against what the leader believes.

import assert from 'node:assert/strict';
import { status } from '@grpc/grpc-js';
import type { Agent } from '../../src/agent/agent.ts';
import { operationContextOf } from '../../src/agent/handlers/operations.ts';
import { runOperations } from '../../src/agent/leader/operation-runner.ts';
import { noCaller } from '../../src/agent/request/caller.ts';
import type { AdminContext } from '../../src/agent/request/handler.ts';
import { Refusal } from '../../src/agent/request/refusal.ts';
import { checksRole, decideHealth } from '../../src/model/checks.ts';
import { isCurrent, isHere } from '../../src/model/drains.ts';
import {
  decideStorage,
  homeContinuity,
  homeDisruptions,
  homeWork,
  memberAt,
  placeOn,
  removalDisruption,
  wantsHandover,
} from '../../src/model/placement.ts';
import type { ServiceReport } from '../../src/model/report.ts';
import { copiesOf, type StorageChange } from '../../src/model/state/storage.ts';
import type { ClusterView, Decision } from '../../src/model/view.ts';
import { rebootController } from '../../src/operations/reboot/member.ts';
import { upgradeController } from '../../src/operations/upgrade/upgrade.ts';
import type { Controller } from '../../src/reconcile/controller.ts';
import { readyReport } from '../../src/reconcile/reconciler.ts';
import { FleetHost, type Happenings } from './fleet-host.ts';
import type { Machine } from './machine.ts';
import { World } from './world.ts';

const silence = Object.assign(new Error('it does not answer'), { code: status.UNAVAILABLE });
const dataDir = '/var/lib/clusteros';
/** The cluster cannot know of a more recent fault. */
export const detectionMs = 15_000;

/** What a larger world adds to each machine. */
interface Additions {
  host(happenings: Happenings): FleetHost;
  controllers(machine: Machine, usual: readonly Controller[]): readonly Controller[];
}

const nothing: Additions = {
  host: happenings => new FleetHost(happenings),
  controllers: (_machine, usual) => usual,
};

export class FleetWorld {
  readonly world: World;
  /** Each stop that the cluster could not spare, or that cost a job. */
  readonly violations: string[] = [];
  /** Since when each machine is off. A stop that the cluster has ordered is known from the start. */
  readonly #offSinceMs = new Map<Machine, number>();
  /** Counts the power cuts of each machine, which cancel what it was about to do. */
  readonly #boots = new Map<Machine, number>();
  readonly #admins = new WeakMap<Agent, AdminContext>();
  readonly #clients = new Map<string, string>();
  readonly removed = new Set<Machine>();

  constructor(seed: number, nodes: number, additions = nothing) {
    this.world = new World({
      seed,
      nodes,
      host: name => additions.host(this.#happeningsOf(name)),
      integrations: name => additions.controllers(this.#named(name), this.#controllers(this.#named(name))),
      onStarted: agent => runOperations(agent, operationContextOf(this.adminOf(agent))),
    });
  }

  hostOf({ host }: Machine): FleetHost {
    assert.ok(host instanceof FleetHost);
    return host;
  }

  isOff = (machine: Machine) => this.#offSinceMs.has(machine);

  /** Cuts the power. The machine boots after `forMs`, or stays off until {@link powerOn}. */
  powerOff(machine: Machine, forMs?: number, sinceMs = this.world.timeline.nowMs): void {
    this.#boots.set(machine, (this.#boots.get(machine) ?? 0) + 1);
    this.#offSinceMs.getOrInsert(machine, sinceMs);
    machine.crash();
    this.hostOf(machine).reboot();
    if (forMs !== undefined) this.#unlessCut(machine, forMs, () => this.powerOn(machine));
  }

  powerOn(machine: Machine): void {
    if (this.#offSinceMs.delete(machine)) this.world.boot(machine);
  }

  restartAgent(machine: Machine): void {
    if (!machine.agent) return;
    machine.crash();
    this.#unlessCut(machine, 5000, () => this.world.boot(machine));
  }

  /** Sends an operator's request to a member. Resolves with false if it is refused. */
  async request(machine: Machine, send: (admin: AdminContext) => Promise<unknown>): Promise<boolean> {
    let outcome: unknown;
    if (!machine.agent) return false;
    send(this.adminOf(machine.agent)).then(
      () => (outcome = true),
      error => (outcome = error instanceof Refusal ? false : error),
    );
    // An agent that dies never answers.
    await this.world.runUntil(() => outcome !== undefined, 90_000, undefined);
    if (outcome instanceof Error) throw outcome;
    return outcome === true;
  }

  /** Like {@link request}, without waiting for the answer. */
  send(machine: Machine, send: (admin: AdminContext) => Promise<unknown>): void {
    if (machine.agent)
      send(this.adminOf(machine.agent)).catch(
        error => error instanceof Refusal || this.world.fail(error.stack),
      );
  }

  #named(name: string): Machine {
    return this.world.machines.find(each => each.name === name) ?? assert.fail(name);
  }

  #unlessCut(machine: Machine, delayMs: number, run: () => void): void {
    const boot = this.#boots.get(machine);
    this.world.timeline.after(delayMs, () => boot === this.#boots.get(machine) && run());
  }

  #happeningsOf(name: string): Happenings {
    return {
      after: (delayMs, run) => this.world.timeline.after(delayMs, run),
      install: (finish, isFirstAttempt) => {
        const machine = this.#named(name);
        if (isFirstAttempt) this.#checkStop(machine, machine.agent, 'upgraded');
        this.#unlessCut(machine, 5000, () => {
          finish();
          this.restartAgent(machine);
        });
      },
      reboot: () => {
        const machine = this.#named(name);
        this.#checkStop(machine, machine.agent, 'rebooted');
        if (this.hostOf(machine).jobUntilMs > this.world.timeline.nowMs)
          this.violations.push(`${name} was rebooted under a job`);
        this.#unlessCut(machine, 100, () =>
          this.powerOff(machine, 20_000 + 40_000 * this.world.random(), Number.NEGATIVE_INFINITY),
        );
      },
    };
  }

  #checkStop(machine: Machine, witness: Agent | undefined, how: string): void {
    const { timeline, machines } = this.world;
    const isUp = (id: string) =>
      machines.some(
        each =>
          each.id === id &&
          !this.removed.has(each) &&
          timeline.nowMs - (this.#offSinceMs.get(each) ?? timeline.nowMs) < detectionMs,
      );
    const what = `${machine.name} was ${how} at ${Math.round(timeline.nowMs)} ms`;
    const voters = witness?.configuration.voters ?? [];
    const left = voters.filter(id => id !== machine.id && isUp(id)).length;
    if (voters.length >= 3 && voters.includes(machine.id) && left <= voters.length / 2)
      this.violations.push(`${what}, which left ${left} of ${voters.length} voters`);
    // An installation restarts only the agent, and the kernel serves without it.
    if (how !== 'upgraded' && witness?.view().storage.volume?.server.node === machine.id)
      this.violations.push(`${what}, while it served the shared folders`);
  }

  adminOf(agent: Agent): AdminContext {
    const decide: AdminContext['peers']['decide'] = async ({ id }, command, session) => {
      const leader = this.world.machines.find(each => each.id === id)?.agent;
      if (!leader) throw new Error('unreachable');
      const target = command.kind === 'remove' && this.world.machines.find(each => each.id === command.node);
      if (target && !this.isOff(target) && leader.consensus.leads) this.#checkStop(target, leader, 'removed');
      // The real ID is random.
      const client = this.#clients.getOrInsert(session.client, `client-${this.#clients.size}`);
      const answer = leader.consensus.decide(command, { ...session, client });
      const refused = await Promise.race([answer, agent.until(() => false, 3000).then(() => 'timed-out')]);
      return { refused: refused ?? '', index: leader.consensus.logIndexes.applied };
    };
    /** A machine that is off or stalled does not answer. */
    const call = <T>(id: string, handle: (peer: Agent, host: FleetHost) => Promise<T>): Promise<T> => {
      const target = this.world.machines.find(each => each.id === id) ?? assert.fail(id);
      const late = agent.until(() => false, 20_000).then(() => Promise.reject(silence));
      const isUp = this.world.machines.some(each => each.agent === agent) && !target.backlog;
      return Promise.race([
        late,
        ...(target.agent && isUp ? [handle(target.agent, this.hostOf(target))] : []),
      ]);
    };
    const peers: Pick<AdminContext['peers'], 'decide' | 'confirm' | 'ask'> = {
      decide,
      confirm: ({ id }) => call(id, ({ consensus }) => consensus.readIndex()),
      ask: ({ id }, name, request) =>
        call(id, async ({ options }, host) => {
          const handler = options.controllers.find(({ requests }) => requests?.[name])?.requests?.[name];
          return (handler && (await Reflect.apply(handler, undefined, [host, request]))) ?? null;
        }),
    };
    const { host } = this.world.machines.find(({ id }) => id === agent.options.id) ?? {};
    const caller = { ...noCaller, role: 'administrator' };
    return this.#admins.getOrInsert(agent, { agent, peers, host, caller } as unknown as AdminContext);
  }

  #controllers(machine: Machine): readonly Controller[] {
    const host = this.hostOf(machine);
    const {
      world: { timeline },
      removed,
    } = this;
    const reporting = (
      name: string,
      role: string,
      reports: (view: ClusterView) => readonly Partial<ServiceReport>[],
    ) => ({
      name,
      roleGroups: [
        {
          name: role,
          pass: async (_host: unknown, view: ClusterView) =>
            reports(view).map(each => ({ ...readyReport(name, role), ...each })),
        },
      ],
    });
    const failure = {
      state: 'failing',
      detail: 'a check fails',
      status: { failedChecks: [{ name: 'lab', effect: 'drain' }] },
    } as const;
    return [
      {
        ...reporting('health', checksRole, () => [
          host.isAllergic && host.versions.get('library') === '2' ? failure : {},
        ]),
        decide: decideHealth,
      },
      {
        ...reporting('home', 'copy', view => {
          const { storage } = view;
          const workingCopies = copiesOf(storage).flatMap(({ id, node }) => (node === machine.id ? id : []));
          return [
            {
              status: {
                disk: placeOn(view, machine.id).disk,
                capacityGib: 100,
                workingCopies,
                servedCopy: storage.volume?.server.id,
              },
            },
          ];
        }),
        decide: decideHome,
        continuity: homeContinuity,
        workLeft: homeWork,
        disruptions: homeDisruptions,
        removalDisruption,
      },
      {
        ...reporting('slurm', 'jobs', ({ nodes }) => {
          if (!nodes.find(({ id }) => id === machine.id)?.drain) return [{}];
          return [{ state: host.jobUntilMs > timeline.nowMs ? 'draining' : 'drained' }];
        }),
        workLeft(_view, node) {
          const report = node.reports.find(({ role }) => role === 'jobs');
          const isKnown = isCurrent(node, report) && report.state !== 'ready';
          return isKnown && report.state === 'drained' ? [] : [{ text: 'a job is running', isKnown }];
        },
      },
      upgradeController({
        dataDir,
        retry: attempt => attempt(),
        nowMs: () => timeline.nowMs,
        view: async () => (machine.agent ?? assert.fail(machine.name)).view(),
      }),
      rebootController({ dataDir, isOnLoopback: false }),
      {
        name: 'removal',
        async withdraw() {
          removed.add(machine);
          return undefined;
        },
      },
    ];
  }
}

function decideHome(view: ClusterView): Decision[] {
  if (!view.settings.home)
    return [{ kind: 'configure', service: 'home', settings: { storage: 'replicated' } }];
  const change = changeByServer(view);
  return change ? [{ kind: 'change-storage', from: view.storage.version, change }] : decideStorage(view);
}

/** What the server of the shared folders would propose, if a resync took no time. */
function changeByServer(view: ClusterView): StorageChange | undefined {
  const { volume } = view.storage;
  const [server, standby] = [memberAt(view, volume?.server), memberAt(view, volume?.standby)];
  if (!volume || !server || !isHere(server)) return undefined;
  if (volume.isNew) return { kind: 'formatted', atMs: view.wallMs };
  const isStandbyCurrent = standby !== undefined && isHere(standby);
  if (isStandbyCurrent !== volume.isStandbyCurrent) return { kind: 'confirm', isStandbyCurrent };
  return wantsHandover(view) ? { kind: 'hand-over' } : undefined;
}
