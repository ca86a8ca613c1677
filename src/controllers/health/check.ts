// The interface of a health check.

import type { Host } from '../../host/host.ts';
import type { Problem } from '../../model/problems/catalogue.ts';
import type { ClusterView } from '../../model/view.ts';

export interface HealthCheck {
  readonly name: string;
  /**
   * What a lasting failure does. `drain`: drains the member, unless the check fails on all members. `block`: drains the member even then,
   * because no job could run. `warn`: is only reported.
   */
  readonly effect: 'drain' | 'block' | 'warn';
  /**
   * Resolves with the problem and its fix; undefined if the check passes or does not apply. The same problem must produce the same text. A
   * rejection counts as a failure. Must end within half a minute.
   */
  run(host: Host, view: ClusterView): Promise<Problem | undefined>;
  /** Makes the present state the normal one. Called when an operator resumes the member while the check fails. */
  accept?(host: Host): Promise<void>;
}
