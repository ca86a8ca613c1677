// Each machine as a card, with its cores, its memory and a tile for each GPU.
import type { Card } from '../../api/cards.ts';
import { mibText, nameText, timeLeftText } from '../../api/job-text.ts';
import type { OverviewMember } from '../../api/overview.ts';
import { countText, listed } from '../../model/text.ts';
import { Share, State } from '../parts.tsx';
import { byTrouble, stateOf } from './machines.tsx';

/** The vendor and the brand take room, and say little. */
export const modelText = ({ model, type }: Card) =>
  model.replace(/^(NVIDIA |AMD )?(GeForce |Tesla |Quadro |Instinct )?/, '') || type || 'GPU';

function Gpu({ card, account }: { readonly card: Card; readonly account: string }) {
  const { state, why, holders, memoryMib, busyPercent, health } = card;
  const model = (
    <span class="model">
      {modelText(card)} {memoryMib > 0 && <span class="quiet">{Math.round(memoryMib / 1024)} GiB</span>}
    </span>
  );
  const [first] = holders;
  if (!first)
    return (
      <li class={`gpu ${health === 'failing' ? 'failing' : state}`}>
        {model}
        <strong>{state === 'free' ? 'Free' : 'Not available'}</strong>
        <span>{why}</span>
      </li>
    );
  const users = [...new Set(holders.map(({ user }) => user || 'a job'))];
  const endsMs = holders.map(({ limitAtMs }) => limitAtMs);
  const limitAtMs = endsMs.includes(0) ? 0 : Math.max(...endsMs);
  return (
    <li class={`gpu taken ${users.includes(account) ? 'own' : ''}`}>
      {model}
      <a class="text" href={`#/jobs/${first.id}`}>
        <strong>{users.join(', ')}</strong>{' '}
        {holders.length > 1 ? countText(holders.length, 'job') : nameText(first.name) || first.id}
      </a>
      <span class="quiet">{first.user && timeLeftText({ limitAtMs }, Date.now())}</span>
      {busyPercent >= 0 && <Share of={busyPercent / 100}>{busyPercent} % busy</Share>}
    </li>
  );
}

/** What new jobs can get of a machine. If it takes none, what its jobs still have. */
function Room({ offered, coresAllocated, memoryAllocatedMib, whyClosed, free }: OverviewMember) {
  const isOpen = whyClosed === '';
  const word = isOpen ? 'free' : 'in use';
  const { cores, memoryMib } = isOpen ? free : { cores: coresAllocated, memoryMib: memoryAllocatedMib };
  const gib = (mib: number) => (mib / 1024).toFixed(mib < 10 * 1024 && mib > 0 ? 1 : 0);
  return (
    <div class={isOpen ? 'room open' : 'room'}>
      <Share of={cores / offered.cores}>
        <strong>{cores}</strong> of {countText(offered.cores, 'core')} {word}
      </Share>
      <Share of={memoryMib / offered.memoryMib}>
        <strong>{gib(memoryMib)}</strong> of {gib(offered.memoryMib)} GiB {word}
      </Share>
    </div>
  );
}

function Machine({ member, account }: { readonly member: OverviewMember; readonly account: string }) {
  const { name, cards, offered, whyClosed, isUp, cores, memoryMib, users } = member;
  const [word, why] = stateOf(member);
  const remark = why || (isUp ? whyClosed : '');
  return (
    <li class="card machine" data-id={name}>
      <div class="bar">
        <h3>
          <a class="plain" href={`#/machines/${name}`}>
            {name}
          </a>
        </h3>
        <span class="end quiet">{word === 'alive' ? listed(users) || 'idle' : <State word={word} />}</span>
      </div>
      {remark && <p class="quiet">{remark}</p>}
      {offered.cores > 0 ? (
        <Room {...member} />
      ) : (
        <p class="quiet">
          {countText(cores, 'core')}, {mibText(memoryMib)}
        </p>
      )}
      {cards.length > 0 && (
        <ul class="gpus" aria-label={`GPUs of ${name}`}>
          {cards.map(card => (
            <Gpu key={card.device} card={card} account={account} />
          ))}
        </ul>
      )}
    </li>
  );
}

/** Cards of about the same height stand together, so the rows have no holes. */
export function Lab({
  members,
  account,
}: {
  readonly members: readonly OverviewMember[];
  readonly account: string;
}) {
  const rowsOf = ({ cards }: OverviewMember) => Math.ceil(cards.length / 2);
  const ordered = members.toSorted((a, b) => rowsOf(b) - rowsOf(a) || byTrouble(a, b));
  return (
    <ul id="lab" class="machines" aria-label="Machines">
      {ordered.map(member => (
        <Machine key={member.name} member={member} account={account} />
      ))}
    </ul>
  );
}
