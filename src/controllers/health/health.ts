// The health integration: each member checks that it can run a job, and takes no work while it cannot.

import { decideHealth, service } from '../../model/checks.ts';
import { messageOf } from '../../model/service-error.ts';
import { isOnLoopback } from '../../model/view.ts';
import { rebootGroup } from '../../operations/reboot/member.ts';
import { type Integration, type RoleGroup, resumeQuestion } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { accountingCheck } from './checks/accounting.ts';
import { disksCheck, tmpCheck } from './checks/disks.ts';
import { acceptGpus, gpusCheck, gresCheck } from './checks/gpus.ts';
import { homeCheck } from './checks/home.ts';
import { memoryCheck } from './checks/memory.ts';
import { mungeCheck } from './checks/munge.ts';
import { scriptChecks } from './checks/scripts.ts';
import { slurmUserCheck } from './checks/slurm-user.ts';
import { CheckRunner } from './runner.ts';
import { endUpkeep, upkeepGroup } from './upkeep.ts';

export function healthIntegration({
  dataDir,
  configDir,
  peers,
  view: currentView,
}: Pick<Context, 'dataDir' | 'configDir' | 'peers' | 'view'>): Integration {
  const builtIn = [
    homeCheck,
    mungeCheck,
    slurmUserCheck,
    disksCheck,
    tmpCheck,
    memoryCheck(dataDir),
    gpusCheck(dataDir),
    gresCheck,
    accountingCheck(),
  ];
  const runner = new CheckRunner(async host => [...builtIn, ...(await scriptChecks(host, configDir))]);
  const upkeep = upkeepGroup(peers, currentView);
  let isActive = false;
  const onMember = (group: RoleGroup, rest: Partial<RoleGroup>): RoleGroup => ({
    ...rest,
    name: group.name,
    async pass(host, view, onReport) {
      isActive = !isOnLoopback(view);
      return isActive && view.nodes.some(({ id }) => id === view.self.id)
        ? group.pass(host, view, onReport)
        : [];
    },
  });
  return {
    name: service,
    keys: [],
    settings: {
      inForce: () => ({}),
      judge: async () => ({
        refused: `health has no settings: put your own checks in ${configDir}/checks.d`,
      }),
    },
    capabilities: async () => [],
    decide: decideHealth,
    withdraw: async host => (isActive ? endUpkeep(host).then(() => '', messageOf) : ''),
    commands: {
      callees: ({ nodes }, verb) =>
        verb === 'accept-gpus' ? { nodes: nodes.map(({ id }) => id), question: verb } : undefined,
      idleReason: () => '',
    },
    async answer(host, question) {
      if (question === 'accept-gpus') return acceptGpus(host, await currentView(), dataDir).then(() => '');
      if (question !== resumeQuestion) throw new Error(`unknown request "${question}"`);
      await runner.overrule(host);
      return '';
    },
    roleGroups: [
      onMember(runner, { isRestless: () => runner.isRestless() }),
      onMember(upkeep, upkeep),
      rebootGroup(dataDir, isOnLoopback),
    ],
  };
}
