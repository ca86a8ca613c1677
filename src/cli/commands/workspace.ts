// `clusterctl workspace`: a job that runs its owner's notebook, or that she can enter with SSH for an editor.
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { userInfo } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { AdminError } from '../../api/admin-client.ts';
import { startText, stateText, timeLeftText } from '../../api/job-text.ts';
import { linkOf, tunnelCommand } from '../../api/route-text.ts';
import {
  failureOf,
  isActive,
  isOpen,
  type RunAsOwner,
  secretPathOf,
  submitWorkspace,
  type Wish,
  type Workspace,
  workspacesOf,
} from '../../jobs/workspaces/workspaces.ts';
import { clientIpIn } from '../client-ip.ts';
import { CliError, exitCode, usageError } from '../exit.ts';
import { readInput } from '../files.ts';
import { waitTimeoutMsDefault } from '../limits.ts';
import { runLocal } from '../local-program.ts';
import { ipIn } from '../member-text.ts';
import { type Column, detailFormats, formats, print, printList } from '../output.ts';
import { untilDone } from '../progress.ts';
import { note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import { type StartFlags, wishFrom, withStartFlags } from './workspace-flags.ts';

const examples = `Examples:
  clusterctl workspace start --jupyter --gpus 1            # a notebook in this folder
  clusterctl workspace start --gpus 1 --time 4h            # for an editor, over SSH
  clusterctl workspace start big --cores 16 --memory 64G   # a second one
  clusterctl workspace start --image python:3.13
  clusterctl workspace stop
`;

/** A job can wait for hours, and each explanation costs SLURM several requests. */
const waitingPollMs = 3000;

const columns: readonly Column<Workspace>[] = [
  { title: 'NAME', cell: ({ name }) => name },
  { title: 'JOB', cell: ({ job }) => job },
  { title: 'STATE', cell: ({ state }) => stateText(state.toUpperCase()) },
  { title: 'MACHINE', cell: ({ node }) => node },
  { title: 'LEFT', cell: ({ left }) => left },
  { title: 'KIND', cell: ({ kind }) => kind },
];

export function addWorkspace(program: Verb): void {
  const noun = program
    .command('workspace')
    .description('Run your notebook or editor in a job.')
    .addHelpText('before', examples);
  const about =
    'Start a workspace, and print its link or the SSH configuration for your own computer. If it already runs, print that again.';
  withStartFlags(noun.verb('start', about, detailFormats, waitTimeoutMsDefault))
    .argument('[WORKSPACE]', 'a name of your choice (default: notebook with --jupyter, otherwise workspace)')
    .run(start);
  noun
    .verb('list', 'List your workspaces.', formats, waitTimeoutMsDefault)
    .run(async session => printList(session, { columns }, await activeWorkspaces(session)));
  const choosing = (name: string, about: string) =>
    noun
      .verb(name, about, ['table'], waitTimeoutMsDefault)
      .argument('[WORKSPACE]', 'name or job ID (default: your only workspace)');
  choosing('stop', 'End a workspace and all programs in it.').run(
    async (session, _flags, wanted?: string) => {
      const { job, name } = chosen(await activeWorkspaces(session), wanted);
      await runLocal(session, ['scancel', job]);
      note(session.shell, `Stopped ${name} (job ${job}).`);
    },
  );
  choosing('connect', "Connect standard input and output to a workspace, for SSH's ProxyCommand.").run(relay);
}

const runnerOf =
  (session: Session): RunAsOwner =>
  (command, inputs) =>
    runLocal(session, command, inputs).catch((error: CliError) => {
      throw new CliError(error.code, error.message.replaceAll(`${command[0]}: error: `, ''), error.hint);
    });

const activeWorkspaces = async (session: Session) => (await workspacesOf(runnerOf(session))).filter(isActive);

function chosen(workspaces: readonly Workspace[], wanted: string | undefined): Workspace {
  const [found, another] = workspaces.filter(({ name, job }) => [undefined, name, job].includes(wanted));
  if (another)
    throw usageError('you have several workspaces', 'add a name or a job from "clusterctl workspace list"');
  if (found) return found;
  throw new CliError(
    exitCode.notFound,
    'you have no such workspace',
    'run "clusterctl workspace start" on a machine of the cluster',
  );
}

/** All of a user's workspaces have the same host key, so SSH never warns that it has changed. */
async function hostKey(session: Session): Promise<string> {
  const folder = `${userInfo().homedir}/.ssh`;
  const file = `${folder}/workspace_host_key`;
  if (!existsSync(file)) {
    await runLocal(session, ['mkdir', '-p', '-m', '700', folder]);
    await runLocal(session, ['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', file]);
  }
  return (await readInput(file)).toString();
}

async function pinned({ shell }: Session, image: string): Promise<string> {
  const { resolveImage } = await import('../../jobs/images/resolve.ts');
  return await resolveImage(image, line => note(shell, line));
}

/** Resolves with the ID of the job, which may have been there before. @throws CliError */
async function jobFor(session: Session, wish: Wish): Promise<string> {
  const { kind, name, folder, image, node } = wish;
  const present = (await activeWorkspaces(session)).find(each => each.name === name);
  const stop = `first run "clusterctl workspace stop ${name}"`;
  if (present && present.kind !== kind)
    throw usageError(
      `your workspace ${name} is for another use: ${present.kind}`,
      `choose another name, or ${stop}`,
    );
  if (present) {
    note(session.shell, `You already have this workspace, and it stays as it is. To change it, ${stop}.`);
    return present.job;
  }
  if (node === undefined && !existsSync(folder))
    throw usageError(`the folder ${folder} does not exist`, 'if only one machine has it, add --machine');
  return await submitWorkspace(runnerOf(session), wish, {
    ...(kind === 'editor' && { WORKSPACE_KEY: await hostKey(session) }),
    ...(image && { SLURM_CLUSTEROS_IMAGE: image, SLURM_CLUSTEROS_PINNED: await pinned(session, image) }),
  });
}

/** Why a job waits or has ended, as in "clusterctl job show". Undefined if the agent cannot say. */
async function explained({ client, shell }: Session, id: string): Promise<string | undefined> {
  try {
    const job = await client.getJob({ id });
    return `${job.why} ${startText(job, shell.nowMs())}`.trim();
  } catch (error) {
    if (!(error instanceof AdminError)) throw error;
    return undefined;
  }
}

/** Resolves with the workspace once it listens; undefined if it does not in time. @throws CliError if it ends */
async function untilOpen(session: Session, job: string, timeoutMs: number): Promise<Workspace | undefined> {
  let own: Workspace | undefined;
  let polls = 0;
  const waiting = await untilDone(session, timeoutMs, async () => {
    // Most jobs start at once.
    if (own?.state === 'pending' && ++polls > 4) await sleep(waitingPollMs);
    own = (await workspacesOf(runnerOf(session))).find(each => each.job === job);
    if (!own || !isActive(own)) {
      const why = (own && failureOf(own)) ?? (await explained(session, job)) ?? own?.state;
      throw new CliError(exitCode.failed, `job ${job} has ended: ${why}`);
    }
    if (isOpen(own)) return undefined;
    if (own.state !== 'pending') return `job ${job} runs on ${own.node}: ${own.comment || 'starting'}`;
    if (own.reason === 'None') return `job ${job} is submitted`;
    return `job ${job} stays in the queue if you press Ctrl-C. ${(await explained(session, job)) ?? ''}`;
  });
  if (waiting !== undefined || !own) return undefined;
  note(
    session.shell,
    `${own.name} runs on ${own.node} as job ${job}, with ${timeLeftText(own, session.shell.nowMs())}.`,
  );
  return own;
}

async function start(session: Session, flags: StartFlags, name?: string): Promise<number> {
  const { uid, homedir } = userInfo();
  const wish = wishFrom(flags, name, homedir);
  if (uid === 0)
    throw usageError('root cannot have a workspace', 'run the command as yourself, without sudo');
  return await (wish.kind === 'notebook' ? startNotebook : startEditor)(session, wish);
}

async function startNotebook(session: Session, wish: Wish): Promise<number> {
  const { client, shell } = session;
  const job = await jobFor(session, wish);
  const own = await untilOpen(session, job, session.followMs);
  if (!own)
    throw new CliError(
      exitCode.timedOut,
      `job ${job} has not started yet`,
      'run the same command again for its link',
    );
  const path = await secretPathOf(runnerOf(session), own);
  if (!path)
    throw new CliError(exitCode.failed, `job ${job} only has the name of a notebook`, 'choose another name');
  const route = await client.getNotebookRoute({
    job,
    user: userInfo().username,
    node: own.node,
    port: Number(own.comment),
    clientIp: clientIpIn(shell),
  });
  const link = linkOf(route) + path;
  const tunnel = route.tunnel ? tunnelCommand(route.tunnel) : '';
  const how = tunnel
    ? 'On your own computer, run this command and leave it running. Then open the link.'
    : 'Open this link on your own computer.';
  note(shell, `${how} Keep the link to yourself: anyone who has it can run programs as you.`);
  await print(session, { name: own.name, job, link, tunnel }, `${tunnel && `${tunnel}\n`}${link}\n`);
  return exitCode.done;
}

async function startEditor(session: Session, wish: Wish): Promise<number> {
  const { client, shell, timeoutMs } = session;
  const { name } = wish;
  const { username } = userInfo();
  const { clusterName, address } = await client.getStatus();
  const job = await jobFor(session, wish);
  const own = await untilOpen(session, job, timeoutMs);
  const host = `${name}.${clusterName.toLowerCase().replace(/[^\w-]/g, '-')}`;
  const sshConfig = `Host ${host}
  User ${username}
  ProxyCommand ssh -T ${username}@${ipIn(address)} clusterctl workspace connect ${name}
  StrictHostKeyChecking accept-new
`;
  note(
    shell,
    'Add these lines to ~/.ssh/config on your own computer. They stay the same for your next workspace.',
  );
  await print(session, { name, job, host, sshConfig }, sshConfig);
  note(
    shell,
    `${own ? 'Then' : `Once job ${job} runs,`} run "ssh ${host}", or choose that host in Remote-SSH of VS Code.`,
  );
  return own ? exitCode.done : exitCode.timedOut;
}

async function relay(session: Session, _flags: object, wanted?: string): Promise<void> {
  const editors = (await activeWorkspaces(session)).filter(({ kind }) => kind === 'editor');
  const own = chosen(editors, wanted);
  if (!isOpen(own))
    throw new CliError(
      exitCode.unhealthy,
      'the workspace has not started yet',
      `run "clusterctl job show ${own.job}"`,
    );
  const socket = connect({ host: own.node, port: Number(own.comment), noDelay: true, keepAlive: true });
  process.stdin.pipe(socket).pipe(process.stdout);
  await once(socket, 'close').catch(({ message }: Error) => {
    throw new CliError(exitCode.failed, `cannot reach the workspace on ${own.node}: ${message}`);
  });
}
