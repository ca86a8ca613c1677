// Handles the requests that list and explain jobs.
import type { JobOutput } from '../../api/gen/clusteros/v1/JobOutput.ts';
import type { JobPorts } from '../../api/gen/clusteros/v1/JobPorts.ts';
import { isInDirectory } from '../../host/getent.ts';
import { partitionsOf, timeLimitsOf } from '../../integrations/slurm/config/partitions.ts';
import { hasLostJobs } from '../../integrations/slurm/controller/stranded-jobs.ts';
import { service } from '../../integrations/slurm/names.ts';
import type { Circumstances, Explanation } from '../../integrations/slurm/reports/explain.ts';
import { cannotOpenOutput, explain, stranded } from '../../integrations/slurm/reports/explain.ts';
import { summed } from '../../integrations/slurm/reports/job-samples.ts';
import { isShared } from '../../model/folders.ts';
import { storageInUse } from '../../model/home.ts';
import { groupOf, type JobFacts, jobFilterShape, jobGroups, jobId, jobSortKeys } from '../../model/jobs.ts';
import type { AnswerTo, RequestName, RequestOf } from '../../model/requests.ts';
import { settingsIn } from '../../model/slurm.ts';
import { minutesOf } from '../../model/time.ts';
import { hasExpired, settingsIn as userSettingsIn } from '../../model/users.ts';
import type { ClusterView, ViewNode } from '../../model/view.ts';
import { serviceCallTimeoutMs } from '../limits.ts';
import { askFirst, askMember } from '../request/ask.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { invalid, notFound, Refusal, rejected, unavailable } from '../request/refusal.ts';
import { signerOf } from '../request/signer.ts';
import { clientOf, portsFrom } from './job-routes.ts';
import { askHolder } from './workload.ts';

/** The figures of a node that takes longer are left out. */
const nodeTimeoutMs = 3000;
const usualLines = 20;
const followedLines = 300;
/** A page that follows a job asks every two seconds, but where the job runs and writes rarely changes. */
const factsLifeMs = 15_000;
/** SLURM expects a job without a time limit to run for a year. */
const estimateMsMax = 300 * 86_400_000;

const askController = <Name extends RequestName>(
  admin: AdminContext,
  name: Name,
  request: RequestOf<Name>,
): Promise<AnswerTo<Name>> =>
  askHolder(admin, service, name, request, serviceCallTimeoutMs).catch((error: Error) => {
    throw error instanceof Refusal ? error : rejected('member-failed', error.message);
  });

export const listJobs: Handler<'ListJobs'> = async (admin, request) => {
  const { data } = jobFilterShape.safeParse(request);
  if (!data)
    throw invalid(
      'bad-request',
      `invalid filter: the state must be one of ${jobGroups.join(', ')}, and the order one of ${jobSortKeys.join(', ')}`,
    );
  return await askController(admin, 'slurm.jobs', data);
};

export const getLoad: Handler<'GetLoad'> = (admin, { isWeek }) =>
  askController(admin, 'slurm.load', { isWeek });

const onlineNodes = ({ agent }: AdminContext, names: readonly string[]): ViewNode[] =>
  names.flatMap(wanted =>
    agent.view().nodes.filter(({ name, state }) => name === wanted && state !== 'dead' && state !== 'left'),
  );

async function outputAt(
  admin: AdminContext,
  { uid, nodes, signal, sharedOutputs }: JobFacts,
  path: string,
  lines: number,
): Promise<JobOutput> {
  if (signal === cannotOpenOutput) return { path, problem: 'the job has not written to it' };
  const { earlierBytes, otherJob } = sharedOutputs?.find(each => each.path === path) ?? {
    earlierBytes: 0,
    otherJob: '',
  };
  if (otherJob === undefined)
    return { path, problem: 'SLURM cannot say whether another job has written to it' };
  if (otherJob !== '')
    return {
      path,
      problem: `job ${otherJob} has written to it too. With %j in its name, each job has its own file`,
    };
  // A lost node would keep the caller waiting, and any member can read the shared folders.
  const isEverywhere = isShared(path) && storageInUse(admin.agent.view()) !== 'none';
  const own = isEverywhere ? [admin.agent.view().self.name] : [];
  const offline = unavailable(
    'nobody-answers',
    `it is on ${nodes[0] ?? 'another machine'}, which is offline`,
  );
  try {
    const candidates = onlineNodes(admin, [...own, ...nodes.slice(0, 1)]);
    return {
      path,
      ...(
        await askFirst(admin, candidates, offline, 'slurm.jobOutput', {
          uid,
          path,
          lines,
          skippedBytes: earlierBytes,
        })
      ).answer,
    };
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    return { path, problem: error.message };
  }
}

/** @param signer the UID in the request's credential, if it has one */
function isOwnerOrAdministrator({ caller }: AdminContext, job: JobFacts, signer?: number): boolean {
  const { role, account } = caller;
  return role === 'administrator' || signer === job.uid || (account !== '' && account === job.user);
}

function outputsOf(admin: AdminContext, job: JobFacts, lines: number, signer?: number): Promise<JobOutput[]> {
  const mayRead = isOwnerOrAdministrator(admin, job, signer);
  const problem = `only ${job.user} and administrators may read it`;
  return Promise.all(
    job.outputs.map(path => (mayRead ? outputAt(admin, job, path, lines) : { path, problem })),
  );
}

