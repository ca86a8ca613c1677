// The problems of backups and restores.
import { away, retryMs } from './causes.ts';
import type { Entries } from './entry.ts';

export const backup = {
  'backup-failed': { severity: 'warning', text: 'the backup failed: {cause}', subject: '' },
  'backup-unreadable': { severity: 'warning', text: 'reading the backup back failed: {cause}', subject: '' },
  'backup-omits': { severity: 'warning', text: 'the last backup lacks {what}', subject: '' },
  'backup-cut': {
    severity: 'notice',
    text: 'the backup had no room for {files:#file} larger than {size} ({total} in all)',
    fix: 'to save them too, run "clusterctl backup set" with a larger disk',
    subject: '',
  },
  'backup-impossible': {
    severity: 'warning',
    text: 'no backup can be made, because no machine has restic',
    fix: 'run "apt-get install clusteros-restic" on a machine, or "clusterctl backup set none"',
    subject: '',
  },
  'backup-old': {
    severity: 'warning',
    text: 'there has been no backup for {age}',
    fix: 'run "clusterctl backup now"',
    explainedBy: ['backup-failed', 'backup-nowhere', 'backup-clock'],
    subject: '',
    explainedByAny: ['backup-offline'],
  },
  'backup-unchecked': {
    severity: 'warning',
    text: 'no backup has been read back for more than a week',
    fix: 'run "clusterctl backup check"',
    explainedBy: ['backup-failed', 'backup-unreadable', 'backup-nowhere', 'backup-old'],
    subject: '',
    explainedByAny: ['backup-offline'],
  },
  'backup-offline': {
    severity: 'warning',
    text: 'no backup can be made, because {member} is offline',
    afterMs: retryMs,
    explainedBy: away,
  },
  'backup-nowhere': {
    severity: 'warning',
    text: 'no backup can be made, because every storage machine is offline',
    subject: '',
    afterMs: retryMs,
    explainedByAny: away,
  },
  'backup-clock': {
    severity: 'notice',
    text: 'the next backup waits, because the clock of {member} has jumped or differs from the others',
  },
  'backup-not-shared': {
    severity: 'refusal',
    text: 'the machines do not share their folders, so a backup would have no files',
    fix: 'run "clusterctl home set replicated" first',
  },
  'password-missing': {
    severity: 'refusal',
    text: 'the password is missing',
    fix: 'run "clusterctl backup set" with --password-file',
  },
  'password-unsaved': {
    severity: 'notice',
    text: 'only this cluster knows the password of the backups',
    fix: 'run "clusterctl backup password", and keep a copy elsewhere',
    subject: '',
  },
  'password-created': {
    severity: 'notice',
    text: 'create a password',
    fix: 'run "clusterctl backup password", and keep a copy outside the cluster',
  },
  'password-replaced': {
    severity: 'notice',
    text: 'forget the present password, which the earlier backups need. "clusterctl backup password" prints it',
  },
  'restic-missing': { severity: 'refusal', text: 'no machine has restic', fix: 'add it to "packages"' },
  'target-silent': { severity: 'refusal', text: '{path} does not respond', fix: 'check its disk' },
  'target-not-mounted': {
    severity: 'refusal',
    text: 'nothing is mounted at {path}, so the backups would go to another disk',
    fix: 'connect its disk, and run "mount {path}"',
  },
  'target-on-system-disk': {
    severity: 'notice',
    text: 'keep the backups on the system disk of {member}. They cannot protect against the loss of that disk or that machine, and they can fill it',
  },
  'target-automatic': {
    severity: 'refusal',
    text: 'what is in {path} is deleted when the room is needed',
    fix: 'move it to another folder first',
  },
  'target-open': { severity: 'refusal', text: 'users can change {path}', fix: 'give it to root' },
  'restore-needs-storage': {
    severity: 'refusal',
    text: 'the files need a shared storage',
    fix: 'run "clusterctl home set", and repeat the restore',
  },
  'restore-needs-k3s': {
    severity: 'refusal',
    text: 'everything is restored except the Kubernetes objects',
    fix: 'run "clusterctl k3s enable", and then "clusterctl backup restore --kubernetes"',
  },
  'objects-refused': {
    severity: 'refusal',
    text: '"clusterctl backup restore --kubernetes" tries the {count} refused objects again, such as {first}',
  },
} as const satisfies Entries;
