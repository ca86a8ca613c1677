// The data controller: gives all members the large folders of members and of NFS servers, below /cluster-data.
import { isDeepStrictEqual } from 'node:util';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { isWithin, readMountedTrees } from '../../host/mounts.ts';
import { dataRunFolder, isServerRunning } from '../../integrations/nfs/folder-server.ts';
import type { Continuity } from '../../model/availability.ts';
import { dataFoldersIn, foldersOn, service, settingsIn, sourceOf } from '../../model/data.ts';
import { dataFolder } from '../../model/folders.ts';
import { type ServiceReport, withProblems } from '../../model/report.ts';
import { statusIn } from '../../model/statuses.ts';
import { countText } from '../../model/text.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Controller, RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { readyReport } from '../../reconcile/reconciler.ts';
import { type Definition, definitionOf } from './definition.ts';
import { FolderKeeper, type Outcome, takeAway } from './keeper.ts';
import { ensureDataFolder, presentDefinitions } from './mount-point.ts';
import { dataRequests } from './requests.ts';
import { settingsValidator } from './settings-check.ts';

type Parts = Pick<Context, 'catchUp' | 'counterparts' | 'view'>;

const restMs = { usual: 30_000, troubled: 10_000, withoutFolders: 600_000 };

const continuity: Continuity = {
  title: 'its data folders',
  // Each member reports the folders that it misses.
  outage: () => undefined,
  survives: (after, lost) => foldersOn(after, lost.name).length === 0,
};

export function dataController(parts: Parts) {
  return {
    name: service,
    settings: settingsValidator(parts),
    requests: dataRequests(),
    continuity,
    async withdraw(host): Promise<string | undefined> {
      for (const definition of await presentDefinitions(host)) await takeAway(host, definition);
      // Each stays if it is missing, or has anything in it.
      const folders = [dataFolder, `${dataRunFolder}/trial`, dataRunFolder];
      await host.run('rmdir', folders, { timeoutMs: commandTimeoutMs });
      return undefined;
    },
    roleGroups: [new DataRole(parts)],
  } satisfies Controller;
}

const definitionsIn = (view: ClusterView) =>
  dataFoldersIn(view).map(each => definitionOf(each, view.self.name));
const isAmong = (all: readonly Definition[], one: Definition) =>
  all.some(each => isDeepStrictEqual(each, one));

class DataRole implements RoleGroup {
  readonly name = service;
  readonly #parts: Parts;
  /** By the JSON of their definition. */
  #keepers = new Map<string, FolderKeeper>();
  #outcomes: readonly Outcome[] = [];

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  follows = (report: ServiceReport) => statusIn(report, 'data').servedPorts !== undefined;
  /** A member that begins to serve causes a pass by its report. */
  needsPassSoon = () =>
    this.#outcomes.some(({ stage, problem }) => stage === 'coming' && problem?.code !== 'data-unserved');

  restMs(): number {
    if (this.#outcomes.length === 0) return restMs.withoutFolders;
    return this.#outcomes.every(({ stage }) => stage === 'working') ? restMs.usual : restMs.troubled;
  }

  async watch(host: Host): Promise<string> {
    const view = await this.#parts.view();
    if (dataFoldersIn(view).length === 0) return '';
    const own = foldersOn(view, view.self.name);
    const matters = (folder: string) =>
      isWithin(folder, dataFolder) || own.some(each => isWithin(sourceOf(each).path, folder));
    return JSON.stringify({
      mounts: (await readMountedTrees(host)).filter(({ folder }) => matters(folder)),
      servers: await Promise.all(own.map(({ served }) => isServerRunning(host, served.port))),
      groups: own.length > 0 && (await host.versionOf('/etc/group')),
    });
  }

  async pass(host: Host, view: ClusterView): Promise<readonly ServiceReport[]> {
    const { folders } = settingsIn(view);
    await ensureDataFolder(host);
    const report = readyReport(service, this.name);
    const isTidy = await this.#takeAwayOthers(host, view);
    if (!isTidy)
      return [{ ...report, state: 'starting', detail: 'waiting for the latest state of the cluster' }];
    const keepers = new Map<string, FolderKeeper>();
    const passes = folders.map(folder => {
      const definition = definitionOf(folder, view.self.name);
      const key = JSON.stringify(definition);
      const keeper = this.#keepers.get(key) ?? new FolderKeeper(definition);
      keepers.set(key, keeper);
      return keeper.keep(host, view, folder);
    });
    this.#keepers = keepers;
    this.#outcomes = await Promise.all(passes);
    const version = view.settings[service]?.version;
    return version === undefined ? [] : [{ ...report, ...summaryOf(this.#outcomes, version) }];
  }

  /** Resolves with false if that must wait. An agent that has just started may see old settings, and must not fail jobs for them. */
  async #takeAwayOthers(host: Host, view: ClusterView): Promise<boolean> {
    const unwanted = (await presentDefinitions(host)).filter(each => !isAmong(definitionsIn(view), each));
    if (unwanted.length === 0) return true;
    if (!(await this.#parts.catchUp())) return false;
    const latest = await this.#parts.view();
    if (latest.settings[service]?.version !== view.settings[service]?.version) return false;
    for (const definition of unwanted) await takeAway(host, definition);
    return true;
  }
}

/** The role stays ready while a folder is away, because a reboot or an upgrade would otherwise wait for that folder. Pure. */
export function summaryOf(outcomes: readonly Outcome[], version: number): Partial<ServiceReport> {
  const count = (stage: Outcome['stage']) => outcomes.filter(each => each.stage === stage).length;
  const servedPorts = outcomes.flatMap(({ servedPort }) => servedPort ?? []);
  const isApplied = count('coming') + count('failed') === 0;
  const report: Partial<ServiceReport> = {
    state: outcomes.length === 0 ? 'released' : 'ready',
    detail: count('working') === outcomes.length ? `${countText(outcomes.length, 'folder')} mounted` : '',
    ...(isApplied && { settingsVersion: version }),
    ...(count('failed') > 0 && { rejectedVersion: version }),
    ...(servedPorts.length > 0 && { status: { servedPorts } }),
  };
  return withProblems(report, ...outcomes.map(({ problem }) => problem));
}
