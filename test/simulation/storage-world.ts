// Simulated machines that keep the copies of the shared folders with the real code. A writer uses every NFS server that runs, whatever the
// log says, so the checks do not depend on which of them the clients would find.
import assert from 'node:assert/strict';
import type { Agent } from '../../src/agent/agent.ts';
import { catchUp } from '../../src/agent/handlers/leader.ts';
import { peerAnswerTimeoutMs } from '../../src/agent/limits.ts';
import { noCaller } from '../../src/agent/request/caller.ts';
import { decide } from '../../src/agent/request/decide.ts';
import type { AdminContext } from '../../src/agent/request/handler.ts';
import { Refusal } from '../../src/agent/request/refusal.ts';
import { Shutdown } from '../../src/agent/shutdown.ts';
import { CopyRole } from '../../src/controllers/homes/copy-role.ts';
import { homeRequests } from '../../src/controllers/homes/requests.ts';
import { homeAnswerTimeoutMs } from '../../src/host/limits.ts';
import { decideStorage, homeContinuity, homeWork, isServed } from '../../src/model/placement.ts';
import { reportText } from '../../src/model/report.ts';
import { emptyStorage, type Storage, type Volume } from '../../src/model/state/storage.ts';
import type { Controller } from '../../src/reconcile/controller.ts';
import type { Drbd } from './drbd.ts';
import type { Machine } from './machine.ts';
import { StorageHost } from './storage-host.ts';
import { World } from './world.ts';

export class StorageWorld {
  readonly world: World;
  readonly confirmed: number[] = [];
  readonly fileSystem = { sizeGib: 0, usedGib: 0 };
  fullResyncS = 20;
  /** The share of the writes that the last resync had to send. */
  resentShare = 0;
  /** Runs at each command and each proposal of an agent. */
  onStep: (machine: Machine) => void = () => {};
  readonly #off = new Set<Machine>();
  /** Counts the crashes of each machine's agent, which cancel an earlier restart. */
  readonly #crashes = new Map<Machine, number>();
  readonly #agents = new Map<Machine, PromiseWithResolvers<Agent>>();
  readonly #shutdowns = new Map<Machine, Shutdown>();
  readonly #clients = new Map<string, string>();
  /** How many of the confirmed writes each content was seen to have. */
  readonly #checked = new WeakMap<object, number>();
  #storage: Storage = emptyStorage;
  #unique = 0;

