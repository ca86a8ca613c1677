// What each person has used.
import type { GetUsageResponse__Output } from '../../api/gen/clusteros/v1/GetUsageResponse.ts';
import { mibText } from '../../api/job-text.ts';
import { linkTo, useAnswer } from '../data.ts';
import { Advice, type Column, Problem, Share, Table } from '../parts.tsx';
import { sum } from '../texts.ts';

type Person = GetUsageResponse__Output['people'][number];

export function People() {
  const { reply, problem } = useAnswer<GetUsageResponse__Output>('past-use', {}, 20_000);
  const people = reply?.people ?? [];
  const hours = (title: string, of: (person: Person) => number): Column<Person> => ({
    title,
    cell: person => (
      <Share of={of(person) / sum(people, of)}>
        {of(person).toLocaleString([], { maximumFractionDigits: 1 })}
      </Share>
    ),
  });
  const columns: readonly Column<Person>[] = [
    { title: 'User', cell: ({ user }) => <a href={linkTo('/jobs', { user })}>{user}</a> },
    hours('Core hours', ({ coreHours }) => coreHours),
    hours('GPU hours', ({ gpuHours }) => gpuHours),
    {
      title: 'Home folder',
      style: 'number',
      cell: ({ homeBytes }) => homeBytes >= 0 && mibText(Math.ceil(homeBytes / 2 ** 20)),
    },
  ];
  return (
    <>
      <h2>Use in the last 30 days</h2>
      <Problem text={problem || reply?.problems.join('; ')} />
      {people.length > 0 ? (
        <Table label="List of people" columns={columns} rows={people} idOf={({ user }) => user} />
      ) : (
        <p class="quiet">
          <Advice
            text={
              reply
                ? 'Nobody has an account yet. Run "clusterctl user add NAME".'
                : 'Adding up jobs and files…'
            }
          />
        </p>
      )}
    </>
  );
}
