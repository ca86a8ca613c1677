// The version gate. An agent cannot read a log that contains a command it does not know, so the leader accepts a command only once every
// member supports it (docs/compatibility.md).
import type { Command } from './command.ts';
import { availabilityVersion } from './drains.ts';

/** Returns the lowest cluster version at which all agents apply `command` in the same way. A new command does not compile without a case. */
export function versionNeeded(command: Command): number {
  switch (command.kind) {
    case 'drain':
    case 'resume':
      return command.owner === undefined ? 1 : availabilityVersion;
    case 'open-operation':
      return command.operation === 'reboot' ? availabilityVersion : 1;
    case 'advance-drain':
      return availabilityVersion;
    case 'configure':
      // An older agent stops managing all accounts if it cannot read one of them.
      if (command.service === 'users')
        return /"name":"[^"]*\.|"(shares|max\w+)":/.test(JSON.stringify(command.settings)) ? 3 : 1;
      return ['packages', 'upgrade', 'shares', 'backup', 'notify'].includes(command.service) ? 3 : 1;
    case 'run':
    case 'start-upgrade':
    case 'steer-upgrade':
    case 'advance-upgrade':
      return 3;
    case 'admit':
    case 'advance-operation':
    case 'approve':
    case 'assign':
    case 'create-ticket':
    case 'forget-service':
    case 'found':
    case 'move':
    case 'override-voter':
    case 'raise-version':
    case 'record-events':
    case 'remove':
    case 'replace-cluster-key':
    case 'replace-secret':
    case 'require-approval':
    case 'restore':
    case 'revoke':
    case 'save-records':
    case 'secret':
    case 'use-ticket':
    case 'want-voters':
      return 1;
  }
}
