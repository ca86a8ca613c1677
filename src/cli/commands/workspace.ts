// `clusterctl workspace`: a job that its owner can enter with SSH, for an editor or a notebook. SLURM holds all of its state.
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { userInfo } from 'node:os';
import { readScript, withVariables } from '../../host/scripts.ts';
import { containerScript } from '../../model/containers.ts';
import { CliError, exitCode, usageError } from '../exit.ts';
import { readInput } from '../files.ts';
import { waitTimeoutMsDefault } from '../limits.ts';
import { runLocal } from '../local-program.ts';
import { detailFormats, formats, print, printList } from '../output.ts';
import { untilDone } from '../progress.ts';
import { note } from '../shell.ts';
import { countFrom, durationFrom, mibFrom, type Session, type Verb } from '../verb.ts';

const examples = `Examples:
  clusterctl workspace start --gpus 1 --time 4h
  clusterctl workspace start big --cores 16 --memory 64G   # a second one
  clusterctl workspace start --image python:3.13
  clusterctl workspace stop
`;

const prefix = 'workspace:';
const usualName = 'workspace';

type Workspace = Readonly<Record<'name' | 'job' | 'state' | 'node' | 'left' | 'reason' | 'comment', string>>;

export function addWorkspace(program: Verb): void {
  const noun = program
    .command('workspace')
    .description('Run your editor or notebook in a job on a compute node.')
    .addHelpText('before', examples);
  noun
    .verb(
      'start',
      'Start a workspace, and print the SSH configuration for your own computer.',
      detailFormats,
      waitTimeoutMsDefault,
    )
    .argument('[WORKSPACE]', 'a name of your choice', usualName)
    .option('--gpus <N>', 'number of GPUs, or TYPE:N')
    .option('--cores <N>', 'number of cores (default: 1, or those that come with the GPUs)')
    .option('--memory <SIZE>', 'memory (default: 2G, or what comes with the GPUs)')
    .option('--time <DURATION>', 'the workspace ends after this time', '4h')
    .option('--image <IMAGE>', 'run all sessions in this container image, such as python:3.13')
    .option('--partition <PARTITION>', 'SLURM partition')
    .option('--node <NAME>', 'run on this member')
    .run(start);
  noun.verb('list', 'List your workspaces.', formats, waitTimeoutMsDefault).run(async session => {
    const columns = (['name', 'job', 'state', 'node', 'left'] as const).map(key => ({
      title: key.toUpperCase(),
      cell: (row: Workspace) => row[key],
    }));
    await printList(session, { columns }, await workspaces(session));
  });
  const choosing = (name: string, about: string) =>
    noun
      .verb(name, about, ['table'], waitTimeoutMsDefault)
      .argument('[WORKSPACE]', 'name or job ID (default: your only workspace)');
  choosing('stop', 'End a workspace and all programs in it.').run(
    async (session, _flags, wanted?: string) => {
      const { job, name } = await chosen(session, wanted);
      await runLocal(session, ['scancel', job]);
      note(session.shell, `Stopped ${name} (job ${job}).`);
    },
  );
  choosing('connect', "Connect standard input and output to a workspace, for SSH's ProxyCommand.").run(relay);
}

async function workspaces(session: Session, states = 'PD,CF,R,S'): Promise<Workspace[]> {
  const text = await runLocal(session, [
    'squeue',
    '--me',
    '--all',
    '--noheader',
    `--states=${states}`,
    '--format=%j|%i|%T|%N|%L|%r|%k',
  ]);
  return text
    .split('\n')
    .filter(line => line.startsWith(prefix))
    .map(line => {
      const [name = '', job = '', state = '', node = '', left = '', reason = '', comment = ''] = line
        .slice(prefix.length)
        .split('|');
      return { name, job, state: state.toLowerCase(), node, left, reason, comment };
    });
}

async function chosen(session: Session, wanted: string | undefined): Promise<Workspace> {
  const [found, another] = (await workspaces(session)).filter(({ name, job }) =>
    [undefined, name, job].includes(wanted),
  );
  if (another)
    throw usageError('you have several workspaces', 'add a name or a job from "clusterctl workspace list"');
  if (found) return found;
  throw new CliError(
    exitCode.notFound,
    'you have no such workspace',
    'run "clusterctl workspace start" on a member',
  );
}

const isOpen = ({ state, comment }: Workspace) => state === 'running' && /^\d+$/.test(comment);

interface StartFlags {
  readonly gpus?: string;
  readonly cores?: string;
  readonly memory?: string;
  readonly time: string;
  readonly image?: string;
  readonly partition?: string;
  readonly node?: string;
}

async function pinned({ shell }: Session, image: string): Promise<string> {
  const { resolveImage } = await import('../../jobs/images/resolve.ts');
  return await resolveImage(image, line => note(shell, line));
}

