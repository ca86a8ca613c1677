// The machines and their GPUs, and one machine with its services and connections.
import type { GetMemberResponse__Output } from '../../api/gen/clusteros/v1/GetMemberResponse.ts';
import { mibText } from '../../api/job-text.ts';
import type { Overview, OverviewMember } from '../../api/overview.ts';
import { countText } from '../../model/text.ts';
import { type Me, useAnswer } from '../data.ts';
import { Action, Advice, type Column, Problem, Share, State, Table } from '../parts.tsx';
import { ago } from '../texts.ts';

type Card = OverviewMember['cards'][number] & { readonly name: string };
type Pair = GetMemberResponse__Output['links'][number];

export function stateOf({
  state,
  drain,
  services,
  isUp,
  seenS,
}: OverviewMember): readonly [word: string, why: string] {
  const failing = services.find(each => isUp && each.state === 'failing');
  if (failing) return ['failing', failing.name];
  return [
    state === 'left' ? 'stopped' : state,
    drain || (isUp || seenS === 0 ? '' : `no contact for ${ago(Date.now() - seenS * 1000)}`),
  ];
}

/** Sorts the machines with a problem first. */
export function byTrouble(a: OverviewMember, b: OverviewMember): number {
  const isFine = (member: OverviewMember) => Number(stateOf(member)[0] === 'alive');
  return isFine(a) - isFine(b);
}

function MachineState(member: OverviewMember) {
  const [word, why] = stateOf(member);
  return (
    <>
      <State word={word} /> <span class="quiet">{why}</span>
    </>
  );
}

const nameLink = ({ name }: { readonly name: string }) => <a href={`#/machines/${name}`}>{name}</a>;
const jobLinks = (ids: readonly string[]) =>
  ids.map(id => (
    <a key={id} class="item" href={`#/jobs/${id}`}>
      {id}
    </a>
  ));
const inUse = (used: number, all: number, text: (amount: number) => string = String) =>
  all > 0 && (
    <Share of={used / all}>
      {text(used)} of {text(all)}
    </Share>
  );

const columns: readonly Column<OverviewMember>[] = [
  { title: 'Machine', cell: nameLink },
  { title: 'State', cell: MachineState },
  {
    title: 'Cores of jobs',
    cell: ({ coresAllocated, offered }) => inUse(coresAllocated, offered.cores),
  },
  {
    title: 'GPUs of jobs',
    cell: ({ isUp, cards }) =>
      isUp && inUse(cards.filter(({ state }) => state === 'taken').length, cards.length),
  },
  {
    title: 'Memory of jobs',
    style: 'wide',
    cell: ({ memoryAllocatedMib, offered }) => inUse(memoryAllocatedMib, offered.memoryMib, mibText),
  },
  {
    title: 'Memory really used',
    style: 'wide',
    cell: ({ memoryMib, memoryAvailableMib: left }) =>
      left > 0 && inUse(memoryMib - left, memoryMib, mibText),
  },
  { title: 'Load', style: 'wide number', cell: ({ isUp, load }) => isUp && load.toFixed(1) },
  {
    title: 'Disks',
    style: 'wide',
    cell: ({ disks }) =>
      disks.map(({ name, sizeMib, freeMib }) => (
        <span key={name} class={freeMib < sizeMib / 10 ? 'item bad' : 'item'}>
          {name} {mibText(freeMib)} free
        </span>
      )),
  },
];

function CardState({ state, why, holders, health }: Card) {
  if (state === 'free') return <State word="ok">free</State>;
  if (state === 'unusable') return <State word={health === 'failing' ? health : 'warn'}>{why}</State>;
  return holders.map(({ id, user }) => (
    <a key={id} class="item" href={`#/jobs/${id}`}>
      {user} {id}
    </a>
  ));
}

