// The problems of the data folders. None of them drains a member.
import { away, recoveryMs, retryMs } from './causes.ts';
import type { Entries } from './entry.ts';

export const data = {
  'data-member-off': {
    severity: 'error',
    text: 'programs that use {path} wait while {member} is off',
    fix: 'if the files of {path} are lost, run "clusterctl home data remove {name}"',
    state: 'away',
    subject: '{path}',
    keepsFix: true,
    explainedBy: away,
  },
  'data-no-member': {
    severity: 'error',
    text: 'programs that use {path} wait, because {machine} is not in the cluster',
    fix: 'let a machine with that name and that disk join, or run "clusterctl home data remove {name}"',
    state: 'away',
    subject: '{path}',
  },
  'data-unserved': {
    severity: 'error',
    text: 'programs that use {path} wait until {member} serves it',
    state: 'away',
    subject: '{path}',
    afterMs: recoveryMs,
    explainedBy: [...away, 'data-disk-missing', 'data-disk-failed', 'data-unusable'],
  },
  'data-disk-missing': {
    severity: 'error',
    text: 'programs that use {path} wait, because its disk is not mounted at {mountPoint}',
    fix: 'mount the disk of {path} at {mountPoint}. If it was replaced, run "clusterctl home data remove {name}", and add the folder again',
    state: 'away',
    subject: '{path}',
  },
  'data-disk-failed': {
    severity: 'error',
    text: 'programs that use {path} wait, because its disk has failed',
    fix: 'see "journalctl --dmesg". Then unmount {mountPoint}, repair it, and mount it again. If it is lost, run "clusterctl home data remove {name}"',
    state: 'away',
    subject: '{path}',
  },
  'data-unusable': {
    severity: 'error',
    text: '{path} is not available: {cause}',
    subject: '{path}',
    afterMs: retryMs,
  },
  'data-silent': {
    severity: 'error',
    text: 'programs that use {path} wait, because {source} does not respond',
    fix: 'check the machine, the disk and the firewall of {source}',
    state: 'away',
    subject: '{path}',
    afterMs: retryMs,
  },
  'data-full': {
    severity: 'notice',
    text: '{path} is {percent} % full',
    subject: '{path}',
  },
  'data-path-in-use': {
    severity: 'refusal',
    text: 'this machine has its own {path}, which a mount would hide',
    fix: 'move it elsewhere',
  },
  'data-unit-failed': { severity: 'refusal', text: '{what}', fix: `see "journalctl -u '{unit}'"` },
  'data-no-answer': {
    severity: 'refusal',
    text: '{machine} does not respond',
    fix: 'switch it on, and try again',
  },
  'data-needs-packages': {
    severity: 'refusal',
    text: '{program} is not installed',
    fix: 'run "clusterctl package add {packages}"',
  },
  'data-system-folder': {
    severity: 'refusal',
    text: '{path} would share files of the system ({other})',
    fix: 'choose a folder that has only data',
  },
  'data-has-home': {
    severity: 'refusal',
    text: '{path} contains the home of {user}, so anyone with her UID on another machine could log in as her',
    fix: 'choose a folder that has only data',
  },
  'data-replaceable': {
    severity: 'refusal',
    text: 'a user could replace {path}, because users can change {parent}',
    fix: 'give {parent} to root with mode 755, or choose {parent} itself',
  },
  'data-not-a-folder': { severity: 'refusal', text: '{path} is not a folder' },
  'data-not-mounted': {
    severity: 'refusal',
    text: 'nothing is mounted at {path}',
    fix: 'connect its disk, and run "mount {path}"',
  },
  'data-maybe-unmounted': {
    severity: 'refusal',
    text: '{path} is an empty folder on the system disk',
    fix: 'mount the disk there. If you mean the system disk, put a first file into the folder',
  },
  'data-wrong-type': {
    severity: 'refusal',
    text: '{path} is on a file system of the type {type}, which a machine cannot serve',
    fix: 'choose a disk with ext4, XFS, btrfs or ZFS, or name the NFS server that has the files',
  },
} as const satisfies Entries;
