// The health controller: each member checks that it can run a job, and takes no work while it cannot.

import { decideHealth, service } from '../../model/checks.ts';
import { scratchFolder } from '../../model/scratch.ts';
import type { Controller, RoleGroup } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { accountingCheck } from './checks/accounting.ts';
import { disksCheck, mountCheck, runCheck, spaceCheck } from './checks/disks.ts';
import { acceptGpus, gpusCheck, gresCheck } from './checks/gpus.ts';
import { homeCheck } from './checks/home.ts';
import { memoryCheck } from './checks/memory.ts';
import { mungeCheck } from './checks/munge.ts';
import { connectRequest, reachCheck } from './checks/reach.ts';
import { scriptChecks } from './checks/scripts.ts';
import { slurmUserCheck } from './checks/slurm-user.ts';
import { CheckRunner } from './runner.ts';
import { endUpkeep, upkeepGroup } from './upkeep.ts';

export function healthController({
  dataDir,
  configDir,
  peers,
  counterparts,
  view: currentView,
}: Pick<Context, 'counterparts' | 'dataDir' | 'configDir' | 'peers' | 'view'>) {
  const builtIn = [
    homeCheck,
    mungeCheck,
    slurmUserCheck,
    disksCheck,
    runCheck,
    mountCheck(scratchFolder),
    mountCheck('/tmp'),
    spaceCheck(),
    memoryCheck(dataDir),
    gpusCheck(dataDir),
    gresCheck,
    accountingCheck(),
    reachCheck(counterparts),
  ];
  const runner = new CheckRunner(async host => [...builtIn, ...(await scriptChecks(host, configDir))]);
  const upkeep = upkeepGroup(peers, currentView);

  return {
    name: service,

    decide: decideHealth,
    withdraw: host => endUpkeep(host).then(() => undefined),
    resume: host => runner.overrule(host),
    requests: {
      ...connectRequest(currentView),
      'health.acceptGpus': async host => acceptGpus(host, await currentView(), dataDir),
    },
    roleGroups: [
      { name: runner.name, needsPassSoon: () => runner.needsPassSoon(), pass: onceAdmitted(runner) },
      { ...upkeep, pass: onceAdmitted(upkeep) },
    ],
  } satisfies Controller;
}

/** The group's pass, which does nothing until this machine is a member. */
function onceAdmitted(group: RoleGroup): RoleGroup['pass'] {
  return async (host, view, onReport) => {
    const isMember = view.nodes.some(({ id }) => id === view.self.id);
    return isMember ? await group.pass(host, view, onReport) : [];
  };
}
