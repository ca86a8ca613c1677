// `clusterctl leave`: takes this machine out of its cluster, and undoes what ClusterOS has done to it.
import { AdminError } from '../../api/admin-client.ts';
import { operationText } from '../../api/operations.ts';
import { isShared } from '../../model/folders.ts';
import { CliError, exitCode, withSetupErrors } from '../exit.ts';
import { untilDone } from '../progress.ts';
import { confirmEffects, note } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';

interface Flags {
  readonly force: boolean;
  readonly keepPackages: boolean;
  readonly dryRun: boolean;
  readonly yes: boolean;
}

export function addLeave(program: Verb): void {
  program
    .verb('leave', 'Take this machine out of the cluster, and undo what ClusterOS has done to it.', ['table'])
    .withoutCluster()
    .option('--force', 'do not hand anything over, because the cluster is gone or out of reach', false)
    .option('--keep-packages', 'keep ClusterOS and the packages that it has installed', false)
    .option('--dry-run', 'show what would happen, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run((session, flags: Flags) => withSetupErrors(leave(session, flags)));
}

/** Asks the agent what leaving means. @throws CliError if it cannot tell */
async function planOf({ client }: Session) {
  const { id, name } = await client.getStatus().catch(error => {
    if (!(error instanceof AdminError)) throw error;
    const fix = 'run "systemctl start node-agent", or add --force if the cluster is gone';
    throw new CliError(exitCode.noAgent, `the agent cannot hand anything over (${error.detail})`, fix);
  });
  return { id, name, ...(await client.leaveCluster({ dryRun: true })) };
}

async function leave(session: Session, { force, keepPackages, dryRun, yes }: Flags): Promise<void> {
  const { shell } = session;
  if (process.geteuid?.() !== 0)
    throw new CliError(exitCode.denied, 'only root can do that', 'run the command with sudo');
  if (isShared(process.cwd()))
    throw new CliError(exitCode.usage, 'this shell is in the shared folders', 'run "cd /" first');
  const { doomedOperator, isOut, undoSetup } = await import('../../setup/leave.ts');
  const operator = await doomedOperator();
  if (operator && !dryRun)
    throw new CliError(
      exitCode.usage,
      `leaving deletes the account ${operator} here, which would end this session and this command`,
      'log in with an account that the machine had before, or run it in the background: "sudo systemd-run --unit leave clusterctl leave --yes"',
    );
  const wasOut = await isOut();
  const plan = force || wasOut ? undefined : await planOf(session);
  const effects = [
    ...(plan?.effects ??
      (wasOut ? [] : ['end the jobs on this machine. The cluster keeps it as a dead machine'])),
    `stop the cluster's services here, and remove their accounts, mounts${keepPackages ? ' and settings' : ', settings and packages'}. No file of a user is deleted`,
  ];
  if (!(await confirmEffects(shell, effects, plan?.name ?? 'leave', { dryRun, yes }))) return;
  // An agent that has stopped does not prove a hand-over: it also does that with a wrong key, and after a "leave" on the last machine.
  const isLast = plan?.isLast ?? true;
  if (!isLast) await handOver(session, isOut);
  const places = await undoSetup({ isLast, keepsPackages: keepPackages, say: text => note(shell, text) });
  note(shell, 'This machine has left the cluster.');
  const lines = [
    places.length === 0
      ? 'No home, project or scratch file is left on this machine.'
      : 'These files stay on this machine:',
    ...places.map(each => `  ${each}`),
  ];
  shell.stdout.write(`${lines.join('\n')}\n`);
}

/** The agent stops when it learns of its removal, so it never shows the end of the operation. */
async function handOver(session: Session, isOut: () => Promise<boolean>): Promise<void> {
  const { client, shell } = session;
  const { operation: id } = await client.leaveCluster({});
  note(shell, 'If you interrupt this command, the hand-over continues. Run it again afterwards.');
  await untilDone(session, Number.POSITIVE_INFINITY, async () => {
    if (await isOut()) return undefined;
    const { operations = [] } = await client.listOperations().catch(error => {
      if (!(error instanceof AdminError)) throw error;
      return { operations: undefined };
    });
    const operation = operations.find(each => each.id === id);
    if (operation?.outcome === 'failed') throw new CliError(exitCode.failed, operationText(operation));
    return operation?.outcome === 'running' ? operationText(operation) : 'waiting for the agent to stop';
  });
}
