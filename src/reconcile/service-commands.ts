// Operator commands, such as `clusterctl k3s snapshot`, `recover` and `forget`, for a service that keeps its own datastore. All methods are
// pure.
import type { Assignment, ClusterView } from '../model/view.ts';

export interface ServiceCommands {
  /** The commands that anybody may send, because the service itself checks who is asking. */
  readonly openVerbs?: readonly string[];
  /**
   * Returns the IDs of the members that can run the operator's command `verb`, in order of preference. Also returns the request to send to
   * them. Returns undefined if the verb is unknown.
   */
  callees(
    view: ClusterView,
    verb: string,
    argument: string,
  ): { readonly nodes: readonly string[]; readonly question: string } | undefined;
  /** Returns the assignment and steps for recovering the service from the data on `node`; undefined if recovery is not possible. */
  recoverable?(
    view: ClusterView,
    node: string,
  ): { readonly assignment: Assignment; readonly steps: readonly string[] } | undefined;
  /** Explains why the service's data must not be discarded now; empty if it is safe to discard. */
  forgetHarm?(view: ClusterView): string;
  /** Explains why no member has a role in the service and how to fix that; empty if any member has a role. */
  idleReason(view: ClusterView): string;
}
