// The problems of operations, and the reasons for which one cannot go on.
import type { Entries } from './entry.ts';

export const operations = {
  'operation-running': { severity: 'progress', text: '{progress}', check: 'operations', state: 'running' },
  'operation-failed': {
    severity: 'error',
    text: '{progress}',
    fix: 'run "clusterctl operations" to see what failed and why',
    check: 'operations',
    state: 'failed',
  },
  'decisions-due': { severity: 'progress', text: '{count} about to start', check: 'operations' },
  'storage-moving': {
    severity: 'progress',
    text: 'the shared folders are {change}; nothing to do',
    check: 'home',
    state: 'running',
  },
  'storage-preparing': {
    severity: 'progress',
    text: 'the shared folders are {change}; nothing to do',
    check: 'home',
    state: 'running',
  },
  'cannot-reboot': { severity: 'error', text: 'cannot reboot: {cause}' },
  'not-back': { severity: 'refusal', text: '{member} has not come back', fix: 'check the machine' },
  'voter-needed': { severity: 'refusal', text: '{obstacle}', fix: 'start it or remove it, and try again' },
  'only-voter': {
    severity: 'refusal',
    text: '{member} is the only voter, and no other member can replace it',
    fix: 'start or add another member and try again',
  },
  'only-k3s-server': {
    severity: 'refusal',
    text: '{member} is the only Kubernetes server',
    fix: 'install k3s on another member first',
  },
  'join-irreversible': {
    severity: 'refusal',
    text: 'the cluster keeps trying to give each member its roles, and ends this when the role has moved',
    fix: 'to take the member out of use, run "clusterctl member drain"',
  },
  'leave-irreversible': {
    severity: 'refusal',
    text: 'the member would keep a role that it must not have any more',
    fix: 'first give it the role back with "clusterctl config edit". If it is lost, run "clusterctl member remove"',
  },
  'move-irreversible': {
    severity: 'refusal',
    text: 'some files are in each storage',
    fix: 'if a member is lost, remove it. To go back, run "clusterctl home set {from}"',
  },
  'went-offline': { severity: 'refusal', text: '{names} went offline', fix: 'run the command again' },
} as const satisfies Entries;
