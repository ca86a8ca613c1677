// The requests that one member sends to another, for data that only one node needs, or that is too large for gossip or the log.

import { z } from 'zod';
import { accountName, accountShape, renumberingShape } from './accounts.ts';
import { backupShape, restoreResult, taskStatus, versionShape } from './backup.ts';
import { offerShape } from './backup-place.ts';
import { inspectionShape } from './data.ts';
import { shareShape } from './division.ts';
import { filePlanShape, placeShape } from './file-plan.ts';
import { homeUsage } from './home.ts';
import { listenersShape } from './job-ports.ts';
import {
  gpuUseShape,
  jobFactsShape,
  jobFilterShape,
  jobId,
  jobRowShape,
  jobSampleShape,
  loadShape,
} from './jobs.ts';
import { credentialShape } from './kubeconfig.ts';
import { jobIdMax } from './limits.ts';
import { packageName } from './packages.ts';
import { problemShape } from './report-fields.ts';
import { restoreRequest } from './restore-request.ts';
import { grantShape } from './subordinate-ids.ts';
import {
  checkedVolume,
  copiedHome,
  surveyShape as filesSurvey,
  repairedProject,
  repairedVolume,
} from './tasks.ts';
import { surveyShape } from './upgrade.ts';
import { hoursShape, workloadShape } from './workload.ts';

const none = z.null();
const text = z.string();
const nodeName = text.regex(/^[a-z0-9][a-z0-9-]*$/);
const count = z.int().min(0);
const list = <Item extends z.ZodType>(item: Item) => z.array(item).readonly();
const request = <Input extends z.ZodType, Output extends z.ZodType>(input: Input, output: Output) => ({
  input,
  output,
});

/** The queue of the assignment `to` continues a copy from the assignment `from`. It has the jobs below `firstUnknown`, and those in `known`. */
export const takeover = z.object({
  from: z.int(),
  to: z.int(),
  firstUnknown: z.int(),
  known: z.array(z.int()),
});

/** A piece of a file that is too large for one message. `hash` is the SHA-256 of the whole file. */
const piece = z.object({ content: z.base64(), isLast: z.boolean(), hash: text });
export type Piece = z.infer<typeof piece>;

const slurm = {
  /** A munge credential, with which the asker compares its key and its clock. */
  'slurm.credential': request(none, text),
  'slurm.keyHash': request(none, text),
  /** Starts a job on `node`. Answers with the problem; empty if the job has run. */
  'slurm.runTrial': request(z.object({ node: nodeName, partition: text.regex(/^[\w-]*$/) }), text),
  'slurm.knowsNode': request(z.object({ node: nodeName }), z.boolean()),
  /** Deletes a node that is about to register again. Answers with the problem; null if the node is gone. */
  'slurm.deleteNode': request(z.object({ node: nodeName }), text.nullable()),
  'slurm.register': request(none, none),
  /** The last jobs that ended on the member. `atS` is the Unix time of the epilog. */
  'slurm.epilogs': request(none, list(z.object({ id: text, atS: count }))),
  /** Answers with the path of the archive. */
  'slurm.saveState': request(none, text),
  /** The owners of queued jobs. The name is empty if the UID does not exist on the controller. */
  'slurm.queueUsers': request(none, list(z.object({ uid: text, name: text }))),
  'slurm.workload': request(none, workloadShape),
  /** Asks for a lease for the slurmctld of the assignment `token`. A number is the duration in milliseconds. */
  'slurm.lendLease': request(
    z.object({ token: count }),
    z.union([count.max(99_999), z.enum(['refused', 'later'])]),
  ),
  /** The last batch scripts that have started on the member (integrations/slurm/unsaved-jobs/starts.ts). */
  'slurm.starts': request(
    none,
    list(z.object({ job: text, uid: count, startS: count, node: text, wasRequeued: z.boolean() })),
  ),
  'slurm.takeover': request(z.object({ token: count }), takeover.nullable()),
  /** The files of a job, in base64. A file is absent if it is missing or too large. */
  'slurm.handInJob': request(
    z.object({
      token: count,
      id: z.int().min(1).max(jobIdMax),
      files: z.partialRecord(z.enum(['request', 'environment', 'script']), z.base64()),
    }),
    none,
  ),
  /** Makes a new dump of the accounting database, and answers whether that has worked. */
  'slurm.dumpAccounts': request(z.null(), z.boolean()),
  /** The last dump. */
  'slurm.accounts': request(z.object({ offset: count }), piece),
  /** Replaces the accounting database with the dump that the member `from` has taken out of a backup. */
  'slurm.restoreAccounts': request(z.object({ from: z.object({ id: text, address: text }) }), none),
  'slurm.hours': request(z.object({ seconds: count }), hoursShape),
  'slurm.load': request(z.object({ isWeek: z.boolean() }), loadShape),
  'slurm.jobs': request(
    jobFilterShape,
    z.object({ jobs: z.array(jobRowShape), total: count, users: z.array(text), problem: text }),
  ),
  /** Answers with null for an unknown job. */
  'slurm.job': request(z.object({ id: jobId }), jobFactsShape.nullable()),
  /** The last lines of a file of this user, without its first `skippedBytes`. */
  'slurm.jobOutput': request(
    z.object({
      uid: count,
      path: text.regex(/^\/[^\0]*$/),
      lines: count.min(1).max(500).default(20),
      skippedBytes: count.default(0),
    }),
    z.object({ text, problem: text }),
  ),
  'slurm.gpuUse': request(z.object({ id: text }), gpuUseShape.nullable()),
  /** Oldest first; empty if the member has none of this job. */
  'slurm.jobSamples': request(z.object({ id: text }), list(jobSampleShape)),
  /** The ports on which this user's programs in the job listen on the member. */
  'slurm.jobPorts': request(z.object({ id: text.regex(/^\d+$/), uid: count }), listenersShape),
  /** If `account` is not empty, the job must belong to that account. `by` names the person who cancels it. */
  'slurm.cancelJob': request(z.object({ id: text, account: text, by: text.optional() }), none),
};

