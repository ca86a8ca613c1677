// Runs all role groups of an integration one after another, as a single pass.

import type { Host } from '../../../src/host/host.ts';
import type { ServiceReport } from '../../../src/model/report.ts';
import type { ClusterView } from '../../../src/model/view.ts';
import type { Integration } from '../../../src/reconcile/controller.ts';

export interface InOnePass extends Integration {
  pass(
    host: Host,
    view: ClusterView,
    onReport: (report: ServiceReport) => void,
  ): Promise<readonly ServiceReport[]>;
}

export function inOnePass(integration: Integration): InOnePass {
  return {
    ...integration,
    async pass(host, view, onReport) {
      const reports: ServiceReport[] = [];
      for (const group of integration.roleGroups) reports.push(...(await group.pass(host, view, onReport)));
      return reports;
    },
  };
}
