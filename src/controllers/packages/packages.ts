// The packages controller: gives every member the same Debian packages and apt sources.

import { Backoff } from '../../host/backoff.ts';
import { dpkgMark } from '../../integrations/apt/apt.ts';
import { Installer } from '../../integrations/apt/install.ts';
import { useRelease } from '../../integrations/apt/release.ts';
import { matchSources } from '../../integrations/apt/sources.ts';
import { k3sBranchOf } from '../../integrations/k3s/view.ts';
import { isHere, keepReason, reasonsOf } from '../../model/drains.ts';
import { oneLine } from '../../model/one-line.ts';
import { lacksPackages, namesFor, packagesShape, service, settingsIn } from '../../model/packages.ts';
import { newProblem } from '../../model/problems/catalogue.ts';
import { mpiPackages } from '../../model/releases.ts';
import type { ServiceReport } from '../../model/report.ts';
import { messageOf } from '../../model/service-error.ts';
import { countText } from '../../model/text.ts';
import { longWaitMs } from '../../model/time-scale.ts';
import type { ClusterView, Decision } from '../../model/view.ts';
import type { Controller, RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { forgetDrivers, prepareDrivers } from './gpu-drivers.ts';
import { settingsValidator, simulateInstall } from './settings-check.ts';

type Parts = Pick<Context, 'configDir' | 'counterparts' | 'detectSoftware' | 'nowMs' | 'flag'>;

export function packagesController(parts: Parts) {
  return {
    name: service,
    settings: settingsValidator(parts.counterparts),
    decide: view => [...(parts.flag('mpi') ? mpiFromStart(view) : []), ...decideDrains(view)],
    async withdraw(host): Promise<string | undefined> {
      await forgetDrivers(host);
      await matchSources(host, []);
      return undefined;
    },
    requests: { 'packages.simulate': simulateInstall },
    roleGroups: [listGroup(parts), softwareGroup(parts)],
  } satisfies Controller;
}

/** Puts MPI on the list of a new cluster. */
function mpiFromStart(view: ClusterView): Decision[] {
  if (view.settings[service]) return [];
  return [{ kind: 'configure', service, settings: packagesShape.parse({ packages: mpiPackages }) }];
}

/** Keeps jobs away from a member that has missed a change of the list, until it has caught up. */
function decideDrains(view: ClusterView): Decision[] {
  return view.nodes.flatMap(node => {
    const hasMissed = (!isHere(node) || service in reasonsOf(node)) && lacksPackages(view, node);
    return keepReason(node, service, hasMissed ? 'packages must be installed first' : undefined);
  });
}

/** Somebody may use apt by hand. The daemons of SLURM restart when the member's record shows another version. */
function softwareGroup({ detectSoftware }: Parts): RoleGroup {
  let seen: string | undefined;
  return {
    name: 'software',
    isBackground: true,
    restMs: () => 3_600_000,
    watch: dpkgMark,
    async pass(host) {
      const mark = await dpkgMark(host);
      const hasChanged = seen !== undefined && seen !== mark;
      if (hasChanged) await detectSoftware();
      seen = mark;
      return [];
    },
  };
}

function listGroup({ configDir, detectSoftware, nowMs }: Parts): RoleGroup {
  const base = { service, role: 'list', token: 0, step: '' };
  const newBackoff = () => new Backoff(longWaitMs(15_000), longWaitMs(1_800_000));
  let last: { goal: string; dpkg: string; report: ServiceReport } | undefined;
  let retries = newBackoff();
  return {
    name: base.role,
    async pass(host, view, onReport) {
      const settingsVersion = view.settings[service]?.version;
      const own = view.nodes.find(({ id }) => id === view.self.id);
      if (settingsVersion === undefined || !own) return [];
      const settings = settingsIn(view);
      const wanted = namesFor(settings.packages, own);
      const goal = JSON.stringify([
        settingsVersion,
        wanted,
        settings.gpuDrivers && [view.settings.shares?.version, own.tags],
      ]);
      const dpkgBefore = await dpkgMark(host);
      const isNew = goal !== last?.goal;
      if (last && !isNew && last.report.state === 'ready' && last.dpkg === dpkgBefore) return [last.report];
      if (isNew) retries = newBackoff();
      if (!retries.tryNow(nowMs()) && last) return [last.report];
      // A retry keeps its error on display.
      const onProgress = (detail: string) => {
        if (isNew) onReport({ ...base, state: 'starting', detail: oneLine(detail) });
      };
      // The file is next to the settings, because cluster-os-install does not copy the data folder.
      const installer = new Installer(host, `${configDir}/packages.json`, onProgress, k3sBranchOf(view));
      let summary = '';
      const apply = async () => {
        const { release } = settings;
        const ofRelease =
          release && (await useRelease(host, release, `${configDir}/release.json`).catch(messageOf));
        const {
          sources = [],
          packages = [],
          note = '',
        } = settings.gpuDrivers
          ? await prepareDrivers(host, view, own, settings.gpuDrivers, await installer.listed())
          : {};
        summary = `${countText(wanted.length + packages.length, 'package')} installed${note && `; ${note}`}`;
        return [
          ...(ofRelease ? [`cannot change the release: ${ofRelease}`] : []),
          ...(await matchSources(host, [...settings.sources, ...sources])),
          ...(await installer.match(wanted, packages)),
        ];
      };
      const problems = await apply().catch(error => [messageOf(error)]);
      const dpkg = await dpkgMark(host);
      if (dpkg !== dpkgBefore) await detectSoftware();
      const report: ServiceReport =
        problems.length === 0
          ? {
              ...base,
              settingsVersion,
              state: 'ready',
              detail: summary,
            }
          : {
              ...base,
              settingsVersion,
              state: 'failing',
              problems: problems.map(cause => newProblem('not-installed', { cause })),
              detail: '',
            };
      last = { goal, dpkg, report };
      return [report];
    },
  };
}
