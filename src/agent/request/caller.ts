// The identity and permissions of an admin API caller.
import { type AccessRole, accessRoles } from '../../model/access.ts';
import { denied } from './refusal.ts';

export interface Caller {
  /** Name shown in the history, such as `ada@example.com`; empty for ClusterOS itself. */
  readonly name: string;
  /** The name to pass to `clusterctl user access grant`, such as `ada@example.com` or a tag; empty if the caller cannot be granted a role. */
  readonly grantee: string;
  readonly role: AccessRole;
  /** The caller's account on the cluster machines; empty if it is unknown. */
  readonly account: string;
  /** Set for a user on this machine who has a socket of her own. It only keeps her requests apart from those of others. */
  readonly uid?: number;
}

/** The caller for changes that ClusterOS makes automatically. */
export const noCaller: Caller = { name: '', grantee: '', role: 'administrator', account: '' };

/** @throws Refusal if the caller does not have at least the role `needed` */
export function authorise({ name, grantee, role }: Caller, needed: AccessRole): void {
  if (accessRoles.indexOf(role) >= accessRoles.indexOf(needed)) return;
  const fix =
    grantee === ''
      ? 'run clusterctl with sudo on a machine of the cluster, or connect from your own computer'
      : `ask an administrator to run "clusterctl user access grant ${grantee} ${needed}"`;
  throw denied(`${name} has the ${role} role, but this action requires the ${needed} role: ${fix}`);
}

/**
 * An unidentified user on a member's machine. The caller is limited to the viewer role, because all users on that machine connect from the
 * same address.
 */
export const anonymousUserOn = (member: string): Caller => ({
  name: `a user on ${member}`,
  grantee: '',
  role: 'viewer',
  account: '',
});
