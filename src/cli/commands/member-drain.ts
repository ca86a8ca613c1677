// `clusterctl member drain`: stops a member from accepting new work and waits for its current work to finish. `clusterctl member resume`:
// lets the member accept work again.
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import { spanText } from '../../model/text.ts';
import { CliError, exitCode } from '../exit.ts';
import { detailFormats, print } from '../output.ts';
import { untilDone } from '../progress.ts';
import { note, plain } from '../shell.ts';
import { durationFrom, type Session, type Verb } from '../verb.ts';
import { dataOutageText } from './home-data.ts';
import { memberNamed } from './members.ts';

const examples = `Examples:
  clusterctl member drain atlas --reason "new fans"
  clusterctl member drain atlas --deadline 2h --requeue   # after 2h, move the remaining work
`;

/** How long to wait for the drain of a member that is offline. This is enough for the leader to commit the phase. */
const offlineWaitMs = 5000;

interface Flags {
  readonly reason: string;
  readonly deadline?: string;
  readonly requeue: boolean;
  readonly wait: boolean;
  readonly dryRun: boolean;
}

export function addDrain(member: Verb): void {
  member
    .verb(
      'drain',
      'Drain a machine before maintenance. Prevents new jobs and pods from starting on the machine, and waits until none are left.',
      detailFormats,
    )
    .argument('<NAME>', 'name or ID of the machine')
    .option('--reason <TEXT>', 'reason shown to other users', 'drained by an operator')
    .option(
      '--deadline <DURATION>',
      'maximum time to wait, such as 2h (default: no limit). After this time, the command exits with code 7 or, with --requeue, restarts the remaining work on other machines',
    )
    .option(
      '--requeue',
      'restart the remaining jobs and pods on other machines after the deadline, or immediately if there is no deadline',
      false,
    )
    .option('--no-wait', 'do not wait until the machine is drained')
    .option('--dry-run', 'show what would happen, without changing anything', false)
    .addHelpText('before', examples)
    .run(drain);
  member
    .verb('resume', 'Let a drained machine accept new work again. Also cancels a reboot.', detailFormats)
    .argument('<NAME>', 'name or ID of the machine')
    .run(async (session, _flags, wanted: string) => {
      const { client } = session;
      const { drain, name } = memberNamed((await client.listMembers()).members, wanted);
      const isQueued = (await client.listOperations()).operations.some(
        each => each.kind === 'reboot' && each.member === name && each.outcome === 'running',
      );
      const reply = await client.resumeMember({ member: wanted });
      const idle = isQueued ? 'will not be rebooted' : 'is not drained, so there is nothing to resume';
      const text = drain === '' ? idle : 'is no longer drained, and will accept new work shortly';
      await print(session, reply, `${reply.name} ${text}.\n`);
    });
}

/** Says what would break if the member stopped now; empty if nothing would. */
export function disruptionText({ name, disruptions }: Member__Output): string {
  return disruptions.length === 0 ? '' : plain(`If ${name} stops now, ${disruptions.join('; ')}.`);
}

async function drain(
  session: Session,
  { reason, deadline, requeue, wait, dryRun }: Flags,
  wanted: string,
): Promise<void> {
  const { client, shell } = session;
  const deadlineMs = deadline === undefined ? undefined : durationFrom('--deadline', deadline);
  let member = memberNamed((await client.listMembers()).members, wanted);
  const { id, name } = member;
  const disruption = disruptionText(member);
  const ofData = await dataOutageText(session, member);
  if (dryRun) {
    const moved = deadlineMs === undefined ? 'immediately' : `after ${spanText(deadlineMs)}`;
    const then = requeue ? `restart on other machines ${moved}` : 'continue';
    const work = plain(member.workLeft.join('; '));
    shell.stdout.write(
      `${name} would stop accepting new work. Work that has already started would ${then}.${work && ` Currently, ${work}.`}${disruption && ` ${disruption}`}${ofData && ` ${ofData}`}\n`,
    );
    return note(shell, 'Nothing was changed.');
  }
  await client.drainMember({ member: id, reason, requeue, requeueAfterMs: deadlineMs ?? 0 });
  const cancel = `To cancel the drain, run "clusterctl member resume ${name}"`;
  const remaining = async () => {
    const now = (await client.listMembers()).members.find(each => each.id === id);
    if (!now)
      throw new CliError(
        exitCode.notFound,
        `${name} is no longer in the cluster`,
        'run "clusterctl members"',
      );
    if (now.drainPhase === '')
      throw new CliError(
        exitCode.failed,
        `${name} is not draining any more`,
        'run "clusterctl events" to see why',
      );
    member = now;
    return now.drainPhase === 'drained' ? undefined : now.workLeft.join('; ') || 'waiting for the leader';
  };
  if (wait) {
    // Nothing can be learnt about a member that is already offline, so do not wait for it without a limit.
    const isOffline = member.state === 'dead' || member.state === 'left';
    const noLimitMs = isOffline ? offlineWaitMs : Number.POSITIVE_INFINITY;
    const limitMs = requeue || deadlineMs === undefined ? noLimitMs : deadlineMs;
    const work = await untilDone(session, limitMs, remaining);
    if (work !== undefined)
      throw new CliError(
        exitCode.timedOut,
        `${name} did not finish draining within ${spanText(limitMs)}: ${work}`,
        isOffline
          ? `${name} gets no new work. To finish the drain, start its agent. ${cancel}`
          : `to restart the work on other machines, run "clusterctl member drain ${name} --requeue". ${cancel}`,
      );
  }
  const state = wait ? 'is drained' : 'is no longer accepting new work';
  const undo = `To undo this, run "clusterctl member resume ${name}".`;
  const { disruptions } = member;
  const warning = disruptions.length === 0 ? '' : `Warning: ${disruptionText(member)}\n`;
  // A drain can take days, so the jobs are looked up again.
  const readers = wait ? await dataOutageText(session, member) : ofData;
  await print(session, { id, name, disruptions }, `${name} ${state}. ${undo}\n${warning}`);
  if (readers !== '') note(shell, `It still serves its data folders. ${readers}`);
}
