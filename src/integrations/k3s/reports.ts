// Status reports for the Kubernetes roles, and the evidence they carry for the leader.

import { service } from '../../model/k3s.ts';
import type { ServiceReport } from '../../model/view.ts';

/** Returns a `ready` report for a role assignment, with the overrides in `change` applied. */
export function reportWith(
  { role, token }: Pick<ServiceReport, 'role' | 'token'>,
  change: Partial<ServiceReport>,
): ServiceReport {
  return { service, role, token, state: 'ready', step: '', reason: '', detail: '', ...change };
}

export const evidence = {
  /** Hash of the certificate authority on a server. */
  ca: (hash: string) => `ca=${hash}`,
  /** Identifies the version of the server token that encrypts the server's datastore. */
  token: (id: string) => `token=${id}`,
  /**
   * Indicates that a server can carry out this recovery operation. The leader waits for this evidence before it revokes the other servers'
   * roles.
   */
  able: (operation: number) => `able=${operation}`,
  /** Indicates that a server has completed this recovery operation. */
  restored: (operation: number) => `restored=${operation}`,
  // The coordinator reports the entries below. Each entry includes the token of the role assignment that it refers to.
  drained: (token: number) => `drained=${token}`,
  gone: (token: number) => `gone=${token}`,
  /** Indicates that the server has never joined and has been unreachable for a long time. */
  away: (token: number) => `away=${token}`,
  /** A one-line message for the operator that explains what a `leave` operation is waiting for. */
  held: (token: number, why: string) => `held=${token} ${why}`,
};
