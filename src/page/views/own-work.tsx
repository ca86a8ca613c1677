// The reader's own notebooks and jobs, and the dialog that starts a notebook.
import { useState } from 'preact/hooks';
import type { ListJobsResponse__Output } from '../../api/gen/clusteros/v1/ListJobsResponse.ts';
import type { ListNotebooksResponse__Output } from '../../api/gen/clusteros/v1/ListNotebooksResponse.ts';
import type { Notebook__Output } from '../../api/gen/clusteros/v1/Notebook.ts';
import { timeLeftText } from '../../api/job-text.ts';
import type { OverviewMember } from '../../api/overview.ts';
import { tunnelCommand, tunnelText } from '../../api/route-text.ts';
import { linkTo, type Me, useAnswer } from '../data.ts';
import { Action, Advice, Command, Problem, State, Table } from '../parts.tsx';
import { jobColumns } from './jobs.tsx';
import { modelText } from './lab.tsx';

const jobsShownMax = 4;
const minutesByLabel = {
  '1 hour': 60,
  '2 hours': 120,
  '4 hours': 240,
  '8 hours': 480,
  '1 day': 1440,
  '3 days': 4320,
};
const ownColumns = jobColumns.filter(({ title }) => !['User', 'Submitted'].includes(title));

const isComing = ({ state }: Notebook__Output) => state === 'waiting' || state === 'starting';
const notebooksEveryMs = ({ notebooks }: ListNotebooksResponse__Output) =>
  notebooks.some(isComing) ? 2000 : 30_000;

/** Each type and number of GPUs that one machine has, as the value for SLURM and a label. */
function gpuChoices(members: readonly OverviewMember[]): (readonly [value: string, label: string])[] {
  const machines = members.map(({ cards }) =>
    cards.filter(({ type, health }) => type !== '' && health === 'ok'),
  );
  const types = [...Map.groupBy(machines.flat(), ({ type }) => type)];
  const choices = types.flatMap(([type, [sample]]) => {
    const onMachines = machines.map(cards => cards.filter(card => card.type === type));
    const most = Math.max(...onMachines.map(({ length }) => length));
    const mostFree = Math.max(
      ...onMachines.map(cards => cards.filter(({ state }) => state === 'free').length),
    );
    const counts = [1, 2, 4, 8].filter(count => count <= most);
    const model = sample ? modelText(sample) : type;
    return counts.map(
      count =>
        [
          `${type}:${count}`,
          `${count} × ${model} (${count <= mostFree ? 'free now' : 'you will wait'})`,
        ] as const,
    );
  });
  return [['', 'None'], ...(types.length > 1 ? [['1', 'Any one'] as const] : []), ...choices];
}

interface StartProps {
  readonly members: readonly OverviewMember[];
  readonly folders: readonly string[];
  /** Why she cannot start one; empty if she can. */
  readonly obstacle: string;
  readonly onDone: () => void;
}

function StartNotebook({ members, folders, obstacle, onDone }: StartProps) {
  const [minutes, setMinutes] = useState('240');
  const dialog = { title: 'Start a notebook', verb: 'Start', request: 'start-notebook', onDone };
  if (obstacle)
    return (
      <Action {...dialog} body={undefined}>
        <Problem text={obstacle} />
        <p>
          Or run this in your login: <Command text="clusterctl workspace start --jupyter" />
        </p>
      </Action>
    );
  return (
    <Action
      {...dialog}
      body={(inputs: Readonly<Record<string, string>>) => ({ ...inputs, minutes: Number(inputs.minutes) })}
    >
      <label>
        GPUs
        <select name="gpus">
          {gpuChoices(members).map(([value, label]) => (
            <option key={value} value={value}>
              {label}
            </option>
          ))}
        </select>
      </label>
      <label>
        Time
        <select
          name="minutes"
          value={minutes}
          onChange={({ currentTarget }) => setMinutes(currentTarget.value)}
        >
          {Object.entries(minutesByLabel).map(([label, value]) => (
            <option key={label} value={value}>
              {label}
            </option>
          ))}
        </select>
      </label>
      <label>
        Folder
        <input
          name="folder"
          list="folders"
          placeholder={folders[0]}
          autocapitalize="off"
          spellcheck={false}
        />
      </label>
      <datalist id="folders">
        {folders.map(folder => (
          <option key={folder} value={folder} />
        ))}
      </datalist>
      <p class="quiet">
        JupyterLab uses the Python environment of this folder. It keeps running if you close your laptop,
        until the time is over.
      </p>
    </Action>
  );
}

