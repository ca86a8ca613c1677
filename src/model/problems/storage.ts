// The problems of the two copies of the replicated shared folders. The text of an obstacle continues the name of its member.
import { away, leaderless, planned, recoveryMs, retryMs } from './causes.ts';
import type { Entries } from './entry.ts';

/** What else can be the reason for a single copy. */
const singleCopyCauses = {
  explainedBy: [...away, 'copy-offline', 'copy-lost', 'copy-no-room', 'copy-deleted', 'disk-not-mounted'],
  explainedByAny: ['storage-moving', 'storage-preparing', ...leaderless],
} as const;

export const storage = {
  'one-copy': {
    severity: 'warning',
    text: 'the shared folders have only one current copy: {member} {why}',
    afterMs: retryMs,
    ...singleCopyCauses,
  },
  'copy-connecting': {
    severity: 'warning',
    text: 'the shared folders have only one current copy: {member} is not connected yet',
    fix: 'see "journalctl --dmesg" on {member}',
    afterMs: recoveryMs,
    ...singleCopyCauses,
  },
  'copy-syncing': {
    severity: 'warning',
    text: 'the shared folders have only one current copy: {member} has copied {percent} %',
    fix: 'if this figure does not grow, check the network and the disk of {member}',
    subject: '{member} {percent}',
    afterMs: 6 * 3_600_000,
    explainedBy: away,
  },
  'home-no-failover': {
    severity: 'warning',
    text: 'the shared folders would stop with {server}, because {member} cannot take over: it {why}',
    explainedBy: [...planned, 'copy-offline', 'copy-deleted'],
  },
  'copies-differ': {
    severity: 'warning',
    text: 'the copies of the shared folders differ in {kib} KiB',
    fix: 'run "clusterctl home verify"',
    subject: '',
  },
  'volume-shut-down': {
    severity: 'notice',
    text: 'XFS has shut down the volume of the shared folders, so {member} mounts it again',
    fix: 'see "journalctl --dmesg" there for the cause. If this repeats, run "clusterctl home repair"',
  },
  'volume-damaged': {
    severity: 'error',
    text: 'the file system of the shared folders is damaged ({why}), so programs that use /cluster wait',
    fix: 'run "clusterctl home repair"',
    subject: '',
  },
  'log-not-replayed': {
    severity: 'refusal',
    text: "XFS's log has changes that cannot be replayed, and the repair would lose them",
    fix: 'to accept that, run "clusterctl home repair --zero-log"',
  },
  'no-way-back': {
    severity: 'refusal',
    text: 'there is no room to save the present state, so nothing was changed',
    fix: "free as much space as the volume has on the server's disk, and try again",
  },
  'standby-held': {
    severity: 'warning',
    text: 'the shared folders have only one current copy, because {member} keeps the files from before a repair',
    fix: 'check your files. To keep them as they are, run "clusterctl home use-copy {server}". To go back, run "clusterctl home use-copy {member}"',
  },
  'standby-differs': {
    severity: 'warning',
    text: 'the shared folders have only one current copy, because {member} keeps its version of blocks that differ and cannot be saved: {why}',
    fix: 'run "clusterctl home verify", and choose a version',
  },
  'volume-stuck': {
    severity: 'error',
    text: 'DRBD has lost a request to the volume of the shared folders, so programs hang',
    fix: 'switch {member} off and on. No confirmed write is lost',
  },
  'copy-deleted': {
    severity: 'error',
    text: '{folder}/files.img was deleted',
    fix: 'if "clusterctl service show home" lists another current copy, run "chattr -a {folder}", delete {folder}, and run "clusterctl member reboot {member}". Otherwise copy the files out of /cluster first, because a reboot loses them',
  },
  'copy-lost': {
    severity: 'error',
    text: '{what}, so this machine does not serve',
    fix: 'see "When a copy is lost" in docs/files.md',
  },
  'copy-offline': { severity: 'error', text: '{what}', fix: 'see "journalctl --dmesg"' },
  'copy-no-room': {
    severity: 'warning',
    text: 'has no room for {gib} GiB more',
    fix: 'free some space, or run "clusterctl home use-disk"',
  },
  'copy-obstructed': { severity: 'error', text: 'this machine {obstacle}; {cause}' },
  'copy-kept': {
    severity: 'notice',
    text: '{member} keeps its copy of the former shared folders in {folder}',
    fix: 'if no file is missing, run "chattr -a {folder}", and delete it',
  },
  'room-taken': {
    severity: 'notice',
    text: '{shortage}, because it keeps an earlier copy',
    fix: 'if no file is missing, run "chattr -a {folder}" there, and delete that folder',
  },
  'other-nfs-server': {
    severity: 'error',
    text: 'another NFS server is running',
    fix: 'run "systemctl stop nfs-server nfsdcld"',
  },
  'disk-not-mounted': {
    severity: 'error',
    text: 'cannot mount its disk ({why})',
    fix: 'connect it, or run "clusterctl home use-disk" with another',
  },
  'disk-keeps-failing': {
    severity: 'notice',
    text: 'has a disk that keeps failing',
    fix: 'see "journalctl --dmesg"',
  },
  'no-own-kernel': { severity: 'notice', text: 'has no kernel of its own' },
  'no-ipv4': { severity: 'notice', text: 'has no IPv4 address in the cluster' },
  'own-exports': {
    severity: 'notice',
    text: 'has an NFS server of its own',
    fix: 'remove its exports from /etc/exports and /etc/exports.d, and run "exportfs -r"',
  },
  'own-drbd': { severity: 'notice', text: 'has a DRBD of its own' },
  'drbd-unusable': {
    severity: 'notice',
    text: 'has DRBD {version}, but the shared folders need 8.4',
    fix: 'boot an older kernel, or remove drbd-dkms if it is installed',
  },
  'modules-missing': {
    severity: 'notice',
    text: 'cannot load the kernel modules {names}',
    fix: "install the distribution's full kernel",
  },
  'storage-programs-missing': {
    severity: 'notice',
    text: 'lacks programs',
    fix: 'run "clusterctl package add {packages}"',
  },
  'cannot-reserve': {
    severity: 'notice',
    text: 'cannot reserve space on {type}',
    fix: 'run "clusterctl home use-disk"',
  },
  'kernel-lacks-drbd': {
    severity: 'notice',
    text: 'the kernel {kernel} has DRBD {version}, {consequence}',
    fix: 'remove that kernel first',
  },
  'kernel-unchecked': {
    severity: 'notice',
    text: 'Linux {version} may have DRBD 9, {consequence}',
    fix: 'to be safe, hold the kernel with "apt-mark hold"',
  },
  'bad-disk': { severity: 'refusal', text: '{why}' },
  'disk-path-invalid': {
    severity: 'refusal',
    text: 'invalid disk "{path}"',
    fix: 'use a path such as /dev/sdb',
  },
  'not-a-disk': {
    severity: 'refusal',
    text: '{path} is not a disk',
    fix: 'run "lsblk" on that machine to list the disks',
  },
  'disk-not-empty': {
    severity: 'refusal',
    text: '{path} is not empty ({content})',
    fix: 'if you no longer need its data, erase it with "wipefs --all {path}"',
  },
} as const satisfies Entries;
