// The upgrade integration: reports pending updates, and takes this member's turn in an upgrade. The leader's part is in rollout.ts.

import type { Host } from '../../host/host.ts';
import { hasSystemd } from '../../host/systemd.ts';
import { settingsError } from '../../model/schema.ts';
import { messageOf } from '../../model/service-error.ts';
import { service, shape } from '../../model/upgrade.ts';
import type { ClusterView } from '../../model/view.ts';
import { isOnLoopback } from '../../model/view.ts';
import type { SettingsChecker } from '../../reconcile/controller.ts';
import { type Integration, resumeQuestion } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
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

export const settingsChecker: SettingsChecker = {
  inForce: decided => shape.safeParse(decided?.settings ?? {}).data,
  async judge(_host, view, wanted) {
    const { data, error } = shape.safeParse(wanted);
    if (!data) return { refused: settingsError(error, Object.keys(shape.shape)) };
    const { schedule, hours, timeZone } = data;
    const isSame = JSON.stringify(data) === JSON.stringify(this.inForce(view.settings[service]));
    const change =
      schedule === 'off'
        ? 'install no updates automatically'
        : `install security updates and reboot where needed, every ${schedule} (${timeZone}) for ${hours} hours`;
    return { settings: data, changes: isSame ? [] : [change], harms: [] };
  },
};
