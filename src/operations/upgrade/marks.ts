// The evidence that members report about updates and about their turn in an upgrade. Pure.

import { service } from '../../model/upgrade.ts';
import type { ServiceReport } from '../../model/view.ts';

export const roles = { updates: 'updates', turn: 'turn' } as const;

/** `current`: there is nothing to install. `reboots`: the member needs a reboot, now or for its packages. */
export type Mark =
  | 'current'
  | 'downloaded'
  | 'reboots'
  | 'installed'
  | 'passed'
  | 'overdue'
  | 'confirmed'
  | 'failed'
  | 'rolled-back';

export interface Pending {
  readonly securityUpdates: number;
  readonly needsReboot: boolean;
  readonly updatesUnknown: boolean;
}

export const pendingEvidence = (pending: Pending): readonly string[] =>
  Object.entries(pending).flatMap(([name, value]) => (value ? `${name}=${Number(value)}` : []));

export function pendingOf(reports: readonly ServiceReport[]): Pending {
  const { evidence = [] } =
    reports.find(each => each.service === service && each.role === roles.updates) ?? {};
  const count = (name: keyof Pending) =>
    Number(new RegExp(`\\b${name}=(\\d{1,6})`).exec(evidence.join(' '))?.[1] ?? 0);
  return {
    securityUpdates: count('securityUpdates'),
    needsReboot: count('needsReboot') > 0,
    updatesUnknown: count('updatesUnknown') > 0,
  };
}
