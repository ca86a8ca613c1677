// What people did, and what went wrong. The cluster's routine appears only on request.
import type { Event__Output } from '../../api/gen/clusteros/v1/Event.ts';
import { useAnswer } from '../data.ts';
import { Ago, Choice, Problem } from '../parts.tsx';
import { toneOf } from '../texts.ts';

const milestones = /^(cluster\.(founded|recovered)|node\.|upgrade\.|job\.|home\.)/;

/** Also keeps the event that ends each problem. */
function notable(events: readonly Event__Output[]): readonly Event__Output[] {
  const troubled = new Set<string>();
  return events.filter(({ event, level, member, fields, by }, at) => {
    // The cluster reports the effect of an operator's command too.
    if (/^node\.(drained|resumed)/.test(event) && events[at - 1]?.by && events[at - 1]?.member === member)
      return false;
    const subject = event.startsWith('service.')
      ? `${fields.service} ${member}`
      : event.startsWith('member.')
        ? member
        : undefined;
    const isProblem = level !== 'info' || event === 'member.left';
    if (isProblem && subject) troubled.add(subject);
    return (
      isProblem || by !== '' || milestones.test(event) || (subject !== undefined && troubled.delete(subject))
    );
  });
}

export function History({ query }: { readonly query: URLSearchParams }) {
  const { reply, problem } = useAnswer<readonly Event__Output[]>('history', {}, 5000);
  const isAll = query.get('show') === 'all';
  const events = (isAll ? reply : reply && notable(reply))?.toReversed() ?? [];
  const usual = 'People and problems';
  const all = 'Everything';
  return (
    <>
      <div class="bar">
        <h2>History</h2>
        <Choice
          label="Events"
          links={{ [usual]: '#/history', [all]: '#/history?show=all' }}
          chosen={isAll ? all : usual}
        />
      </div>
      <Problem text={problem} />
      <ol id="history" class="card log">
        {events.map(({ atMs, level, message }) => (
          <li key={`${atMs} ${message}`}>
            <Ago atMs={atMs} />
            <span class={level === 'info' ? '' : toneOf(level)}>{message}</span>
          </li>
        ))}
      </ol>
    </>
  );
}
