// The problems that the health checks find on a member.
import { homeOutage, leaderless, mountFailures, retryMs, slurmOutage } from './causes.ts';
import type { Entries } from './entry.ts';

export const health = {
  'check-failed': {
    severity: 'error',
    text: 'the check "{check}" failed: {cause}',
    explainedByAny: [...homeOutage, ...slurmOutage],
  },
  'home-read-only': {
    severity: 'error',
    text: '/cluster is {state}',
    fix: 'run "clusterctl service show home"',
    afterMs: retryMs,
    explainedBy: mountFailures,
    explainedByAny: homeOutage,
  },
  'home-unwritable': {
    severity: 'error',
    text: 'cannot write to /cluster ({why})',
    fix: 'run "clusterctl service show home"',
    afterMs: retryMs,
    explainedBy: mountFailures,
    explainedByAny: [...homeOutage, ...leaderless],
  },
  'munged-silent': { severity: 'error', text: 'munged does not work', fix: 'see /var/log/munge/munged.log' },
  'system-disk-full': {
    severity: 'error',
    text: 'the disk that contains {folder} is full',
    fix: 'free some space',
    explainedBy: ['disk-full'],
  },
  'spool-unwritable': {
    severity: 'error',
    text: 'cannot write to {folder} ({why})',
    fix: 'look for disk errors with "dmesg"',
  },
  'run-full': {
    severity: 'error',
    text: '/run is full, mostly with {content}',
    fix: 'delete what is not needed, or reboot',
  },
  'space-low': {
    severity: 'warning',
    text: '{disk} is full{user}',
    fix: 'delete files',
    explainedBy: ['disk-full'],
  },
  'memory-lost': {
    severity: 'error',
    text: 'the machine has {mib} MiB of memory instead of {formerMib}',
    fix: 'check its memory modules, or accept the new size with "clusterctl member resume {member}"',
  },
  'gres-offers-bad-gpu': {
    severity: 'error',
    text: 'your /etc/slurm/gres.conf offers the {state} GPU {file}',
  },
  'ufw-blocks': {
    severity: 'error',
    text: 'ufw keeps the other machines from connecting to this machine, so jobs fail',
    fix: 'run "ufw prepend allow {source}"',
  },
  'firewalld-blocks': {
    severity: 'error',
    text: 'firewalld keeps the other machines from connecting to this machine, so jobs fail',
    fix: 'run "firewall-cmd --permanent --zone=trusted --add-{source}" and "firewall-cmd --reload"',
  },
  'firewall-blocks': {
    severity: 'error',
    text: 'a firewall keeps the other machines from connecting to this machine, so jobs fail',
    fix: 'allow all traffic {source}; "nft list ruleset" shows the rules',
  },
  'script-unsafe': {
    severity: 'error',
    text: '{path} was not run',
    fix: 'it and its folder must belong to root, and must not be links or be writable by others',
  },
  'script-failed': { severity: 'error', text: '{path} {how}' },
  'jobs-unrecorded': {
    severity: 'warning',
    text: 'finished jobs are missing from the accounting',
    fix: 'see /var/log/slurm/slurmdbd.log',
    explainedByAny: slurmOutage,
  },
  'machine-upkeep': { severity: 'warning', text: '{what}: {cause}' },
  'inhibitor-missing': {
    severity: 'warning',
    text: 'logind does not list the lock that prevents this machine from suspending',
    fix: 'see "journalctl -u {unit}"',
  },
} as const satisfies Entries;
