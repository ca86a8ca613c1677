// Everything that ClusterOS stores, and that a later release must read. docs/reference.md shows this list.
import { matchesGlob } from 'node:path';

import { z } from 'zod';
import { restorable } from '../../../src/agent/handlers/state-backup.ts';
import { clientShape } from '../../../src/agent/handlers/tailnet-keys.ts';
import { invitationShape } from '../../../src/agent/identity/invitation.ts';
import { storedShape as keysShape } from '../../../src/agent/identity/key-files.ts';
import { secretShape as signInShape } from '../../../src/agent/identity/sign-ins.ts';
import { recordShape as machineShape } from '../../../src/boot/first-boot/identity.ts';
import { definitionShape } from '../../../src/controllers/data/definition.ts';
import { formerNoteShape, noteShape } from '../../../src/controllers/homes/resource.ts';
import { versionsShape } from '../../../src/controllers/homes/versions-file.ts';
import { createdShape } from '../../../src/controllers/logins/scratch.ts';
import { changesShape } from '../../../src/controllers/notifications/speaker.ts';
import { savedShape as nearShape } from '../../../src/controllers/sites/sites.ts';
import { configurationShape, sessionShape } from '../../../src/election/entry.ts';
import { recordShape as accountsShape } from '../../../src/host/account-record.ts';
import { planShape } from '../../../src/host/renumber.ts';
import { savedStatus } from '../../../src/host/tasks.ts';
import { ownedShape } from '../../../src/integrations/apt/install.ts';
import { manifestShape } from '../../../src/integrations/k3s/backup/objects.ts';
import { installationShape } from '../../../src/integrations/k3s/node/installation-record.ts';
import { keptShape } from '../../../src/integrations/slurm/controller/reservations.ts';
import { fileShape as gpuUsesShape } from '../../../src/integrations/slurm/reports/gpu-use.ts';
import { enrolmentShape } from '../../../src/integrations/tailscale/enrolment.ts';
import { claimShape } from '../../../src/membership/claim-codec.ts';
import { savedShape as savedRecordShape } from '../../../src/membership/table-store.ts';
import { sectionShapes } from '../../../src/model/config.ts';
import { shareShape } from '../../../src/model/division.ts';
import { knownIdsShape } from '../../../src/model/former-ids.ts';
import { k3sShape } from '../../../src/model/k3s.ts';
import { specs } from '../../../src/model/operations.ts';
import { removalsShape } from '../../../src/model/removals.ts';
import { takeover } from '../../../src/model/requests.ts';
import { formerStateShape, stateShape } from '../../../src/model/state/cluster-state.ts';
import { commands } from '../../../src/model/state/command.ts';
import { formerCommands } from '../../../src/model/state/migrations.ts';
import { skippedShape, tasks } from '../../../src/model/tasks.ts';
import { tokensShape } from '../../../src/reconcile/fencing.ts';
import { closedHomesShape } from '../../../src/setup/open-homes.ts';
import { leftOutShape } from '../../../src/tasks/left-out.ts';
import { pinShape } from '../../../src/tasks/pins.ts';

export interface Stored {
  /** Globs. Empty for something that is inside another entry, or that a person keeps. */
  readonly paths: readonly string[];
  readonly content: string;
  /** What this release reads, including the forms that it migrates. Absent unless it is JSON. */
  readonly shape?: z.ZodType | undefined;
}

const at = (paths: string | readonly string[], content: string, shape?: z.ZodType): Stored => ({
  paths: [paths].flat(),
  content,
  shape,
});
/** Shapes that are stored each by itself. A later release may add more. */
const anyOf = (shapes: z.ZodRawShape) => z.object(shapes).partial();

export const dataFolder = '/var/lib/clusteros';
const data = (name: string) => `${dataFolder}/${name}`;
const etc = (name: string) => `/etc/clusteros/${name}`;
const queue = (name: string) => `/var/lib/slurm/slurmctld/${name}`;