const snapshots = list(z.object({ name: text, bytes: count, atMs: count }));
const k3s = {
  'k3s.workload': request(none, workloadShape),
  /** The asker's node in Kubernetes. `podsLeft`: the first few pods that a drain is still waiting for, as `NAMESPACE/NAME`. */
  'k3s.node': request(
    none,
    z.object({
      isThere: z.boolean(),
      ready: z.boolean(),
      why: text,
      isCordoned: z.boolean(),
      podsLeft: list(text),
    }),
  ),
  /** What Kubernetes offers or uses on the member `name`. */
  'k3s.booking': request(z.object({ name: text }), shareShape),
  'k3s.admit': request(
    z.object({ role: text }),
    z.discriminatedUnion('kind', [
      /** `token` is empty for a server, which already has the cluster's server token. */
      z.object({ kind: z.literal('welcome'), token: text }),
      z.object({ kind: z.literal('wait'), detail: text }),
      z.object({ kind: z.literal('refused'), problem: problemShape }),
    ]),
  ),
  'k3s.hasRole': request(z.object({ token: count }), z.boolean()),
  /** `uid` is 0 for an administrator. */
  'k3s.kubeconfig': request(z.object({ lifeMs: z.number(), uid: count }), text),
  /** The users' tokens for their logins. */
  'namespaces.credentials': request(none, list(credentialShape)),
  /** Exports all objects. Answers with what it has left out; empty if nothing. */
  'k3s.exportObjects': request(none, text),
  'k3s.objects': request(z.object({ offset: count }), piece),
  /** Creates the objects that the member `from` finds in a backup. The member starts at the first request for this operation. */
  'k3s.restoreObjects': request(
    z.object({ operation: count, from: z.object({ id: text, address: text }), version: count, backup: text }),
    taskStatus,
  ),
  'k3s.saveSnapshot': request(z.object({ name: text }), snapshots),
  'k3s.snapshots': request(none, snapshots),
  /** `term` and `index` are those of the last entry in the etcd log. */
  'k3s.datastore': request(
    none,
    z.object({ isMember: z.boolean(), running: z.boolean(), term: count, index: count, changedAtMs: count }),
  ),
};

/** The member waits until it has the backup settings of this `version`, because the request may follow them at once. */
const versioned = z.object({ version: count });
/** A request for a step of an operation. The member starts the work at the first request, and answers each with its status. */
const forStep = versioned.extend({ operation: count });
/** `uid` is the user who asks; 0 for an administrator. */
const forUser = versioned.extend({ uid: count });
const repositoryFolder = text.regex(/^(keys|index|snapshots|data\/[0-9a-f]{2})?$/);
const repositoryName = text.regex(/^(config|[0-9a-f]{64})$/);
/** 512 KiB, well within a message. */
export const blocksPerRequestMax = 128;

