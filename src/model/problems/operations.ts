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
    text: '{member} is the only voter, and no other machine can replace it',
    fix: 'start or add another machine and try again',
  },
  'only-k3s-server': {
    severity: 'refusal',
    text: '{member} is the only Kubernetes server',
    fix: 'install k3s on another machine first',
  },
  'join-irreversible': {
    severity: 'refusal',
    text: 'the cluster keeps trying to start this role until the role moves to another machine',
    fix: 'to take the machine out of use, run "clusterctl member drain"',
  },
  'leave-irreversible': {
    severity: 'refusal',
    text: 'the machine would keep a role that the configuration no longer gives it',
    fix: 'first give it the role back with "clusterctl config edit". If it is lost, run "clusterctl member remove"',
  },
  'move-irreversible': {
    severity: 'refusal',
    text: 'some files have moved already, and others are still in the old storage',
    fix: 'if a machine is lost, remove it. To go back, run "clusterctl home set {from}"',
  },
  'went-offline': { severity: 'refusal', text: '{names} went offline', fix: 'run the command again' },
} as const satisfies Entries;