async function gpuUseOf(admin: AdminContext, { gpus, nodes, rawId }: JobFacts) {
  const asked = onlineNodes(admin, gpus > 0 ? nodes : []).map(node =>
    askMember(admin, node, 'slurm.gpuUse', { id: rawId }, nodeTimeoutMs),
  );
  const uses = (await Promise.allSettled(asked)).flatMap(
    each => (each.status === 'fulfilled' && each.value) || [],
  );
  const sum = (key: 'samples' | 'busySum') => uses.reduce((total, each) => total + each[key], 0);
  return {
    gpuBusyPercent: uses.length === 0 ? -1 : Math.round(sum('busySum') / sum('samples')),
    gpuMemoryMib: Math.max(-1, ...uses.map(({ memoryMib }) => memoryMib)),
  };
}

async function portsOf(admin: AdminContext, job: JobFacts, clientIp: string): Promise<JobPorts> {
  const request = { id: job.rawId, uid: job.uid };
  // An older agent refuses the request. The reply lists its node as unknown, like one that is silent.
  const asked = onlineNodes(admin, job.nodes).map(async node => ({
    node,
    ...(await askMember(admin, node, 'slurm.jobPorts', request, nodeTimeoutMs)),
  }));
  const answers = (await Promise.allSettled(asked)).flatMap(each =>
    each.status === 'fulfilled' ? [each.value] : [],
  );
  const client = clientOf(admin, job.user, clientIp);
  const hasPrivatePorts = client.hasPrivatePorts || (await isInDirectory(admin.host, job.user));
  return portsFrom(job, answers, { ...client, hasPrivatePorts });
}

/** SLURM lists a job as running until its machine has been silent for `keepJobsMinutes`. */
async function explainStranded(
  { agent, host }: AdminContext,
  job: JobFacts,
  keepJobsMinutes: number,
): Promise<Explanation | undefined> {
  if (groupOf(job.state) !== 'running') return undefined;
  for (const node of agent.view().nodes.filter(({ name }) => job.nodes.includes(name)))
    if (await hasLostJobs(host, node))
      return stranded(job, node.name, agent.seenMs(node.id), keepJobsMinutes * 60_000);
  return undefined;
}

function circumstancesOf(view: ClusterView, job: JobFacts, hasEstimate: boolean): Circumstances {
  const settings = settingsIn(view);
  const partition = partitionsOf(settings, true).find(({ name }) => name === job.partition);
  const owner = userSettingsIn(view).users.find(({ uid }) => uid === job.uid);
  return {
    hasEstimate,
    maxTimeMs: 60_000 * minutesOf(timeLimitsOf(settings, partition).maxTime),
    wallMs: view.wallMs,
    hasOwnerExpired: owner !== undefined && hasExpired(owner, view.wallMs),
  };
}

/** @throws Refusal */
async function factsOf(admin: AdminContext, id: string): Promise<JobFacts> {
  if (!jobId.safeParse(id).success)
    throw invalid(
      'bad-request',
      `invalid job ID "${id}": use a number such as 17, or 17_4 for a task of an array`,
    );
  const job = await askController(admin, 'slurm.job', { id });
  if (job) return job;
  const { accounting } = settingsIn(admin.agent.state);
  const forgotten = accounting.enabled
    ? ''
    : '. Without accounting, SLURM forgets a job five minutes after its end';
  throw notFound('unknown-job', `job ${id} not found${forgotten}`);
}

const followed = new Map<string, JobFacts>();

export const getJobProgress: Handler<'GetJobProgress'> = async (admin, { id }) => {
  const job = followed.get(id) ?? (await factsOf(admin, id));
  if (!followed.has(id) && groupOf(job.state) === 'running') {
    followed.set(id, job);
    setTimeout(() => followed.delete(id), factsLifeMs).unref();
  }
  // The samples of a node that does not answer are left out.
  const asked = onlineNodes(admin, job.nodes).map(node =>
    askMember(admin, node, 'slurm.jobSamples', { id: job.rawId }, nodeTimeoutMs).catch(() => []),
  );
  const [outputs, nodes] = await Promise.all([outputsOf(admin, job, followedLines), Promise.all(asked)]);
  const samples = summed(nodes).map(({ ageMs, ...use }) => ({ ...use, atMs: admin.agent.wallMs - ageMs }));
  return { samples, outputs };
};

export const getJob: Handler<'GetJob'> = async (admin, { id, credential, clientIp }) => {
  const { host, agent } = admin;
  const uid = credential === '' ? undefined : await signerOf(host, credential, { outputOf: id });
  const job = await factsOf(admin, id);
  const view = agent.view();
  const { keepJobsMinutes } = settingsIn(view);
  const isWaiting = groupOf(job.state) === 'waiting';
  const hasEstimate = isWaiting && job.startedAtMs > 0 && job.startedAtMs - agent.wallMs < estimateMsMax;
  const elapsedMs =
    isWaiting || job.startedAtMs === 0
      ? 0
      : Math.max(0, Math.round((job.endedAtMs || agent.wallMs) - job.startedAtMs));
  const showsPorts = job.state === 'RUNNING' && isOwnerOrAdministrator(admin, job, uid);
  const [outputs, gpuUse, ports] = await Promise.all([
    outputsOf(admin, job, usualLines, uid),
    gpuUseOf(admin, job),
    showsPorts ? portsOf(admin, job, clientIp) : null,
  ]);
  const { shortage: _shortage, sharedOutputs: _shared, ...facts } = job;
  return {
    ...facts,
    ...((await explainStranded(admin, job, keepJobsMinutes)) ??
      explain(job, circumstancesOf(view, job, hasEstimate))),
    ...gpuUse,
    elapsedMs,
    startedAtMs: isWaiting ? 0 : job.startedAtMs,
    expectedAtMs: hasEstimate ? job.startedAtMs : 0,
    usedCores: job.usedCpuMs > 0 && elapsedMs > 0 ? job.usedCpuMs / elapsedMs : -1,
    usedMemoryMib: job.usedMemoryMib || -1,
    outputs,
    ports,
  };
};
