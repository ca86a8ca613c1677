// The problems that any role can have.
import { homeOutage, leaderless, recoveryMs, retryMs } from './causes.ts';
import type { Entries } from './entry.ts';

export const roles = {
  'role-starting': {
    severity: 'warning',
    text: '{detail}',
    fix: 'if it makes no progress, run "clusterctl service show {service}"',
    state: 'stuck',
    afterMs: 15 * 60_000,
    explainedByAny: [...homeOutage, 'slurm-down', 'k3s-down', ...leaderless],
  },
  unexpected: {
    severity: 'error',
    text: '{cause}',
    afterMs: retryMs,
    explainedByAny: [...homeOutage, ...leaderless],
  },
  'from-newer-agent': {
    severity: 'warning',
    text: '{code} ({args})',
    fix: 'this machine\'s agent is newer, so run "clusterctl status" there',
  },
  'unit-failed': { severity: 'error', text: '{cause}', afterMs: retryMs },
  'systemd-slow': {
    severity: 'error',
    text: 'systemd does not answer about {unit}',
    fix: 'check whether the machine is overloaded',
    afterMs: recoveryMs,
  },
  restarting: {
    severity: 'error',
    text: 'the agent had to {action} several times, and now waits between attempts',
    fix: 'see {place}',
  },
  'fence-stays': {
    severity: 'error',
    text: '{member} gets no shared folders until its former jobs and pods have ended: {cause}',
    fix: 'run "clusterctl member reboot {member} --force"',
    afterMs: recoveryMs,
  },
  'held-back': {
    severity: 'error',
    text: 'programs that use {folders} wait, because this machine has no leader, and its jobs or pods may run elsewhere by now',
    fix: 'reconnect the machine or the voters. To give up its jobs instead, reboot it',
    explainedByAny: leaderless,
    keepsFix: true,
  },
  'role-moved': { severity: 'progress', text: '{role} has moved to another machine' },
  'stale-token': {
    severity: 'error',
    text: 'rejected an outdated {service} {role} role assignment: its token is {token}, but this machine has already used token {newest}',
  },
  'fencing-damaged': {
    severity: 'error',
    text: '{file} is damaged, so outdated role assignments cannot be detected',
    fix: 'check which roles this machine has ("clusterctl members"), then delete the file',
  },
  'program-missing': {
    severity: 'error',
    text: '{program} is not installed',
    fix: 'run "apt-get install {packages} --no-remove"',
  },
  'agent-restart-needed': {
    severity: 'notice',
    text: '{software} was installed after the agent started',
    fix: 'run "systemctl restart node-agent"',
  },
  'settings-unreadable': {
    severity: 'error',
    text: 'this version of ClusterOS cannot read the {what} settings ({why}), and has stopped all work that depends on them',
    fix: 'install the release that has saved them, or a later one, with "apt-get install clusteros" on that machine',
    subject: '{what}',
  },
  'format-unknown': {
    severity: 'error',
    text: '{file} has a format that this version of ClusterOS does not know',
    fix: 'keep the file, and install the release that has written it, or a later one',
  },
  'file-damaged': {
    severity: 'error',
    text: '{file} is damaged',
    fix: 'move it aside. ClusterOS then forgets what it has recorded there',
  },
  'keys-damaged': {
    severity: 'refusal',
    text: '{file} is damaged',
    fix: 'delete it, and start the agent again',
  },
  'cannot-check': {
    severity: 'warning',
    text: 'cannot check {what}: {cause}',
    fix: 'run this command as root',
  },
  'task-interrupted': { severity: 'refusal', text: 'it was interrupted', fix: 'run the command again' },
  'request-busy': {
    severity: 'refusal',
    text: 'another request of yours is still running',
    fix: 'try again in a moment',
  },
  'too-many-questions': {
    severity: 'refusal',
    text: 'too many reports were requested',
    fix: 'try again later',
  },
  'agent-starting': { severity: 'refusal', text: 'the agent has just started', fix: 'try again in a moment' },
  'unsafe-link': {
    severity: 'error',
    text: '{path} is a symbolic link that another account can change',
    fix: 'remove the link',
  },
  'not-a-file': { severity: 'error', text: '{path} is not a regular file', fix: 'remove it' },
  'mount-silent': {
    severity: 'error',
    text: '{folder} does not respond',
    fix: 'check its disk or server, or unmount it',
  },
  'ledger-damaged': { severity: 'error', text: '{file} is damaged', fix: 'delete it' },
} as const satisfies Entries;
