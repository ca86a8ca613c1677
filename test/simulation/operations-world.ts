// The fleet, with the real mount, mover and backups on top. Jobs start whenever a member takes them, and must find every home.
import assert from 'node:assert/strict';
import { rebootMember } from '../../src/agent/handlers/availability.ts';
import { checkBackup, startBackup } from '../../src/agent/handlers/backups.ts';
import { changeConfig } from '../../src/agent/handlers/config.ts';
import { leaveCluster, renameMember } from '../../src/agent/handlers/departures.ts';
import { restoreCluster, restoreFiles } from '../../src/agent/handlers/restores.ts';
import { saveRecords } from '../../src/agent/handlers/services.ts';
import { settingsBackup } from '../../src/agent/handlers/state-backup.ts';
import { startUpgrade } from '../../src/agent/handlers/upgrade.ts';
import { decide, openOperation, storeSecret } from '../../src/agent/request/decide.ts';
import type { AdminContext } from '../../src/agent/request/handler.ts';
import { backupsController } from '../../src/controllers/backups/backups.ts';
import { settingsValidator } from '../../src/controllers/homes/homes.ts';
import { MountRole } from '../../src/controllers/homes/mount-role.ts';
import { homeRequests } from '../../src/controllers/homes/requests.ts';
import { homeMountUnit } from '../../src/host/home-mount.ts';
import { homesFolder, settingsIn } from '../../src/model/home.ts';
import { moveDisk } from '../../src/operations/move-disk.ts';
import type { Controller } from '../../src/reconcile/controller.ts';
import type { Counterparts } from '../../src/reconcile/counterparts.ts';
import { backupId, FilesHost, homes } from './files-host.ts';
import { FleetWorld } from './fleet-world.ts';
import type { Machine } from './machine.ts';

export const minuteMs = 60_000;
export const [oldExport, newExport] = ['fs1:/lab', 'fs2:/lab'];
/** `replicated` has the fleet's model of the copies, and no files. */
export type Storage = 'none' | 'replicated' | typeof oldExport;

const changeStorage = (admin: AdminContext) =>
  changeConfig(admin, config => ({ ...config, home: { storage: newExport } }), {
    dryRun: false,
    force: true,
  });

/** How an operator starts each kind of operation. `target` is the member that it is about, and that gets the request. */
export const starters = {
  'move-storage': changeStorage,
  'move-disk': (admin, { id }) =>
    openOperation(admin, moveDisk, id, { path: '/dev/sdb', uuid: '5f0c1c7e-8a0e-4c55-9d1b-2f6a3b7c9d10' }),
  backup: admin => startBackup(admin, {}),
  'check-backup': admin => checkBackup(admin, { readsAll: true }),
  'restore-files': admin =>
    restoreFiles(admin, {
      credential: '',
      path: homesFolder,
      to: '',
      backup: '',
      overwrite: false,
      dryRun: false,
    }),
  restore: admin =>
    restoreCluster(admin, { backup: backupId, dryRun: false, onlyKubernetes: false, reinstate: [] }),
  rename: (admin, { id }) =>
    renameMember(admin, { member: id, name: `new-${id.slice(0, 4)}`, dryRun: false }),
  remove: admin => leaveCluster(admin, { dryRun: false }),
  reboot: (admin, { id }) =>
    rebootMember(admin, { member: id, force: false, requeue: false, requeueAfterMs: 0 }),
  upgrade(admin) {
    const members = admin.agent.view().nodes.map(({ name }) => name);
    const changes = ['library', 'grub-pc'].map(name => ({
      name,
      from: '1',
      to: '2',
      platform: 'debian 13 amd64',
      members,
    }));
    return startUpgrade(admin, { changes, members });
  },
} satisfies Record<string, (admin: AdminContext, target: Machine) => Promise<unknown>>;
export type Kind = keyof typeof starters;

export class OperationsWorld {
  readonly fleet: FleetWorld;
  readonly storage: Storage;
  readonly #exports = new Map<string, Set<string>>([[oldExport, new Set(homes)]]);
  #jobsStarted = 0;

  constructor(seed: number, storage: Storage) {
    this.storage = storage;
    this.fleet = new FleetWorld(seed, 4, {
      host: happenings =>
        new FilesHost({
          ...happenings,
          homesIn: name => this.#exports.getOrInsert(name, new Set()),
          savedState: () =>
            settingsBackup(this.world.machines.find(each => each.agent)?.agent ?? assert.fail()),
        }),
      controllers: (machine, usual) => this.#controllers(machine, usual),
    });
  }

  get world() {
    return this.fleet.world;
  }
  get state() {
    return this.world.leader()?.agent?.state;
  }

  hostOf({ host }: Machine): FilesHost {
    assert.ok(host instanceof FilesHost);
    return host;
  }

