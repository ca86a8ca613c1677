// The problems of accounts, logins and the scratch space.
import { homeOutage } from './causes.ts';
import type { Entries } from './entry.ts';

export const users = {
  'accounts-differ': { severity: 'error', text: '{cause}', explainedByAny: homeOutage },
  'group-clash': {
    severity: 'error',
    text: 'group {name} already exists with GID {own} instead of {wanted}',
    fix: 'delete the group on this machine',
  },
  'user-clash': {
    severity: 'error',
    text: 'user {name} already exists with UID {own} instead of {wanted}',
    fix: 'to change it, give {name} "renumber: true" in "clusterctl config edit"',
  },
  'home-not-created': {
    severity: 'error',
    text: 'cannot create {path} ({why})',
    fix: 'create it on its file server',
  },
  'id-reused': {
    severity: 'warning',
    text: '{other} has the {kind} {id} of the removed {former}, and now owns those files',
    fix: 'run "{command} FREE_ID {other}"',
  },
  'ids-overlap': { severity: 'warning', text: '{cause}' },
  'renumbering-failed': {
    severity: 'error',
    text: 'cannot change {what} ({why})',
    fix: 'change it by hand, and delete {file}',
  },
  'sshd-unreadable': {
    severity: 'error',
    text: 'sshd cannot read its settings ({why})',
    fix: 'correct them',
  },
  'login-refused': {
    severity: 'warning',
    text: 'sshd refuses {names}',
    fix: '{change} in /etc/ssh/sshd_config, and run "systemctl reload ssh"',
  },
  'group-not-allowed': {
    severity: 'refusal',
    text: 'add the group {name} to AllowGroups, or run "clusterctl user set {name} --group {group}"',
  },
  'logins-upkeep': { severity: 'warning', text: '{what}: {cause}' },
  'login-memory-exceeded': {
    severity: 'warning',
    text: 'they already use more than their {mib} MiB',
    fix: 'end their programs, or run "clusterctl member share set --login-memory SIZE"',
  },
  'login-memory-in-files': {
    severity: 'warning',
    text: 'files take most of their memory',
    fix: 'delete large files in /tmp and /dev/shm',
  },
  'desktop-untagged': {
    severity: 'warning',
    text: 'the machine has a desktop',
    fix: 'run "clusterctl member tag {member} kind=workstation", or use kind=laptop or kind=server',
  },
  'pam-systemd-missing': {
    severity: 'warning',
    text: 'logins do not use pam_systemd',
    fix: 'run "clusterctl package add libpam-systemd"',
  },
  'scratch-on-system-disk': {
    severity: 'warning',
    text: '/scratch is a folder on the system disk, which jobs could fill',
    fix: 'rename it, or mount another disk there',
  },
  'scratch-gone': { severity: 'warning', text: '/scratch has disappeared', fix: 'mount it again' },
  'scratch-no-room': { severity: 'warning', text: 'there is no room for {image}', fix: 'free some space' },
  'scratch-not-mounted': {
    severity: 'warning',
    text: 'cannot mount {image} ({why})',
    fix: 'if it is damaged, delete it',
  },
  'scratch-foreign': { severity: 'warning', text: '{paths} belongs to somebody else', fix: 'move it away' },
  'scratch-filled': {
    severity: 'warning',
    text: '{name} has filled /scratch/{name} with {size}',
    fix: 'delete files there',
  },
  'scratch-subvolumes': {
    severity: 'warning',
    text: 'a user has filled it with subvolumes',
    fix: '"btrfs subvolume list /scratch" shows whose folder has them',
  },
  'uid-pending': {
    severity: 'refusal',
    text: '{name} does not have her new UID yet',
    fix: 'run "clusterctl status"',
  },
  'rsync-missing': {
    severity: 'refusal',
    text: 'rsync is not installed',
    fix: 'run "clusterctl package add rsync"',
  },
  'account-missing': {
    severity: 'refusal',
    text: 'your account does not exist on this machine',
    fix: 'run "clusterctl service show users"',
  },
  'group-closed': {
    severity: 'refusal',
    text: 'the group {group} belongs to the system, and its users can take over a machine',
    fix: 'use the group sudo for administrators',
  },
  'name-reserved': {
    severity: 'refusal',
    text: 'the name {name} belongs to the system',
    fix: 'choose another name',
  },
  'gid-reserved': {
    severity: 'refusal',
    text: 'GID {gid} is reserved for containers',
    fix: 'choose a GID below 60000',
  },
  'uid-reserved': {
    severity: 'refusal',
    text: 'UID {uid} is reserved for the system',
    fix: 'choose a UID below 60000',
  },
  'uid-taken': {
    severity: 'refusal',
    text: 'UID {uid} belongs to the account {account} on this machine',
    fix: 'choose another UID',
  },
  'id-in-range': {
    severity: 'refusal',
    text: 'on {member}, {overlap}',
    fix: 'choose another ID, or {change} there',
  },
  'ssh-key-incomplete': {
    severity: 'refusal',
    text: 'an SSH key of {name} is incomplete',
    fix: 'copy the whole line of the file that ends in .pub',
  },
} as const satisfies Entries;
