// `clusterctl home repair`: the plan comes from a check on the server, and the log then has the server repair the file system.
import { storageReport } from '../../model/home.ts';
import { isServed, memberAt } from '../../model/placement.ts';
import { reportText } from '../../model/report.ts';
import { isBeingRepaired, type Volume } from '../../model/state/storage.ts';
import type { ClusterView } from '../../model/view.ts';
import { askMember } from '../request/ask.ts';
import { decide } from '../request/decide.ts';
import type { Handler } from '../request/handler.ts';
import { unavailable } from '../request/refusal.ts';
import { volumeIn } from './home-copies.ts';
import { serverIn } from './homes.ts';

function effectsOf(view: ClusterView, { server, standby }: Volume, mayZeroLog: boolean): string[] {
  const name = memberAt(view, server)?.name;
  const second = standby?.hasFiles ? memberAt(view, standby)?.name : undefined;
  return [
    `run xfs_repair on ${name}, while programs that use /cluster wait`,
    `first save the present state on ${name}`,
    ...(second ? [`leave the copy on ${second} as it is, unless the repair loses nothing`] : []),
    mayZeroLog
      ? "zero XFS's log if it cannot be replayed, which loses the last changes"
      : "stop if XFS's log cannot be replayed",
  ];
}

export const planRepair: Handler<'PlanRepair'> = async (admin, { id, zeroLog }) => {
  const view = admin.agent.view();
  const volume = volumeIn(view);
  const server = serverIn(view);
  if (isBeingRepaired(volume))
    return { server: server.name, effects: ['wait for the repair that is running'] };
  const check = await askMember(admin, server, 'home.checkVolume', { id });
  if (check?.state === 'failed') throw unavailable('needed', `cannot check the file system: ${check.text}`);
  return {
    server: server.name,
    progress: check?.state === 'running' ? check.text : '',
    findings: [...(check?.result?.findings ?? [])],
    effects: effectsOf(view, volume, zeroLog),
  };
};

export const repairVolume: Handler<'RepairVolume'> = async (admin, { start, zeroLog }) => {
  const view = admin.agent.view();
  const volume = volumeIn(view);
  if (start && !isBeingRepaired(volume)) {
    await decide(admin, {
      kind: 'change-storage',
      from: view.storage.version,
      change: { kind: 'repair', mayZeroLog: zeroLog },
    });
    return { progress: 'starting' };
  }
  const server = serverIn(view);
  const { state, text, result } = await askMember(admin, server, 'home.repairStatus', null);
  if (isBeingRepaired(volume)) return { progress: state === 'running' ? text : 'waiting for the server' };
  if (volume.repair?.outcome === 'failed') return { failure: text || 'the server has rebooted since' };
  const report = storageReport(server);
  if (!isServed(view))
    return { progress: `waiting for ${server.name} to serve (${report ? reportText(report) : ''})` };
  return {
    findings: [...(result?.findings ?? [])],
    isLossy: volume.repair?.outcome === 'lossy',
    savedIn: result?.savedIn ?? '',
    heldBy: volume.isStandbyHeld ? (memberAt(view, volume.standby)?.name ?? '') : '',
  };
};
