// Puts a copy of the shared folders on a whole disk. Once the log has the disk, the copy moves there like any other (model/placement.ts).

import { storageReport } from '../model/home.ts';
import { isServed, memberAt, placeOn, wantedPlaces, whyNoCopy } from '../model/placement.ts';
import { faultOf, reportText } from '../model/report.ts';
import { copiesOf, isSamePlace } from '../model/state/storage.ts';
import type { ClusterView, ViewNode } from '../model/view.ts';
import { hourMs, jobsLimitMs, type Sequence, StepFailure } from './operation.ts';

function memberOf({ nodes }: ClusterView, id: string): ViewNode {
  const member = nodes.find(each => each.id === id);
  if (!member) throw new StepFailure('node-removed', 'the machine was removed');
  return member;
}

export const moveDisk: Sequence<'move-disk'> = {
  kind: 'move-disk',
  service: 'home',
  steps: [
    {
      name: 'format',
      limitMs: hourMs,
      async run({ view, ask, commit }, { node, spec }) {
        await ask(memberOf(view(), node), 'home.formatDisk', spec);
        const change = { kind: 'add-disk', place: { node, disk: spec.uuid } } as const;
        await commit({ kind: 'change-storage', from: view().storage.version, change });
      },
    },
    {
      name: 'resync',
      limitMs: jobsLimitMs,
      async run(context, { node, spec }) {
        const view = context.view();
        const { volume } = view.storage;
        const member = memberOf(view, node);
        const place = placeOn(view, node);
        // The disk is used as soon as the folders are replicated.
        if (!volume) return undefined;
        const why = whyNoCopy(view, member);
        if (member.awayMs >= hourMs)
          throw new StepFailure(
            'member-offline',
            `${member.name} is offline, and gets its copy when it returns`,
          );
        if (why !== undefined) return `${member.name} ${why}`;
        if (place.disk !== spec.uuid || !wantedPlaces(view).includes(place))
          throw new StepFailure('superseded', 'the copies go to disks that were added later');
        const own = copiesOf(view.storage).filter(each => each.node === node);
        const isCurrent = volume.server.node === node || volume.isStandbyCurrent;
        if (own.length === 1 && isSamePlace(place, own[0]) && isCurrent && isServed(view)) return undefined;
        const server = memberAt(view, volume.server);
        const report = server && storageReport(server);
        return faultOf(report) ? reportText(report) : 'moving the server of the shared folders';
      },
    },
  ],
  whyIrreversible: ({ storage }, { spec }) =>
    storage.disks.some(({ disk }) => disk === spec.uuid)
      ? 'the disk is formatted, and the copy moves there by itself while jobs run. A disk that you add later takes its place'
      : undefined,
};