  /** Forms the cluster. Resolves with a member that does not lead. It makes the backups, and has the homes if they are not shared. */
  async form(): Promise<Machine> {
    const { world, storage } = this;
    world.bootAll();
    await world.runUntil(
      () => world.leader()?.voters.length === 3 && world.agreed(),
      minuteMs,
      'three voters',
    );
    const leader = world.leader() ?? assert.fail();
    const target = world.others(leader)[Math.floor(3 * world.random())] ?? assert.fail();
    for (const name of storage === 'none' ? homes : [])
      this.hostOf(target).put(`${homesFolder}/${name}/file`, '');
    const sections = {
      ...(storage !== 'replicated' && { home: { storage } }),
      users: { issued: Object.fromEntries(homes.map(name => [name.slice(1), name])) },
      backup: { repository: 'rest:http://nas/', member: target.name },
    };
    await this.fleet.request(leader, async admin => {
      await storeSecret(admin, 'backup/password', 'password');
      await decide(admin, {
        kind: 'configure',
        from: Object.fromEntries(Object.keys(sections).map(each => [each, 0])),
        sections,
      });
    });
    await world.run(10_000);
    this.#startJobs();
    await world.run(1000);
    return target;
  }

  /** Sends the request without waiting for its answer. It may be refused. */
  start(kind: Kind, target: Machine): void {
    this.fleet.send(target, admin => starters[kind](admin, target));
  }

  /** Waits until nothing is left to do, and then until each member has started a job. */
  async untilEnded(limitMs = 30 * minuteMs): Promise<void> {
    const { world, fleet } = this;
    const hasEnded = () => {
      const { state } = this;
      return (
        state?.operations.every(({ outcome }) => outcome !== 'running') === true &&
        state.upgrade?.state !== 'running' &&
        Object.keys(state.drains).length === 0 &&
        !settingsIn(state)?.move &&
        world.machines.every(
          each => !fleet.isOff(each) && (each.agent || fleet.removed.has(each) || !(each.id in state.nodes)),
        )
      );
    };
    await world
      .runUntil(hasEnded, limitMs, 'I22: every operation ends, and no member stays drained')
      .catch(error => {
        const { operations = [], drains, upgrade } = this.state ?? {};
        throw new Error(`${error.message}\n${JSON.stringify({ operations, drains, upgrade })}`);
      });
    const before = this.#jobsStarted;
    await world.runUntil(() => this.#jobsStarted >= before + 4, 2 * minuteMs, 'jobs start again');
    assert.deepEqual(fleet.violations, [], 'I23: no operation stops a machine that the cluster cannot spare');
  }

  /** slurmctld starts no job on a member that it sees as drained, and the Prolog holds a job until /cluster is mounted. */
  #startJobs(): void {
    const { world, fleet } = this;
    world.timeline.after(1000, () => this.#startJobs());
    for (const machine of world.machines) {
      const host = this.hostOf(machine);
      const isDrained = world.machines.some(({ agent }) => agent?.state.drains[machine.id]);
      if (!machine.agent || fleet.removed.has(machine) || isDrained || host.jobUntilMs > world.timeline.nowMs)
        continue;
      if (!machine.agent.isAdmitted(machine.id) || !this.state?.nodes[machine.id]) continue;
      if (host.mounted === undefined && host.files.has(homeMountUnit)) continue;
      host.jobUntilMs = world.timeline.nowMs + 10_000 * world.random();
      this.#jobsStarted += 1;
      const shared = host.mounted === undefined ? undefined : this.#exports.get(host.mounted);
      const found =
        host.mounted === undefined
          ? world.machines.flatMap(each => this.hostOf(each).ownHomes)
          : [...(shared ?? [])];
      if (this.storage !== 'replicated' && found.length < homes.length)
        world.fail(`I28: a job has started on ${machine.name} while a home is in transit`);
    }
  }

  #controllers(machine: Machine, usual: readonly Controller[]): readonly Controller[] {
    const admin = () => this.fleet.adminOf(machine.agent ?? assert.fail(machine.name));
    /** The first pass begins before the machine knows its agent. */
    const started = async () => {
      while (!machine.agent) await this.hostOf(machine).pause(10);
      return admin();
    };
    const counterparts: Counterparts = {
      ask: async (...request) => (await started()).peers.ask(...request).catch(() => undefined),
    };
    const parts = (service: string) => ({
      counterparts,
      view: async () => (await started()).agent.view(),
      record: async (records: Parameters<typeof saveRecords>[2]) =>
        saveRecords(await started(), service, records),
    });
    const { roleGroups: _nightly, ...backups } = backupsController({
      ...parts('backup'),
      stateBackup: async () => '',
      trustedMs: async () => admin().agent.wallMs,
      startBackup: async () => {},
      catchUp: async () => true,
      nowMs: () => admin().agent.view().nowMs,
    });
    const home = (model: Controller): Controller =>
      this.storage === 'replicated'
        ? { ...model, requests: { 'home.formatDisk': () => this.hostOf(machine).pause(3000) } }
        : {
            name: 'home',
            settings: settingsValidator({ counterparts }),
            requests: homeRequests(parts('home').view),
            roleGroups: [new MountRole(parts('home'))],
          };
    return [...usual.map(each => (each.name === 'home' ? home(each) : each)), backups];
  }
}