/** Returns the ID of the job. All of a user's workspaces have the same host key, so SSH never warns that it has changed. */
async function submit(session: Session, flags: StartFlags, name: string): Promise<string> {
  const { gpus = '0', cores, time, image = '', partition, node } = flags;
  const memory = flags.memory ?? (gpus === '0' ? '2G' : undefined);
  const { homedir } = userInfo();
  const options = [
    `--job-name=${prefix}${name}`,
    ...(cores === undefined ? [] : [`--cpus-per-task=${countFrom('--cores', cores)}`]),
    ...(memory === undefined ? [] : [`--mem=${mibFrom('--memory', memory)}M`]),
    `--time=${Math.ceil(durationFrom('--time', time) / 60_000)}`,
    `--chdir=${homedir}`,
    ...(gpus === '0' ? [] : [`--gres=gpu:${gpus}`]),
    ...(partition ? [`--partition=${partition}`] : []),
    ...(node ? [`--nodelist=${node}`] : []),
  ];
  const keyFile = `${homedir}/.ssh/workspace_host_key`;
  if (!existsSync(keyFile)) {
    await runLocal(session, ['mkdir', '-p', '-m', '700', `${homedir}/.ssh`]);
    await runLocal(session, ['ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-f', keyFile]);
  }
  const variables = { image, container: containerScript };
  const enter = withVariables(readScript(new URL('./workspace-enter.sh', import.meta.url)), variables);
  const inputs = {
    input: withVariables(readScript(new URL('./workspace-job.sh', import.meta.url)), { ...variables, enter }),
    env: {
      WORKSPACE_KEY: (await readInput(keyFile)).toString(),
      ...(image && { SLURM_CLUSTEROS_IMAGE: image, SLURM_CLUSTEROS_PINNED: await pinned(session, image) }),
    },
  };
  return (
    await runLocal(
      session,
      ['sbatch', '--parsable', '--no-requeue', '--export=ALL', '--output=/dev/null', ...options],
      inputs,
    )
  ).trim();
}

async function start(session: Session, flags: StartFlags, name: string): Promise<number> {
  const { client, shell, timeoutMs } = session;
  const { username, uid } = userInfo();
  if (uid === 0)
    throw usageError('root cannot have a workspace', 'run the command as yourself, without sudo');
  if (!/^[a-z][a-z0-9-]{0,30}$/.test(name))
    throw usageError(`invalid name "${name}"`, 'use lowercase letters, digits and -, starting with a letter');
  const { clusterName, address } = await client.getStatus();
  const present = (await workspaces(session)).find(each => each.name === name);
  if (present)
    note(
      shell,
      `You already have this workspace, and it stays as it is. To change it, first run "clusterctl workspace stop ${name}".`,
    );
  const job = present?.job ?? (await submit(session, flags, name));
  const waiting = await untilDone(session, timeoutMs, async () => {
    const own = (await workspaces(session, 'all')).find(each => each.job === job);
    if (!own || !['pending', 'configuring', 'running'].includes(own.state))
      throw new CliError(
        exitCode.failed,
        `job ${job} has ended: ${/^error: (.*)/.exec(own?.comment ?? '')?.[1] ?? own?.state}`,
      );
    if (!isOpen(own))
      return `job ${job} is ${own.reason === 'None' ? own.comment.replace('(null)', '') || 'starting' : `waiting (${own.reason}), also if you press Ctrl-C`}`;
    note(shell, `The workspace runs on ${own.node} as job ${job}, and has ${own.left} left.`);
    return undefined;
  });
  const host = `${name}.${clusterName.toLowerCase().replace(/[^\w-]/g, '-')}`;
  const sshConfig = `Host ${host}
  User ${username}
  ProxyCommand ssh -T ${username}@${address.replace(/^\[|\]?:\d+$/g, '')} clusterctl workspace connect ${name}
  StrictHostKeyChecking accept-new
`;
  note(
    shell,
    'Add these lines to ~/.ssh/config on your own computer. They stay the same for your next workspace.',
  );
  await print(session, { name, job, host, sshConfig }, sshConfig);
  note(
    shell,
    `${waiting ? `Once job ${job} runs,` : 'Then'} run "ssh ${host}", or choose that host in Remote-SSH of VS Code.`,
  );
  return waiting ? exitCode.timedOut : exitCode.done;
}

async function relay(session: Session, _flags: object, wanted?: string): Promise<void> {
  const own = await chosen(session, wanted);
  if (!isOpen(own))
    throw new CliError(
      exitCode.unhealthy,
      `the workspace has not started yet (job ${own.job}: ${own.reason})`,
    );
  const socket = connect({ host: own.node, port: Number(own.comment), noDelay: true, keepAlive: true });
  process.stdin.pipe(socket).pipe(process.stdout);
  await once(socket, 'close').catch(({ message }: Error) => {
    throw new CliError(exitCode.failed, `cannot reach the workspace on ${own.node}: ${message}`);
  });
}
