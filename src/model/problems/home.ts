// The problems of the shared folders, as the members use them.
import { away, homeOutage, leaderless, planned, recoveryMs, retryMs } from './causes.ts';
import type { Entries } from './entry.ts';

export const home = {
  'home-down': {
    severity: 'error',
    text: 'programs that use /cluster wait while {member} is off{why}',
    fix: 'if {member} is lost, {rescue}',
    check: 'home',
    state: 'down',
    keepsFix: true,
    explainedBy: away,
  },
  'home-failing-over': {
    severity: 'error',
    text: 'programs that use /cluster wait while {member} is off: {heir} is about to take over',
    check: 'home',
    state: 'down',
    explainedBy: away,
  },
  'home-server-removed': {
    severity: 'error',
    text: 'the server of the shared folders was removed',
    fix: '{rescue}',
    check: 'home',
    state: 'down',
  },
  'use-copy': { severity: 'refusal', text: 'run "clusterctl home use-copy {heir}"' },
  'no-copy-left': { severity: 'refusal', text: 'see "When a copy is lost" in docs/files.md' },
  'home-starting': {
    severity: 'error',
    text: 'waiting for {member} to serve the shared folders',
    fix: 'run "clusterctl service show home"',
    check: 'home',
    state: 'down',
    afterMs: 5 * 60_000,
    explainedBy: planned,
    explainedByAny: ['storage-moving', ...leaderless],
  },
  'home-nowhere': {
    severity: 'error',
    text: 'waiting for a machine that can store the shared folders: {why}',
    check: 'home',
    state: 'down',
    afterMs: 15 * 60_000,
  },
  'home-unavailable': { severity: 'error', text: '{cause}', afterMs: retryMs, explainedByAny: homeOutage },
  'home-silent': {
    severity: 'error',
    text: '/cluster is not responding, so programs that use it will hang',
    fix: 'check the machines that store the shared folders',
    afterMs: retryMs,
    explainedByAny: [...homeOutage, ...leaderless],
  },
  'home-not-mounted': {
    severity: 'error',
    text: '/cluster was not mounted',
    fix: 'see "journalctl -u cluster.mount"',
    afterMs: retryMs,
    explainedByAny: homeOutage,
  },
  'home-needs-ipv4': {
    severity: 'error',
    text: 'replicated folders need an IPv4 address as "bind" in node.yaml',
  },
  'folder-in-use': {
    severity: 'error',
    text: '{what}, and the shared folders would hide it',
    fix: '{verb} it elsewhere',
  },
  'home-in-use': {
    severity: 'progress',
    text: 'process {pid} of {user} is using /cluster',
    fix: 'end it, or log out',
  },
  'home-full': { severity: 'warning', text: '/cluster is {percent} % full', fix: 'delete files' },
  'volume-full': {
    severity: 'warning',
    text: '/cluster is {percent} % full',
    fix: 'delete files ("clusterctl home usage" shows who has the most)',
    subject: '',
  },
  'volume-cannot-grow': {
    severity: 'warning',
    text: '/cluster is {percent} % full, and cannot grow while the room on {holder} is unknown',
    fix: 'switch {holder} on, or repair its disk. If it is permanently lost, run "clusterctl member remove {holder}"',
    subject: '',
    afterMs: recoveryMs,
  },
  'home-far': {
    severity: 'notice',
    text: '/cluster is slow, because it is stored {ms} ms away',
    fix: 'jobs there should use "clusterctl stage"',
    check: 'home-speed',
  },
  'quotas-unset': {
    severity: 'warning',
    text: 'the quotas are not set yet: {cause}',
    afterMs: recoveryMs,
    explainedByAny: [...homeOutage, 'storage-preparing'],
  },
  'folder-not-created': {
    severity: 'warning',
    text: '{cause}',
    afterMs: retryMs,
    explainedByAny: homeOutage,
  },
  'folder-covered': {
    severity: 'warning',
    text: 'UID {uid} has mounted a file system on {path}, which hides the folder here',
    fix: 'run "umount -l {path}"',
  },
  'folder-open': {
    severity: 'warning',
    text: 'users can create folders in {path}, so they could run code as a user who is added later',
    fix: 'run "chmod 755 {path}"',
  },
  'foreign-home': {
    severity: 'warning',
    text: '{path} belongs to somebody else (UID {uid})',
    fix: 'as root, move the folder away',
  },
  'foreign-project': {
    severity: 'warning',
    text: '{path} does not belong to the project',
    fix: 'as root, move the folder away',
  },
  'move-failed': { severity: 'warning', text: 'cannot move the files yet: {cause}' },
  'files-moved': {
    severity: 'notice',
    text: '{member} has moved files into /cluster{conflicts}. The originals are in {folder}, and can be deleted',
  },
  'files-partly-moved': {
    severity: 'notice',
    text: '{member} has moved files into /cluster{conflicts}. The originals are in {folder}. Keep them, because some entries are only there: {entries}',
  },
  'originals-kept': {
    severity: 'notice',
    text: 'ClusterOS keeps the original files',
    fix: '"clusterctl events" will say where',
  },
  'path-missing': { severity: 'refusal', text: '{path} does not exist', fix: 'mount the file system' },
  'path-is-link': {
    severity: 'refusal',
    text: '{path} is a symbolic link',
    fix: 'use the path that it leads to',
  },
  'path-open': {
    severity: 'refusal',
    text: 'users can change {path}',
    fix: 'give it to root, with mode 755',
  },
  'path-not-shared': {
    severity: 'refusal',
    text: '{path} is not the folder that the other machines have',
    fix: 'mount the shared file system there',
  },
  'already-moving': {
    severity: 'refusal',
    text: 'the files are moving to {to}',
    fix: 'wait for that, or go back to {from}',
  },
  'storage-too-small': {
    severity: 'refusal',
    text: 'there is {size} too little room in {target}',
    fix: 'delete files, or choose another storage',
  },
} as const satisfies Entries;