const migratedCommands = Object.entries(formerCommands).map(([kind, former]) => [
  kind,
  z.union([commands[kind as keyof typeof commands], former]),
]);
const taskShapes = Object.entries(tasks).map(([kind, task]) => [kind, z.object(task)]);

/** The keys name the recorded schemas, so they never change. */
export const stored = {
  log: at(
    data('log{,.begun}'),
    'the replicated log, with its commands',
    anyOf({
      ...commands,
      ...Object.fromEntries(migratedCommands),
      configuration: configurationShape,
      session: sessionShape,
    }),
  ),
  snapshot: at([], 'a snapshot of the cluster state, in the log', z.union([stateShape, formerStateShape])),
  operations: at([], 'what each kind of operation was asked to do, in the log', anyOf(specs)),
  sections: at(
    [],
    'each section of the configuration, in the log',
    anyOf({ ...sectionShapes, k3s: k3sShape }),
  ),
  removals: at([], 'the users, keys and rights that were removed, in the log', removalsShape),
  secrets: at(
    [],
    'secrets, sealed with a key derived from the cluster key, in the log',
    anyOf({ clientShape }),
  ),
  export: at([], 'the file of `clusterctl backup export`', restorable),
  backup: at([], 'a snapshot of restic, with `/cluster`, the export `/cluster.json`, and two dumps'),
  leftOut: at([], '`/left-out.json` in a backup: the caches and the sizes that it lacks', leftOutShape),
  automaticBackup: at('/srv/clusteros-backup', 'the restic repository of the automatic backup'),
  accountingDump: at(queue('accounting.sql.gz'), 'the job history. A backup has it in `/accounting`'),
  objectsDump: at([], 'the objects of Kubernetes. A backup has them in `/kubernetes`', manifestShape),
  invitation: at([], 'the line of `clusterctl invite`', invitationShape),

  settings: at(etc('{node.yaml,tailscale.env,wifi.env,wifi.env.trial,open-ufw,checks.d}'), 'settings'),
  clusterKey: at(etc('cluster.key'), 'the cluster key'),
  accounts: at(etc('accounts.json'), 'the accounts that ClusterOS has created or adopted', accountsShape),
  knownIds: at(
    '/var/lib/clusteros-ids.json',
    'the UIDs and GIDs that files on this machine may carry. It stays after `clusterctl leave`',
    knownIdsShape,
  ),
  closedHomes: at(
    etc('closed-homes.json'),
    'the former modes of the homes that the setup has closed',
    closedHomesShape,
  ),
  renumbering: at(etc('renumber*.json'), 'the IDs that are being changed', planShape),
  packages: at(etc('packages.json'), 'the packages that ClusterOS has installed', ownedShape),
  installed: at(etc('installed-packages'), 'the packages that came with ClusterOS, for `clusterctl leave`'),
  firewall: at(etc('firewall.nft'), 'the rules that a boot loads before the agent starts'),
  release: at(etc('release.json{,.gpg}'), 'the release that this machine was last pointed to'),

  format: at(data('format'), 'the format of the data folder'),
  identity: at(data('{node.key,epoch}'), 'the identity of this machine, and how often its agent has started'),
  keys: at(data('cluster.keys'), 'the present, former and next cluster keys', keysShape),
  marks: at(data('{found-at-next-start,identity-conflict,reboot,clock}'), 'notes for the next start'),
  working: at(
    data('{agent.pid,agent.pid.new,reserve,spare,probe}'),
    'files that each start of the agent writes again',
  ),
  members: at(
    data('members{,.damaged-*}'),
    'a cache of the membership table. You can delete it while the agent is stopped',
    anyOf({ record: savedRecordShape, claim: claimShape }),
  ),
  oldLogs: at(data('log.{before-recovery-*,given-up-*.json}'), 'old logs. Nothing reads them'),
  copies: at(data('copies'), "copies of a service's state, on standbys"),
  sessions: at(data('sessions.json'), 'the browsers that are signed in to the page', z.array(signInShape)),
  fencing: at(data('fencing{,-k3s}.json'), 'the newest fencing token of each role', tokensShape),
  ledger: at(data('share-of-*.json'), 'the cores, memory and GPUs that jobs and pods hold', shareShape),
  hardware: at(data('{memory-mib,gpu-count}'), 'the most memory and GPUs that this machine has had'),
  machine: at(data('machine.json'), 'the hardware that this disk belongs to', machineShape),
  tailnet: at(data('tailnet.json'), 'the hardware that has signed in to the tailnet', enrolmentShape),
  k3s: at(data('k3s.json'), 'how k3s was last started', installationShape),
  near: at(data('near.json'), 'a machine at the same site', nearShape),
  scratch: at(data('scratch.json'), 'the scratch folders that ClusterOS has created', createdShape),
  announced: at(data('announced.json'), 'notifications that were sent without a leader', changesShape),
  gpuUse: at(data('gpu-use.json'), 'how much recent jobs have used their GPUs', gpuUsesShape),
  runs: at(data('runs'), 'the commands of `clusterctl run`, and their output'),
  upgrade: at(data('upgrade'), 'the steps and results of an upgrade, and the packages for a rollback'),
  slurmMarks: at(
    [data('slurm-{taken,taken-former,trial}'), '/var/lib/slurm/accounting/taken'],
    "which controller's state this machine has, and its last trial job",
  ),

  queueMarks: at(queue('{restored-job-id,has-had-gpus,lab-associations}'), 'notes that move with the queue'),
  unsavedJobs: at(
    queue('{requests,unrecorded}'),
    'jobs that slurmctld may not have saved',
    z.array(takeover),
  ),
  jobStarts: at(
    [queue('starts'), '/var/spool/slurmd/clusteros-starts'],
    'the last batch jobs that have started',
  ),
  reservations: at(
    queue('kept-reservations.json'),
    'reservations that lack a machine for now',
    z.array(keptShape),
  ),

  volume: at(
    '/srv/clusteros/**/home-*',
    'a copy of the shared folders: `files.img`, `drbd.img`, its creator in `member`, and `stamp-*`',
  ),
  versions: at(
    '/run/clusteros-home/volume/differences/{versions.json,choice}',
    'both versions of the blocks in which the copies differ, and the choice. They are in the volume',
    versionsShape,
  ),
  pins: at('/cluster/.staging/pins', 'the backup that an unfinished restore uses', pinShape),
  setAside: at([], '`.set-aside` in a storage that the files are moving out of', skippedShape),
  folderMarks: at([], 'marks of unfinished work on a home, a quota or the scratch space'),
  staged: at('/scratch/*/.staged', 'the copies of `clusterctl stage`'),
  rescue: at(
    '/var/backups/clusteros*',
    'what a person needs to undo an upgrade, a change of IDs, a removal or `leave`',
  ),
  clusters: at('~/.config/clusterctl/clusters.json', 'the clusters of `clusterctl cluster add`'),

  // A boot deletes these, but an upgrade does not.
  devices: at(
    '/run/clusteros-home/{resource,slot}-*.json',
    'what each DRBD device was last given',
    z.union([noteShape, formerNoteShape]),
  ),
  tasks: at(
    '/run/clusteros-tasks',
    'the input and the result of each task',
    anyOf({ ...Object.fromEntries(taskShapes), status: savedStatus }),
  ),
  dataFolders: at([], 'the definition of a data folder, in its unit', definitionShape),
} satisfies Record<string, Stored>;

/** The names under which the cluster state has its secrets. */
export const secretNames = [
  'backup/{password,automatic-password}',
  'k3s/ca',
  'k3s/server.token',
  'notify/{webhook,heartbeat}',
  'slurm/munge.key',
  'tailscale/oauth-client',
];

/** The entry that has this file, or a folder above it. */
export const storedAt = (path: string): Stored | undefined =>
  Object.values(stored).find(({ paths }) => paths.some(glob => matchesGlob(path, `${glob}{,/**}`)));