function Notebook({
  notebook,
  onStopped,
}: {
  readonly notebook: Notebook__Output;
  readonly onStopped: () => void;
}) {
  const { job, name, state, note, link, tunnel, node, folder } = notebook;
  const where = `on ${node}, ${timeLeftText(notebook, Date.now())}`;
  return (
    <li class="card notebook" data-id={name}>
      <div>
        <a class="plain" href={`#/jobs/${job}`}>
          <strong>{name}</strong>
        </a>{' '}
        <State word={state} /> <span class="quiet">{state === 'ready' ? where : <Advice text={note} />}</span>
        <div class="quiet">{folder}</div>
        {tunnel && (
          <p>
            {tunnelText('')} <Command text={tunnelCommand(tunnel)} />
          </p>
        )}
      </div>
      {state === 'waiting' && <a href={`#/jobs/${job}`}>Why, and until when?</a>}
      {link && (
        <a class="button primary" href={link} target="_blank" rel="noreferrer">
          Open JupyterLab
        </a>
      )}
      {state !== 'failed' && (
        <Action title={`Stop ${name}`} label="Stop" request="cancel" body={{ id: job }} onDone={onStopped}>
          <p>This ends its kernels, and frees its GPUs. Saved files stay.</p>
        </Action>
      )}
    </li>
  );
}

export function OwnWork({ members, me }: { readonly members: readonly OverviewMember[]; readonly me: Me }) {
  const [actions, setActions] = useState(0);
  const onDone = () => setActions(count => count + 1);
  const filter = { user: me.account };
  const { reply: list, problem } = useAnswer<ListJobsResponse__Output>('jobs', filter, 4000, actions);
  const isNotebook = ({ name }: { readonly name: string }) => name.startsWith('notebook:');
  // A notebook can also start or end without this page.
  const occasion = [actions, ...(list?.jobs ?? []).filter(isNotebook).map(({ state }) => state)].join();
  const own = useAnswer<ListNotebooksResponse__Output>('notebooks', {}, notebooksEveryMs, occasion);
  const { notebooks = [], folders = [] } = own.reply ?? {};
  const others = (list?.jobs ?? []).filter(job => !isNotebook(job));
  // Of the jobs that have ended, only the last one is news.
  const lastEnded = others.find(({ endedAtMs }) => endedAtMs > 0);
  const jobs = others.filter(job => job.endedAtMs === 0 || job === lastEnded);
  return (
    <section id="own" aria-label="Your work">
      <div class="bar">
        <h2>Your work</h2>
        {jobs.length > 0 && <a href={linkTo('/jobs', filter)}>All your jobs</a>}
        <span class="end">
          <StartNotebook
            members={members}
            folders={folders}
            obstacle={own.reply ? '' : (own.problem ?? '')}
            onDone={onDone}
          />
        </span>
      </div>
      <Problem text={problem || (own.reply && own.problem)} />
      {notebooks.length > 0 && (
        <ul class="notebooks">
          {notebooks.map(each => (
            <Notebook key={each.job} notebook={each} onStopped={onDone} />
          ))}
        </ul>
      )}
      {jobs.length > 0 && (
        <Table
          label="Your latest jobs"
          columns={ownColumns}
          rows={jobs.slice(0, jobsShownMax)}
          idOf={({ id }) => id}
        />
      )}
      {list && jobs.length + notebooks.length === 0 && (
        <p class="quiet">
          Nothing of yours runs. Start a notebook, or <a href="/docs/first-jobs">submit a job</a>.
        </p>
      )}
    </section>
  );
}

/** In place of {@link OwnWork}, for a reader whose account is unknown. */
export function Stranger({ me }: { readonly me: Me }) {
  const fix = me.grantee
    ? `ask an administrator to run "clusterctl user access grant ${me.grantee} ${me.role} --account USER"`
    : 'run "clusterctl user sign-in" in your login';
  return (
    <p id="own" class="quiet">
      <Advice text={`To see your own work and to start a notebook here, ${fix}`} />
    </p>
  );
}
