// `clusterctl member reboot`: asks the leader to reboot a member without losing work, and shows the progress.
import { AdminError } from '../../api/admin-client.ts';
import { operationText } from '../../api/operations.ts';
import { spanText } from '../../model/text.ts';
import { CliError, exitCode } from '../exit.ts';
import { detailFormats, print } from '../output.ts';
import { untilDone } from '../progress.ts';
import { confirm, note, plain } from '../shell.ts';
import { durationFrom, type Session, type Verb } from '../verb.ts';
import { dataOutageText } from './home-data.ts';
import { disruptionText } from './member-drain.ts';
import { memberNamed } from './members.ts';

const examples = `Examples:
  clusterctl member reboot atlas
  clusterctl member reboot atlas --deadline 2h --requeue   # after 2h, move the remaining work
`;

interface Flags {
  readonly deadline?: string;
  readonly requeue: boolean;
  readonly force: boolean;
  readonly wait: boolean;
  readonly dryRun: boolean;
  readonly yes: boolean;
}

export function addReboot(member: Verb): void {
  member
    .verb(
      'reboot',
      'Reboot a machine without losing work. Waits until the cluster can spare the machine, drains it, reboots it, and resumes it when its checks pass. Machines reboot one at a time.',
      detailFormats,
    )
    .argument('<NAME>', 'name or ID of the machine')
    .option(
      '--deadline <DURATION>',
      'maximum time to wait, such as 2h (default: no limit). After this time, the command exits with code 7 or, with --requeue, restarts the remaining work on other machines',
    )
    .option(
      '--requeue',
      'restart the remaining jobs and pods on other machines after the deadline, or immediately if there is no deadline',
      false,
    )
    .option('--force', 'reboot even if the cluster cannot spare the machine', false)
    .option('--no-wait', 'do not wait until the machine is back')
    .option('--dry-run', 'show what would happen, without changing anything', false)
    .option('--yes', 'do not ask for confirmation', false)
    .addHelpText('before', examples)
    .run(reboot);
}

async function reboot(session: Session, flags: Flags, wanted: string): Promise<void> {
  const { client, shell } = session;
  const { deadline, requeue, force } = flags;
  const deadlineMs = deadline === undefined ? undefined : durationFrom('--deadline', deadline);
  const member = memberNamed((await client.listMembers()).members, wanted);
  const { id, name } = member;
  const disruption = disruptionText(member);
  const what = [
    `This will reboot ${name} once its work has ${requeue ? 'ended or moved' : 'ended'}, and end the login sessions there.`,
    disruption &&
      `${disruption} ${force ? 'The reboot will not wait.' : 'The reboot will not begin while this is so.'}`,
    await dataOutageText(session, member),
  ]
    .filter(Boolean)
    .join(' ');
  if (flags.dryRun) {
    shell.stdout.write(`${what}\n`);
    return note(shell, 'Nothing was changed.');
  }
  await confirm(shell, what, name, flags.yes);
  const { operation } = await client.rebootMember({
    member: id,
    force,
    requeue,
    requeueAfterMs: deadlineMs ?? 0,
  });
  const goesOn = `The reboot continues without this command. To cancel it, run "clusterctl operations cancel ${operation}"`;
  if (!flags.wait) return print(session, { id, name, operation }, `${name} will reboot. ${goesOn}.\n`);
  note(shell, `${goesOn}.`);
  const limitMs = requeue || deadlineMs === undefined ? Number.POSITIVE_INFINITY : deadlineMs;
  const state = await untilDone(session, limitMs, () => progressOf(session, operation));
  if (state !== undefined)
    throw new CliError(exitCode.timedOut, `timed out after ${spanText(limitMs)}: ${state}`, goesOn);
  await print(session, { id, name, operation }, `${name} has rebooted, and its checks pass.\n`);
}

/** Describes the progress; undefined once the reboot is complete. @throws CliError if it has failed */
async function progressOf({ client }: Session, id: number): Promise<string | undefined> {
  try {
    const [{ operations }, { members }] = await Promise.all([client.listOperations(), client.listMembers()]);
    const operation = operations.find(each => each.id === id);
    if (!operation)
      throw new CliError(exitCode.notFound, 'the reboot is no longer listed', 'run "clusterctl events"');
    if (operation.outcome === 'done') return undefined;
    if (operation.outcome === 'failed')
      throw new CliError(exitCode.failed, operationText(operation), 'run "clusterctl status"');
    const { drainPhase, workLeft = [] } = members.find(({ name }) => name === operation.member) ?? {};
    return plain([operationText(operation), ...(drainPhase === 'draining' ? workLeft : [])].join('; '));
  } catch (error) {
    // This agent may be restarting, or may belong to another member that is rebooting.
    if (!(error instanceof AdminError) || error.reason === 'denied') throw error;
    return `waiting for the agent: ${error.detail}`;
  }
}