const cardColumns: readonly Column<Card>[] = [
  { title: 'Machine', cell: nameLink },
  { title: 'Model', cell: ({ model, device }) => model || device },
  {
    title: 'Memory',
    style: 'wide',
    cell: ({ memoryMib, usedMib }) =>
      usedMib < 0 ? memoryMib > 0 && mibText(memoryMib) : inUse(usedMib, memoryMib, mibText),
  },
  { title: 'Busy', style: 'wide number', cell: ({ busyPercent }) => busyPercent >= 0 && `${busyPercent} %` },
  { title: 'Temperature', style: 'wide number', cell: ({ celsius }) => celsius >= 0 && `${celsius} °C` },
  { title: 'State', cell: CardState },
];

function Cards({ members }: { readonly members: readonly OverviewMember[] }) {
  const cards = members
    .flatMap(({ name, cards: own }) => own.map(card => ({ ...card, name })))
    .sort((a, b) => Number(b.health === 'failing') - Number(a.health === 'failing'));
  if (cards.length === 0) return null;
  return (
    <>
      <h2>{countText(cards.length, 'GPU')}</h2>
      <Table
        label="List of GPUs"
        columns={cardColumns}
        rows={cards}
        idOf={({ name, device }) => `${name} ${device}`}
      />
    </>
  );
}

export function Machines({ overview: { members } }: { readonly overview: Overview }) {
  return (
    <>
      <h2>{countText(members.length, 'machine')}</h2>
      <Table
        label="List of machines"
        columns={columns}
        rows={members.toSorted(byTrouble)}
        idOf={({ name }) => name}
      />
      <Cards members={members} />
    </>
  );
}

const linkText = (link: Pair['toPeer']) =>
  `${link?.state || 'unknown'}${link?.rttMs ? `, ${link.rttMs.toFixed(1)} ms` : ''}`;
const linkColumns: readonly Column<Pair>[] = [
  { title: 'Machine', cell: ({ peer }) => peer },
  { title: 'To this machine', cell: ({ toMember }) => linkText(toMember) },
  { title: 'From this machine', cell: ({ toPeer }) => linkText(toPeer) },
];
const serviceColumns: readonly Column<OverviewMember['services'][number]>[] = [
  { title: 'Service', cell: ({ name }) => name },
  {
    title: 'State',
    cell: ({ state, detail }) => (
      <>
        <State word={state} />{' '}
        <span class="quiet">
          <Advice text={detail} />
        </span>
      </>
    ),
  },
];

function Drain({ name, drain }: OverviewMember) {
  if (drain !== '')
    return (
      <Action key="resume" title={`Resume ${name}`} request="resume" body={{ member: name }}>
        <p>{name} will take new jobs and pods again.</p>
      </Action>
    );
  return (
    <Action title={`Drain ${name}`} request="drain" body={{ member: name }}>
      <p>No new jobs or pods will start on {name}. Running jobs will continue.</p>
      <label>
        Reason <input name="reason" required maxLength={120} />
      </label>
    </Action>
  );
}

export function Machine({
  name,
  overview,
  me,
}: {
  readonly name: string;
  readonly overview: Overview;
  readonly me: Me;
}) {
  const { reply, problem } = useAnswer<GetMemberResponse__Output>('member', { member: name }, 10_000);
  const member = overview.members.find(each => each.name === name);
  if (!member) return <Problem text={`The cluster has no machine named ${name}.`} />;
  const { role, address, version, services, jobs, pods } = member;
  return (
    <>
      <div class="bar">
        <h2>{name}</h2>
        <span class="quiet">
          {role}, at {address}, version {version}
        </span>
        <span class="end">{me.role !== 'viewer' && <Drain {...member} />}</span>
      </div>
      <Table label="Use" columns={columns} rows={[member]} idOf={() => name} />
      {jobs.length > 0 && <p>Jobs: {jobLinks(jobs)}</p>}
      {pods.length > 0 && <p>Pods: {pods.join(', ')}</p>}
      <Cards members={[member]} />
      <h2>Services and connections</h2>
      <Problem text={problem} />
      <div class="pair">
        <Table label="Services" columns={serviceColumns} rows={services} idOf={each => each.name} />
        <Table
          label="Connections"
          columns={linkColumns}
          rows={reply?.links ?? []}
          idOf={({ peer }) => peer}
        />
      </div>
    </>
  );
}