const files = {
  /** A recent answer may come from a cache. */
  'home.usage': request(z.object({ isRecent: z.boolean() }), homeUsage),
  /** Counts the files in the member's /cluster. */
  'home.survey': request(z.object({ isRecent: z.boolean() }), filesSurvey),
  /** The free bytes that the member finds in a storage, or could give to it. */
  'home.room': request(z.object({ storage: text }), count),
  'home.checkDisk': request(z.object({ path: text }), z.object({ disk: text })),
  /** Absent if the copy with this ID is missing or half-written. */
  'home.checkCopy': request(z.object({ id: z.int() }), z.object({ writtenAtMs: z.number().optional() })),
  /** These blocks of the copy `id`, in base64. Null if the copy is incomplete, and so has no version of its own. */
  'home.readBlocks': request(
    z.object({ id: z.int(), numbers: z.array(count).max(blocksPerRequestMax).readonly() }),
    z.array(z.string()).readonly().nullable(),
  ),
  /** Tells the server whose version of the blocks that differ is right. */
  'home.chooseVersion': request(z.object({ node: text }), none),
  /** What the last comparison of the copies has found. */
  'home.differences': request(
    none,
    z.object({ kib: z.number(), files: z.array(z.string()).readonly(), areAllFiles: z.boolean() }),
  ),
  /** The server starts at the first request with this `id`. Null if the volume is mounted, and so cannot be checked. */
  'home.checkVolume': request(
    z.object({ id: text }),
    taskStatus.extend({ result: checkedVolume.optional() }).nullable(),
  ),
  'home.repairStatus': request(none, taskStatus.extend({ result: repairedVolume.optional() })),
  'home.formatDisk': request(z.object({ path: text, uuid: z.uuid() }), none),
  /** Says why the member cannot use this folder, in which the asker has created the file `mark`; empty if it can. */
  'home.checkPath': request(z.object({ path: text.startsWith('/'), mark: text }), text),
  /** Fails unless the member can mount this NFS export, and write to it. */
  'home.tryMount': request(z.object({ storage: text }), none),
  /** The member starts at the first request with this `id`. `uid` is the user who asks; 0 for an administrator. */
  'home.repairProject': request(
    z.object({ name: accountName, uid: count, id: text }),
    taskStatus.extend({ result: repairedProject.optional() }),
  ),
  /** Whether the member has files of its own to move, or is moving any. */
  'home.hasFilesToMove': request(none, z.boolean()),
  /** Checks a folder of the member, or an export of a NAS, and counts its files. A recent count may come from a cache. */
  'data.inspect': request(
    z.object({ source: text, isOwn: z.boolean(), isRecent: z.boolean() }),
    z.union([z.object({ refused: text }), inspectionShape]),
  ),
  /** The names of the people whose programs on the member have something open in this data folder. */
  'data.users': request(z.object({ name: text }), list(text)),
  /** What the member can offer to the automatic backup. */
  'backup.room': request(none, offerShape),
  /** The names in a folder of the automatic backup's repository, and a piece of one of its files. */
  'backup.names': request(z.object({ folder: repositoryFolder }), list(repositoryName)),
  'backup.piece': request(z.object({ folder: repositoryFolder, name: repositoryName, offset: count }), piece),
  'backup.isOnSystemDisk': request(z.object({ path: text.startsWith('/') }), z.boolean()),
  'backup.save': request(forStep.extend({ creates: z.boolean() }), taskStatus),
  /** With `ifDue`, does nothing if the last check was good and is less than a week old. */
  'backup.check': request(forStep.extend({ ifDue: z.boolean(), readsAll: z.boolean() }), taskStatus),
  'backup.prune': request(forStep, taskStatus),
  /** Ends the tasks of an operation that has stopped. `uid` is the user of a restore. `failure` is recorded as the result of the backup. */
  'backup.stop': request(forStep.extend({ uid: count, failure: text.optional() }), none),
  /** The progress of the backup or check, or else a summary of the latest results. */
  'backup.status': request(versioned, taskStatus),
  /** The cluster state in a backup. */
  'backup.state': request(versioned.extend({ backup: text }), text),
  /** Takes the accounting dump out of a backup. Answers with false if it has none. */
  'backup.extractAccounts': request(versioned.extend({ backup: text }), z.boolean()),
  'backup.accounts': request(z.object({ offset: count }), piece),
  /** The same for the objects of Kubernetes. */
  'backup.extractObjects': request(versioned.extend({ backup: text }), z.boolean()),
  'backup.objects': request(z.object({ offset: count }), piece),
  'backup.list': request(forUser, list(backupShape)),
  'backup.versions': request(forUser.extend({ path: restoreRequest.shape.path }), list(versionShape)),
  'backup.restore': request(
    forStep.extend({ ...restoreRequest.shape, uid: count, isNewCluster: z.boolean() }),
    taskStatus,
  ),
  /** The user's latest restore. */
  'backup.restoreStatus': request(forUser, taskStatus.extend({ result: restoreResult.optional() })),
};

