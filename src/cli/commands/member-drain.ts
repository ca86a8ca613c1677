// `clusterctl member drain`: stops a member from accepting new work and waits for its current work to finish. `clusterctl member resume`:
// lets the member accept work again.
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import { spanText } from '../../api/text.ts';
import { CliError, exitCode } from '../exit.ts';
import { detailFormats, print } from '../output.ts';
import { untilDone } from '../progress.ts';
import { note, plain } from '../shell.ts';
import { durationFrom, type Session, type Verb } from '../verb.ts';
import { memberNamed } from './members.ts';

const examples = `Examples:
  clusterctl member drain atlas --reason "new fans"
  clusterctl member drain atlas --deadline 2h --requeue   # after 2h, move the remaining work
`;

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
      'Drain a member before maintenance. Prevents new jobs and pods from starting on the member, and waits until none are left.',
      detailFormats,
    )
    .argument('<NAME>', 'name or ID of the member')
    .option('--reason <TEXT>', 'reason shown to other users', 'drained by an operator')
    .option(
      '--deadline <DURATION>',
      'maximum time to wait, such as 2h (default: no limit). After this time, the command exits with code 7 or, with --requeue, restarts the remaining work on other members',
    )
    .option(
      '--requeue',
      'restart the remaining jobs and pods on other members after the deadline, or immediately if there is no deadline',
      false,
    )
    .option('--no-wait', 'do not wait until the member is drained')
    .option('--dry-run', 'show what would happen, without changing anything', false)
    .addHelpText('before', examples)
    .run(drain);
  member
    .verb('resume', 'Let a drained member accept new work again.', detailFormats)
    .argument('<NAME>', 'name or ID of the member')
    .run(async (session, _flags, name: string) => {
      const { drain } = memberNamed((await session.client.members()).members, name);
      const reply = await session.client.resumeMember({ member: name });
      const text =
        drain === ''
          ? 'is not drained, so there is nothing to resume'
          : 'is no longer drained, and will accept new work shortly';
      await print(session, reply, `${reply.name} ${text}.\n`);
    });
}

async function drain(
  session: Session,
  { reason, deadline, requeue, wait, dryRun }: Flags,
  wanted: string,
): Promise<void> {
  const { client, shell } = session;
  const deadlineMs = deadline === undefined ? undefined : durationFrom('--deadline', deadline);
  const { members } = await client.members();
  const member = memberNamed(members, wanted);
  const { id, name } = member;
  if (dryRun) {
    const moved = deadlineMs === undefined ? 'immediately' : `after ${spanText(deadlineMs)}`;
    const then = requeue ? `restart on other members ${moved}` : 'continue';
    const work = plain(workOn(member, members));
    shell.stdout.write(
      `${name} would stop accepting new work. Work that has already started would ${then}.${work && ` Currently, ${work}.`}\n`,
    );
    return note(shell, 'Nothing was changed.');
  }
  await client.drainMember({ member: id, reason, requeue, requeueAfterMs: deadlineMs ?? 0 });
  if (wait) {
    const limitMs = requeue || deadlineMs === undefined ? Number.POSITIVE_INFINITY : deadlineMs;
    const work = await untilDone(session, limitMs, () => remaining(session, member));
    if (work !== undefined)
      throw new CliError(
        exitCode.timedOut,
        `${name} did not finish draining within ${spanText(limitMs)}: ${work}`,
        `to restart the work on other members, run "clusterctl member drain ${name} --requeue". To cancel the drain, run "clusterctl member resume ${name}"`,
      );
  }
  const state = wait ? 'is drained' : 'is no longer accepting new work';
  const undo = `To undo this, run "clusterctl member resume ${name}".`;
  await print(session, { id, name }, `${name} ${state}. ${undo}\n`);
}

/**
 * Describes the work that is still running on a member or is being moved to another member. Returns undefined once the drain is complete.
 */
async function remaining(
  { client, shell }: Session,
  { id, name }: Member__Output,
): Promise<string | undefined> {
  const { members } = await client.members();
  const now = members.find(each => each.id === id);
  if (!now)
    throw new CliError(exitCode.notFound, `${name} is no longer a member`, 'run "clusterctl members"');
  if (now.state === 'dead' || now.state === 'left') {
    note(
      shell,
      `${name} is offline, so it cannot report whether any jobs or pods are still running. It will stay drained until you resume it.`,
    );
    return undefined;
  }
  const isReady = (service: string, role: string) =>
    members.some(
      each =>
        each.id !== id &&
        each.services.some(
          report => report.service === service && report.role === role && report.state === 'ready',
        ),
    );
  const moving = now.services
    .filter(({ state, service, role }) => state === 'released' && !isReady(service, role))
    .map(({ service, role }) => `the ${titleOf(service)} ${role} is not ready on another member yet`);
  return workOn(now, members) || moving.join('; ') || undefined;
}

/**
 * The services that a drain affects. `workers` lists the roles that run jobs or pods. All other roles are moved to a member that holds the
 * role named in `successor`. Services not listed here, such as users and home folders, keep running on a drained member.
 */
const workServices: Readonly<Record<string, { workers: readonly string[]; successor: string }>> = {
  slurm: { workers: ['worker'], successor: 'standby' },
  k3s: { workers: ['server', 'agent'], successor: 'server' },
};

const titleOf = (service: string) => (service === 'slurm' ? 'SLURM' : service);

/** Describes the work running on a member. Returns an empty string if there is none. Ignores roles that no other member can take over. */
function workOn({ id, services }: Member__Output, members: readonly Member__Output[]): string {
  const available = members
    .filter(each => each.id !== id && each.state === 'alive' && each.drain === '')
    .flatMap(each => each.services);
  return services
    .filter(({ state, role }) => !['drained', 'released', 'absent'].includes(state) && role !== 'standby')
    .flatMap(({ service, role, state, detail }) => {
      const roles = workServices[service];
      if (!roles) return [];
      if (state === 'draining') return `${titleOf(service)} ${detail}`;
      if (roles.workers.includes(role)) return `${titleOf(service)} has not stopped accepting new work yet`;
      const canMove = available.some(
        each => each.service === service && [roles.successor, role].includes(each.role),
      );
      return canMove ? `the ${titleOf(service)} ${role} has not moved to another member yet` : [];
    })
    .join('; ');
}
