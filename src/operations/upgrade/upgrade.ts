// The upgrade controller: reports pending updates, and takes this member's turn in an upgrade. The leader's part is in rollout.ts.

import type { Host } from '../../host/host.ts';
import { problemText } from '../../model/problems/catalogue.ts';
import { settingsError } from '../../model/schema.ts';
import { messageOf } from '../../model/service-error.ts';
import { service, upgradeSettingsIn, upgradeSettingsShape } from '../../model/upgrade.ts';
import type { Controller, SettingsValidator } from '../../reconcile/controller.ts';
import type { Context } from '../../reconcile/definition.ts';
import { MemberSteps } from './member.ts';
import { guardFiles, survey, updatesGroup } from './survey.ts';

const isManaged = async (host: Host) => (await host.which('apt-get')) !== undefined;

export function upgradeController(context: Pick<Context, 'dataDir' | 'retry' | 'nowMs' | 'view'>) {
  const steps = new MemberSteps(context);
  const updates = updatesGroup(isManaged);
  const cleanUp = async (host: Host) => {
    await steps.end(host);
    for (const path of Object.keys(guardFiles)) await host.removeFile(path);
  };
  return {
    name: service,
    settings: settingsValidator,
    withdraw: host => cleanUp(host).then(() => undefined, messageOf),
    resume: () => Promise.reject(new Error(problemText('being-upgraded'))),
    requests: {
      async 'upgrade.survey'(host, { securityOnly }) {
        const view = await context.view();
        if (!(await isManaged(host))) throw new Error('upgrades need systemd and apt');
        const found = await survey(host, view, securityOnly);
        return { ...found, notes: [...found.notes, ...updates.notes()] };
      },
    },
    roleGroups: [updates, steps],
  } satisfies Controller;
}

export const settingsValidator: SettingsValidator = {
  async validate(_host, view, wanted) {
    const { data, error } = upgradeSettingsShape.safeParse(wanted);
    if (!data) return { refused: settingsError(error, Object.keys(upgradeSettingsShape.shape)) };
    const { schedule, hours, timeZone } = data;
    const isSame = JSON.stringify(data) === JSON.stringify(upgradeSettingsIn(view));
    const change =
      schedule === 'off'
        ? 'install no updates automatically'
        : `install security updates and reboot where needed, every ${schedule} (${timeZone}) for ${hours} hours`;
    return {
      settings: data,
      changes: isSame ? [] : [change],
      disruptions:
        isSame || schedule === 'off' ? [] : ['reboot machines without asking, when an update needs it'],
    };
  },
};