const machine = {
  /** An operator has resumed the member, so the controller `owner` must give up its reason for a drain. */
  'member.resume': request(z.object({ owner: text }), none),
  /** The member's wall clock, in milliseconds since the Unix epoch. */
  'member.clock': request(none, z.number()),
  /** Whether the member can connect to this port of the asker. */
  'health.connect': request(z.object({ port: z.int().min(1).max(65_535) }), z.boolean()),
  /** The member's own people and groups, and the accounts with these names or IDs. */
  'users.accounts': request(z.object({ keys: list(accountName) }), list(accountShape)),
  /** The ranges that the member has given out by itself. */
  'users.subordinateIds': request(none, list(grantShape)),
  /** Which of these people have an account that ClusterOS has not created, and whose keys (in base64) root accepts. */
  'users.remainingAccess': request(
    z.object({ people: list(z.object({ name: accountName, keys: list(text) })) }),
    z.object({ withOwnAccount: list(text), withRootKey: list(text) }),
  ),
  /** The account that a person had before the cluster. `otherKeys` counts the lines of authorized_keys that have options. */
  'users.former': request(
    z.object({ name: accountName }),
    z
      .object({ uid: count, home: text, keys: list(text), otherKeys: count, keepsHome: z.boolean() })
      .nullable(),
  ),
  /** Copies her former home into the shared one. The member starts at the first request with this `id`. */
  'users.copyHome': request(
    z.object({ name: accountName, id: text }),
    taskStatus.extend({ result: copiedHome.optional() }),
  ),
  'users.planCopy': request(z.object({ name: accountName }), filePlanShape),
  /** What changes on the member if this user gets her UID. It counts the files only if `counts` is set. */
  'users.planRenumbering': request(
    z.object({ name: accountName, uid: count, renumberIn: list(text), counts: z.boolean() }),
    z.object({ changes: list(renumberingShape), places: list(placeShape) }),
  ),
  'health.acceptGpus': request(none, none),
  'notify.testHeartbeat': request(z.null(), none),
  'notify.test': request(none, none),
  /** Answers with null if the packages can be installed. */
  'packages.simulate': request(
    z.object({ names: list(packageName) }),
    z.object({ reason: text, message: text }).nullable(),
  ),
  'upgrade.survey': request(z.object({ securityOnly: z.boolean() }), surveyShape),
  /** Answers with null while the command runs. The exit code is 124 or 137 after its time limit (timeout(1)). */
  'console.run': request(
    z.object({ id: text.regex(/^[0-9a-f]{32}$/) }),
    z.object({ exitCode: z.int(), output: text, isCut: z.boolean() }).nullable(),
  ),
  /** `cursor` is the position after the previous answer; empty for the last `lines` lines. */
  'console.log': request(
    z.object({
      unit: text.regex(/^\w[\w@.:*-]{0,200}$/, 'must be the name of a systemd unit'),
      lines: z.int('must be a number').min(1, 'must be 1 to 2000').max(2000, 'must be 1 to 2000'),
      cursor: text.regex(/^[\w=;]*$/),
    }),
    z.object({ text, cursor: text }),
  ),
  /** The content of each file, by name. */
  'console.bundle': request(none, z.record(text, text)),
};

/** The schemas of each request and of its answer. Both are validated on arrival. */
export const memberRequests = { ...slurm, ...k3s, ...files, ...machine };

export type RequestName = keyof typeof memberRequests;
export type RequestOf<Name extends RequestName> = z.output<(typeof memberRequests)[Name]['input']>;
export type AnswerTo<Name extends RequestName> = z.output<(typeof memberRequests)[Name]['output']>;

/** Parses another member's answer. @throws Error if it is invalid */
export function answerFrom<Name extends RequestName>(name: Name, json: string): AnswerTo<Name> {
  const { data, error } = memberRequests[name].output.safeParse(JSON.parse(json));
  if (error) throw new Error(`invalid answer to ${name}: ${error.issues[0]?.message}`);
  return data as AnswerTo<Name>;
}