  /** @param others the other controllers of a machine */
  constructor(seed: number, nodes: number, others: (machine: Machine) => readonly Controller[] = () => []) {
    this.world = new World({
      seed,
      nodes,
      host: name => this.#host(name),
      integrations: name => [this.#controller(this.#named(name)), ...others(this.#named(name))],
      onStarted: agent => this.#agents.get(this.#withId(agent.options.id))?.resolve(agent),
    });
    this.#tick();
  }

  hostOf({ host }: Machine): StorageHost {
    assert.ok(host instanceof StorageHost);
    return host;
  }

  /** The volume according to the newest entry that any agent has applied. */
  get volume(): Volume | undefined {
    for (const { agent } of this.world.machines)
      if (agent?.state.storage && agent.state.storage.version > this.#storage.version)
        this.#storage = agent.state.storage;
    return this.#storage.volume;
  }
  get server(): Machine {
    return this.#withId(this.volume?.server.node);
  }
  get standby(): Machine {
    return this.#withId(this.volume?.standby?.node);
  }

  isOff = (machine: Machine) => this.#off.has(machine);

  /** Cuts the power. The machine boots after `forMs`, or stays off until {@link powerOn}. */
  powerOff(machine: Machine, forMs?: number): void {
    this.#off.add(machine);
    this.world.network.power(machine.address, false);
    this.#crash(machine, forMs, () => this.powerOn(machine));
    this.hostOf(machine).reboot();
  }

  /** A plain poweroff. Resolves when the machine is off. */
  async shutDown(machine: Machine): Promise<void> {
    let isDone = false;
    void this.#shutdowns
      .get(machine)
      ?.handOver()
      .then(() => {
        isDone = true;
      });
    await this.world.runUntil(() => isDone, 120_000, 'the end of the handover');
    this.powerOff(machine);
  }

  powerOn(machine: Machine): void {
    if (!this.#off.delete(machine)) return;
    this.world.network.power(machine.address, true);
    this.world.boot(machine);
  }

  killAgent(machine: Machine, forMs: number): void {
    if (!this.isOff(machine)) this.#crash(machine, forMs, () => this.world.boot(machine));
  }

  /** Waits until writes are confirmed, with two current copies unless `isAlone`. */
  async untilServed(limitMs: number, isAlone = false): Promise<void> {
    const isWhole = () => {
      const view = this.world.leader()?.agent?.view();
      const { device, isServing } = view && isServed(view) ? this.hostOf(this.server) : {};
      const hasStandby = this.volume?.isStandbyCurrent && device?.peer?.hasDisk;
      return Boolean(isServing && device?.canConfirm && (isAlone || hasStandby));
    };
    await this.world.runUntil(isWhole, limitMs, 'I26: the folders are served without help').catch(error => {
      throw new Error(`${error.message}\n${this.#describe()}`);
    });
  }

  /** Sends an operator's request to a member. Resolves with its reply, or with the text of the refusal. */
  async request<Reply>(machine: Machine, send: (admin: AdminContext) => Reply | Promise<Reply>) {
    const outcomes: (Reply | string)[] = [];
    Promise.try(send, this.#adminOf(machine, machine.agent ?? assert.fail(machine.name))).then(
      reply => outcomes.push(reply),
      error => outcomes.push(error instanceof Refusal ? error.message : error.stack),
    );
    await this.world.runUntil(() => outcomes.length > 0, 60_000, 'an answer');
    return outcomes[0];
  }

  #crash(machine: Machine, forMs: number | undefined, restart: () => void): void {
    const count = (this.#crashes.get(machine) ?? 0) + 1;
    this.#crashes.set(machine, count);
    machine.crash();
    if (forMs !== undefined)
      this.world.timeline.after(forMs, () => count === this.#crashes.get(machine) && restart());
  }

  #tick(): void {
    const { machines, random, timeline } = this.world;
    timeline.after(1000, () => this.#tick());
    const devices = machines.flatMap(each => this.hostOf(each).device ?? []);
    for (const device of devices)
      device.tick(
        devices.find(each => each !== device && each.secret === device.secret),
        random(),
      );
    const servers = machines.filter(each => this.hostOf(each).device?.canConfirm).map(({ name }) => name);
    if (servers.length > 1) this.world.fail(`I24: ${servers.join(' and ')} can both confirm writes`);
    for (const { device, isServing } of machines.map(each => this.hostOf(each)))
      if (isServing) device?.write(++this.#unique);
  }

  #completed(machine: Machine, device: Drbd, write: number, isConfirmed: boolean): void {
    const { isServing, isMuted } = this.hostOf(machine);
    const { content } = device;
    if (!isServing || isMuted) return;
    if (!isConfirmed || !content) {
      if (!this.hostOf(machine).hasLostDisk)
        this.world.fail(`I27: a program has got an error from ${machine.name}`);
      return;
    }
    const from = this.#checked.get(device) ?? 0;
    const lost = this.confirmed.slice(from).filter(each => !content.has(each));
    if (lost.length > 0)
      this.world.fail(`I25: ${machine.name} serves without ${lost.length} confirmed writes`);
    // A device that was a standby in between must be checked from the start.
    for (const each of this.world.machines) this.#checked.delete(this.hostOf(each).device ?? {});
    this.#checked.set(device, this.confirmed.push(write));
  }

  #named = (name: string) => this.world.machines.find(each => each.name === name) ?? assert.fail(name);
  #withId = (id: string | undefined) =>
    this.world.machines.find(each => each.id === id) ?? assert.fail(`no machine ${id}`);
  #pause = (durationMs: number) =>
    new Promise<void>(resolve => this.world.timeline.after(durationMs, resolve));

  #reaches(a: Machine, b: Machine): boolean {
    const { network } = this.world;
    return !this.isOff(a) && !this.isOff(b) && !network.isCut(a.id, b.id) && !network.isCut(b.id, a.id);
  }

  async #step(machine: Machine): Promise<void> {
    this.onStep(machine);
    await this.#pause(20 + 1000 * this.world.random() ** 4);
  }

  #host(name: string): StorageHost {
    return new StorageHost({
      unique: () => ++this.#unique,
      connects: (...devices) => {
        const [a, b] = devices.map(device =>
          this.world.machines.find(each => this.hostOf(each).device === device),
        );
        return a !== undefined && b !== undefined && this.#reaches(a, b);
      },
      completed: (...args) => this.#completed(this.#named(name), ...args),
      fileSystem: this.fileSystem,
      fullResyncS: () => this.fullResyncS,
      resyncs: share => {
        this.resentShare = share;
      },
      pause: this.#pause,
      step: () => this.#step(this.#named(name)),
      probe: async () => {
        const { device, isServing } = this.hostOf(this.server);
        if (isServing && device?.canConfirm && this.#reaches(this.#named(name), this.server)) return true;
        await this.#pause(homeAnswerTimeoutMs);
        return false;
      },
    });
  }

  /** Called at each start of an agent. */
  #controller(machine: Machine): Controller {
    const started = Promise.withResolvers<Agent>();
    this.#agents.set(machine, started);
    const admin = started.promise.then(agent => this.#adminOf(machine, agent));
    void admin.then(context => this.#shutdowns.set(machine, new Shutdown(context)));
    const role = new CopyRole({
      view: async () => (await started.promise).view(),
      catchUp: async () => (await catchUp(await admin)).refused === undefined,
      changeStorage: async (from, change) => {
        await this.#step(machine);
        return decide(await admin, { kind: 'change-storage', from, change }).then(
          () => true,
          error => (error instanceof Refusal ? false : Promise.reject(error)),
        );
      },
      record: async () => true,
      counterparts: { ask: () => assert.fail('the copies never differ here') },
    });
    return {
      name: 'home',
      roleGroups: [role],
      continuity: homeContinuity,
      workLeft: homeWork,
      decide: view =>
        view.settings.home
          ? decideStorage(view)
          : [{ kind: 'configure', service: 'home', settings: { storage: 'replicated' } }],
    };
  }

  /** A request can be lost, and so can its answer. */
  #adminOf(machine: Machine, agent: Agent): AdminContext {
    const call = <T>(id: string, handle: (peer: Agent, at: Machine) => Promise<T>): Promise<T> => {
      const target = this.#withId(id);
      const travel = async () => {
        await this.#pause(1 + 50 * this.world.random());
        if (!this.#reaches(machine, target) || !target.agent) await new Promise(() => {});
      };
      const answer = async () => {
        if (machine.agent !== agent) await new Promise(() => {});
        await travel();
        const result = await handle(target.agent ?? assert.fail(), target);
        await travel();
        return result;
      };
      const timeout = agent
        .until(() => false, peerAnswerTimeoutMs)
        .then(() => Promise.reject(new Error('timed out')));
      return Promise.race([answer(), timeout]);
    };
    const peers: Pick<AdminContext['peers'], 'decide' | 'confirm' | 'ask'> = {
      decide: ({ id }, command, session) =>
        call(id, async ({ consensus }) => {
          // The real ID is random.
          const client = this.#clients.getOrInsert(session.client, `client-${this.#clients.size}`);
          const refused = await consensus.decide(command, { ...session, client });
          return { refused: refused ?? '', index: consensus.logIndexes.applied };
        }),
      confirm: ({ id }) => call(id, ({ consensus }) => consensus.readIndex()),
      ask: ({ id }, name, request) =>
        call(id, async (peer, at) => {
          const handler = homeRequests(async () => peer.view())[name];
          return Reflect.apply(handler ?? assert.fail(name), undefined, [this.hostOf(at), request]);
        }),
    };
    return { agent, peers, caller: noCaller } as unknown as AdminContext;
  }

  #describe(): string {
    const lines = this.world.machines.map(each => {
      const reports = each.agent
        ?.record(each.id)
        ?.services.map(report => `${report.state}: ${reportText(report)}`);
      return `${each.name} ${each.id.slice(0, 4)} ${reports ?? 'off'} ${this.hostOf(each).device?.text ?? ''}`;
    });
    return [JSON.stringify(this.volume), ...lines].join('\n');
  }
}
