// Status reports for the Kubernetes roles.

import { service } from '../../model/k3s.ts';
import type { ServiceReport } from '../../model/report.ts';

/** Returns a `ready` report for a role assignment, with the overrides in `change` applied. */
export function reportWith(
  { role, token }: Pick<ServiceReport, 'role' | 'token'>,
  change: Partial<ServiceReport>,
): ServiceReport {
  return { service, role, token, state: 'ready', step: '', detail: '', ...change };
}
