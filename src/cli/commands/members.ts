// `clusterctl members`: lists the members and their states, as seen by this node.
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import type { MemberList__Output } from '../../api/gen/clusteros/v1/MemberList.ts';
import { levelOf, worstReports } from '../../api/health.ts';
import { mainServices } from '../../model/main-services.ts';
import { countText, listed, tallyText } from '../../model/text.ts';
import { CliError, exitCode } from '../exit.ts';
import { addressColumn, lossText, rttText, seenText, tagsText } from '../member-text.ts';
import { formats, isTable, type Noun, printChanges, printList } from '../output.ts';
import { hint, note, type Shell } from '../shell.ts';
import { type Session, untilStopped, type Verb, wordFrom } from '../verb.ts';

export const memberStates = ['alive', 'suspect', 'degraded', 'dead', 'left'];
export const memberRoles = ['leader', 'voter', 'learner', 'observer'];

const memberNoun: Noun<Member__Output> = {
  columns: [
    { title: 'NAME', widthMin: 6, cell: ({ name }) => name },
    { title: 'STATE', widthMin: 7, cell: ({ state }) => state },
    { title: 'ROLE', widthMin: 7, cell: ({ role }) => role },
    addressColumn,
    { title: 'SEEN', widthMin: 7, cell: seenText },
    { title: 'VERSION', widthMin: 7, cell: ({ version }) => version },
    { title: 'RTT', wide: true, cell: ({ rttMs }) => rttText(rttMs) },
    { title: 'LOSS', wide: true, cell: ({ rttMs, loss }) => lossText(rttMs, loss) },
    { title: 'EPOCH', wide: true, cell: ({ epoch }) => String(epoch) },
    { title: 'INCARNATION', wide: true, cell: ({ incarnation }) => String(incarnation) },
    { title: 'ID', wide: true, cell: ({ id }) => id },
    { title: 'TAGS', wide: true, cell: ({ tags }) => tagsText(tags) },
    { title: 'SERVICES', cell: servicesText },
  ],
};

/** Adds `clusterctl members`, or its alias `clusterctl member list`. */
export function addMembers(parent: Verb, name = 'members'): void {
  parent
    .verb(name, 'List the machines with their state, role and services.', formats)
    .argument('[NAME...]', 'names or IDs of the machines to show (default: all)')
    .option(
      '--state <STATE>',
      `show only machines in these states (comma-separated): ${memberStates.join(', ')}`,
    )
    .option(
      '--role <ROLE>',
      `show only machines with these roles (comma-separated): ${memberRoles.join(', ')}`,
    )
    .option('-w, --watch', `print machines as they change, ${untilStopped}`, false)
    .run(members);
}

interface Flags {
  readonly state?: string;
  readonly role?: string;
  readonly watch: boolean;
}

async function members(session: Session, { state, role, watch }: Flags, names: string[]): Promise<void> {
  const { client, shell } = session;
  const states = wordsFrom('--state', state, memberStates);
  const roles = wordsFrom('--role', role, memberRoles);
  const chosen = (reply: MemberList__Output) =>
    reply.members.filter(
      member =>
        (names.length === 0 || names.includes(member.name) || names.includes(member.id)) &&
        states.includes(member.state) &&
        roles.includes(member.role),
    );
  const reply = await client.listMembers();
  if (watch) {
    checkNames(reply.members, names);
    return await printChanges(session, memberNoun, client.watchMembers(), chosen, lastingText(session));
  }
  const rows = chosen(reply);
  await printList(session, memberNoun, rows);
  if (isTable(session)) {
    note(shell, summaryOf(reply, rows));
    const namesOf = (...states: string[]) =>
      rows.filter(each => states.includes(each.state)).map(({ name }) => name);
    const checkMachine = '"clusterctl events --machine NAME", then run "systemctl status node-agent" on NAME';
    advise(shell, 'not responding', namesOf('suspect', 'dead'), checkMachine);
    advise(shell, 'experiencing high message loss', namesOf('degraded'), '"clusterctl member show NAME"');
  }
  checkNames(reply.members, names);
}

function wordsFrom(flag: string, text: string | undefined, allowed: readonly string[]): readonly string[] {
  return text === undefined ? allowed : text.split(',').map(word => wordFrom(flag, word, allowed));
}

/**
 * Returns a function that converts a member to text, so that `--watch` can detect changes. The text omits fields that change constantly:
 * last-seen time, round-trip time and message loss.
 */
function lastingText(session: Session): (member: Member__Output) => string {
  if (!isTable(session)) return member => JSON.stringify({ ...member, rttMs: 0, loss: 0, seenMs: 0 });
  const columns = memberNoun.columns.filter(
    ({ title, wide }) => !['SEEN', 'RTT', 'LOSS'].includes(title) && (!wide || session.format === 'wide'),
  );
  return member => columns.map(({ cell }) => cell(member)).join('\n');
}

/** @throws CliError if a name matches no member */
export function checkNames(members: readonly Member__Output[], names: readonly string[]): void {
  const unknown = names.filter(wanted => !members.some(({ id, name }) => name === wanted || id === wanted));
  if (unknown.length === 0) return;
  throw new CliError(
    exitCode.notFound,
    `${unknown.length === 1 ? 'machine' : 'machines'} ${unknown.join(', ')} not found`,
    'run "clusterctl members -o name" to list the names',
  );
}

/** Finds a member by name or ID. @throws CliError if no member matches */
export function memberNamed(members: readonly Member__Output[], wanted: string): Member__Output {
  checkNames(members, [wanted]);
  return members.find(({ id, name }) => name === wanted || id === wanted) as Member__Output;
}

/** Returns a summary such as `4 members (alive: 2, suspect: 1, left: 1). Leader: atlas, term 7. Quorum: 2 of 3 voters.` */
function summaryOf(reply: MemberList__Output, rows: readonly Member__Output[]): string {
  const { members, leader, term, voters, votersAnswering, quorum } = reply;
  const all = countText(members.length, 'machine');
  const shown = rows.length === members.length ? all : `${rows.length} of ${all}`;
  const states = rows.length === 0 ? '' : ` (${tallyText(rows.map(({ state }) => state))})`;
  const led = leader === '' ? `No leader in term ${term}.` : `Leader: ${leader}, term ${term}.`;
  const total = countText(voters, 'voter');
  const lost = `Quorum lost: ${votersAnswering} of ${total} reachable, ${quorum} needed.`;
  const votes = voters > 0 && votersAnswering < quorum ? lost : `Quorum: ${quorum} of ${total}.`;
  return `${shown}${states}. ${led} ${votes}`;
}

/** Prints a hint about a problem that affects the members in `names`. Does nothing if the list is empty. */
function advise(shell: Shell, problem: string, names: readonly string[], advice: string): void {
  const [first] = names;
  if (first !== undefined)
    hint(
      shell,
      `${listed(names)} ${names.length === 1 ? 'is' : 'are'} ${problem}. Run ${advice.replaceAll('NAME', first)}`,
    );
}

const placeOf = (service: string) => [...mainServices, service].indexOf(service);

/** Lists a member's main services, and the others if they are not ready, such as `slurm,k3s:failing`. If a service is ready but has a problem, its reason code follows the colon. */
function servicesText(member: Member__Output): string {
  return worstReports(member)
    .filter(report => mainServices.includes(report.service) || levelOf(report) !== 'ready')
    .sort((a, b) => placeOf(a.service) - placeOf(b.service) || a.service.localeCompare(b.service))
    .map(({ service, state, reason }) =>
      [service, state === 'ready' ? reason : state].filter(Boolean).join(':'),
    )
    .join(',');
}
