// `clusterctl member show`: shows a member and its links to the peers that monitor it. Each link is measured from both ends.

import type { GetMemberResponse__Output } from '../../api/gen/clusteros/v1/GetMemberResponse.ts';
import type { Link__Output } from '../../api/gen/clusteros/v1/Link.ts';
import type { LinkPair__Output } from '../../api/gen/clusteros/v1/LinkPair.ts';
import type { Member__Output } from '../../api/gen/clusteros/v1/Member.ts';
import { worstReports } from '../../api/health.ts';
import { ageText, countText, listed } from '../../model/text.ts';
import { lossText, rttText, seenText, tagsText } from '../member-text.ts';
import { type Column, detailFormats, isTable, type Noun, printList } from '../output.ts';
import { note, plain } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import { widthOf, wrapped } from '../wrap.ts';

const examples = `Examples:
  clusterctl member show atlas
  clusterctl member show atlas -o json | jq '.links[] | select(.toMember.state != .toPeer.state)'
`;

/** The columns for one direction of a link. */
function linkColumns(title: string, direction: 'toMember' | 'toPeer'): Column<LinkPair__Output>[] {
  const column = (name: string, widthMin: number, text: (link: Link__Output) => string) => ({
    title: name,
    widthMin,
    cell: ({ [direction]: link }: LinkPair__Output) => (link ? text(link) : ''),
  });
  return [
    column(title, 10, ({ state }) => state),
    column('RTT', 7, ({ rttMs }) => rttText(rttMs)),
    column('LOSS', 4, ({ rttMs, loss }) => lossText(rttMs, loss)),
    column('SEEN', 7, ({ heardMs }) =>
      heardMs === 0 ? '-' : heardMs < 1000 ? 'now' : `${ageText(heardMs)} ago`,
    ),
  ];
}

const pairNoun: Noun<LinkPair__Output> = {
  columns: [
    { title: 'PEER', widthMin: 8, cell: ({ peer }) => peer },
    ...linkColumns('TO MACHINE', 'toMember'),
    ...linkColumns('TO PEER', 'toPeer'),
  ],
};

export function addShow(member: Verb): void {
  member
    .verb('show', 'Show a machine and its links to the peers that monitor it.', detailFormats)
    .argument('<NAME>', 'name or ID of the machine')
    .addHelpText('before', examples)
    .run(show);
}

async function show(session: Session, _flags: object, name: string): Promise<void> {
  const { client, shell } = session;
  const reply = await client.getMember({ member: name });
  const { member, links, accusers, shares } = reply;
  if (!member) return;
  if (isTable(session)) shell.stdout.write(`${sheetOf(member, reply, widthOf(shell))}\n\n`);
  await printList(session, pairNoun, links, { ...member, accusers, shares, links });
  if (isTable(session)) note(shell, conclusionOf(reply));
}

function machineText({ facts }: Member__Output): string {
  if (!facts) return '';
  const { arch, cores, memoryMib, gpus, link, os, kernel, versions } = facts;
  const parts = [
    arch,
    cores > 0 && countText(cores, 'core'),
    memoryMib > 0 && `${memoryMib} MiB`,
    ...gpus.map(({ count, vendor, model }) => `${count} x ${vendor} ${model}`),
    link,
    os,
    kernel && `Linux ${kernel}`,
    ...Object.entries(versions).map(pair => pair.join(' ')),
  ];
  return parts.filter(Boolean).join(', ');
}

const titleWidth = 14;

function sheetOf(
  member: Member__Output,
  { accusers, shares }: GetMemberResponse__Output,
  width: number,
): string {
  const services = worstReports(member).map(
    ({ service, state, detail }) => `${service} ${state}${detail && ` (${detail})`}`,
  );
  const lines = {
    name: member.name,
    id: member.id,
    state: member.state,
    role: member.role,
    address: member.address,
    epoch: `${member.epoch}, incarnation ${member.incarnation}`,
    version: member.version,
    'last seen': seenText(member),
    tags: tagsText(member.tags),
    machine: machineText(member),
    capabilities: member.capabilities.join(', '),
    shares,
    services,
    drained:
      member.drainPhase === 'draining'
        ? `${member.drain} (not yet: ${member.workLeft.join('; ')})`
        : member.drain,
    'if it stops': member.disruptions,
    'suspected by': accusers.join(', '),
  };
  const fitted = (items: string | readonly string[]) =>
    [items]
      .flat()
      .flatMap(item => wrapped(plain(item), width - titleWidth))
      .join(`\n${' '.repeat(titleWidth)}`);
  return Object.entries(lines)
    .map(([title, items]) => `${title.padEnd(titleWidth)}${fitted(items) || '-'}`)
    .join('\n');
}

/** Summarises in one sentence whether the problem lies with the member or with its links to some peers. */
export function conclusionOf({ member, links }: GetMemberResponse__Output): string {
  const name = member?.name;
  if (links.length === 0) return `No other machine monitors ${name}.`;
  if (member?.state === 'left') return `${name} has left the cluster.`;
  const has = (link: Link__Output | null, ...states: string[]) => states.includes(link?.state ?? 'unknown');
  if (links.every(({ toMember }) => has(toMember, 'unknown', 'unwatched')))
    return `None of the peers that monitor ${name} know whether it is reachable.`;
  const faulty = links.filter(
    ({ toMember, toPeer }) => has(toMember, 'silent', 'lossy') || has(toPeer, 'silent', 'lossy'),
  );
  const peers = listed(faulty.map(({ peer }) => peer));
  if (faulty.length === links.length && links.length > 1)
    return `Messages between ${name} and all its peers are being lost: the problem is on ${name}.`;
  if (faulty.length > 1)
    return `Messages between ${name} and its peers ${peers} are being lost: check these peers and their connections to ${name}.`;
  if (faulty.length === 1)
    return `Messages between ${name} and ${peers} are being lost: check ${peers} and the network between them.`;
  return links.every(({ toPeer }) => has(toPeer, 'unknown'))
    ? `${name} is reachable from its peers, but did not respond to this request.`
    : `${name} and its peers can reach each other.`;
}
