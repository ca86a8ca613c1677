// The upgrade integration: reports pending updates, and takes this member's turn in an upgrade. The leader's part is in rollout.ts.
import type { ClusterView } from '../cluster-view.ts';
import { isOnLoopback } from '../cluster-view.ts';
import type { Context } from '../definition.ts';
import type { Host } from '../host.ts';
import { type Integration, resumeQuestion } from '../integration.ts';
import { messageOf } from '../service-error.ts';
import { hasSystemd } from '../systemd.ts';
import { service } from './marks.ts';
import { settingsChecker } from './schedule.ts';
import { guardFiles, survey, updatesGroup } from './survey.ts';
import { Turn } from './turn.ts';

const isManaged = async (host: Host, view: ClusterView) =>
  !isOnLoopback(view) && (await hasSystemd(host)) && (await host.which('apt-get')) !== undefined;

export function upgradeIntegration(
  context: Pick<Context, 'dataDir' | 'retry' | 'wallMs' | 'view'>,
): Integration {
  const turn = new Turn(context);
  const cleanUp = async (host: Host) => {
    if (!(await isManaged(host, await context.view()))) return;
    await turn.end(host);
    for (const path of Object.keys(guardFiles)) await host.removeFile(path);
  };
  return {
    name: service,
    keys: [],
    settings: settingsChecker,
    capabilities: async () => [],
    decide: () => [],
    withdraw: host => cleanUp(host).then(() => '', messageOf),
    async answer(host, question) {
      if (question === resumeQuestion) throw new Error('it is being upgraded: wait for its turn to end');
      if (question !== 'survey' && question !== 'survey security')
        throw new Error(`unknown request "${question}"`);
      if (!(await isManaged(host, await context.view()))) throw new Error('upgrades need systemd and apt');
      return JSON.stringify(await survey(host, question !== 'survey'));
    },
    roleGroups: [updatesGroup(isManaged), turn],
  };
}
