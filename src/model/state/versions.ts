// The version gate. An agent cannot read a log that contains a command it does not know, so the leader accepts a command only once every
// member supports it (docs/compatibility.md).

import type { ClusterState } from './cluster-state.ts';
import type { Command } from './command.ts';
import { mayRollBack } from './upgrade.ts';

/** Returns the lowest cluster version at which all agents apply `command` in the same way. A new command does not compile without a case. */
export function versionNeeded(command: Command): number {
  switch (command.kind) {
    case 'admit':
    case 'advance-drain':
    case 'advance-operation':
    case 'stop-operation':
    case 'advance-upgrade':
    case 'approve':
    case 'assign':
    case 'change-storage':
    case 'configure':
    case 'create-ticket':
    case 'drain':
    case 'forget-service':
    case 'found':
    case 'move':
    case 'open-operation':
    case 'override-voter':
    case 'raise-version':
    case 'record-events':
    case 'remove':
    case 'rename':
    case 'replace-cluster-key':
    case 'replace-secret':
    case 'require-approval':
    case 'resume':
    case 'revoke':
    case 'run':
    case 'save-records':
    case 'secret':
    case 'start-upgrade':
    case 'steer-upgrade':
    case 'use-ticket':
    case 'want-voters':
      return 1;
  }
}

/** The cluster version never falls, so it rises only when every member will keep its agent. */
export const mayRaiseVersion = (cluster: ClusterState): boolean => !mayRollBack(cluster);
