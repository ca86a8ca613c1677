// The web page. Renders the cluster state that the agent sends every two seconds.

import type { GetMemberResponse } from '../api/gen/clusteros/v1/GetMemberResponse.ts';
import type { GetUsageResponse__Output } from '../api/gen/clusteros/v1/GetUsageResponse.ts';
import type { Link } from '../api/gen/clusteros/v1/Link.ts';
import type { Overview, OverviewMember } from '../api/overview.ts';
import { html, nodesOf, update, type Value } from './elements.ts';
import { ago, gib, plural, reasonText, toneOf } from './texts.ts';

type View = ReturnType<typeof html>;
type Job = Overview['jobs'][number];

/** How long the page waits for data before showing an out-of-date warning. The agent sends data every two seconds. */
const staleMs = 8000;
/** How often the page asks for finished jobs and past use. */
const pastUseMs = 20_000;
/** A larger cluster gets one row for each node instead of a card. */
const cardsMax = 8;

const find = (id: string) => document.getElementById(id) as HTMLElement;
const dialog = find('dialog') as HTMLDialogElement;

let overview: Overview | undefined;
/** The current user. `account` is their account on the cluster machines, or an empty string if the account is unknown. */
let me = { name: '', role: 'viewer', account: '' };
let past: GetUsageResponse__Output = { people: [], finished: [], problems: [] };
let isMineOnly = false;
let heardAtMs = Date.now();

const verdicts = {
  '': 'Unknown',
  healthy: 'Healthy',
  settling: 'Settling',
  degraded: 'Needs attention',
} as const;

const healthView = ({ verdict, summary, fix, others }: Overview) => html`
  <section class="health ${toneOf(verdict)}" id="health" aria-label="Health">
    <strong>${verdicts[verdict]}</strong>
    <span>${fix === '' ? summary : `${summary}. ${fix}`}</span>
    ${others.length > 0 && html`<ul>${others.map(each => html`<li>${each}</li>`)}</ul>`}
  </section>`;

const meter = (used: number, all: number, label: string) =>
  all > 0 && html`<meter min="0" max="${all}" value="${Math.min(used, all)}" aria-label="${label}"></meter>`;

/** The first cell names the row. */
const table = (
  label: string,
  titles: readonly string[],
  rows: readonly (readonly Value[])[],
  classes = 'long',
) => html`
  <div class="scroll ${classes}" role="region" aria-label="${label}" tabindex="0">
    <table>
      <thead><tr>${titles.map(title => html`<th scope="col">${title}</th>`)}</tr></thead>
      <tbody>
        ${rows.map(([name, ...cells]) => html`<tr><th scope="row">${name}</th>${cells.map(each => html`<td>${each}</td>`)}</tr>`)}
      </tbody>
    </table>
  </div>`;

const disksView = ({ disks }: OverviewMember) =>
  disks.map(
    ({ name, sizeMib, freeMib }) =>
      html`<div class="${freeMib < sizeMib / 10 && 'bad'}">${gib(freeMib)} of ${gib(sizeMib)} free${disks.length > 1 && ` (${name})`}</div>`,
  );

function nodesView({ members }: Overview): View {
  if (members.length <= cardsMax) return html`<ul class="nodes">${members.map(nodeView)}</ul>`;
  const stateOf = ({ state, drain, services, isUp }: OverviewMember) => {
    const failing = services.find(each => isUp && each.state === 'failing');
    return failing ? ['failing', failing.name] : [state, drain];
  };
  const isFine = (member: OverviewMember) => Number(stateOf(member)[0] === 'alive');
  const rows = members
    .toSorted((a, b) => isFine(a) - isFine(b))
    .map(member => {
      const { name, cores, coresAllocated, memoryMib, memoryAvailableMib, gpus, gpusAllocated } = member;
      const [state = '', why] = stateOf(member);
      return [
        html`<button class="link" data-show="${name}">${name}</button>`,
        html`<span class="${toneOf(state)}">${state === 'left' ? 'stopped' : state}${why && `: ${why}`}</span>`,
        `${coresAllocated} of ${cores}`,
        gpus > 0 && `${gpusAllocated} of ${gpus}`,
        memoryAvailableMib > 0 && `${gib(memoryMib - memoryAvailableMib)} of ${gib(memoryMib)}`,
        disksView(member),
      ];
    });
  return table(
    'List of nodes',
    ['Node', 'State', 'Cores allocated', 'GPUs allocated', 'Memory used', 'Disk'],
    rows,
    'dense',
  );
}

function gpusView({ members }: Overview): View | false {
  const cards = members.flatMap(({ name, cards: own }) => own.map(card => ({ ...card, name })));
  const rows = cards
    .toSorted((a, b) => Number(b.health === 'failing') - Number(a.health === 'failing'))
    .map(({ name, model, device, memoryMib, usedMib, busyPercent, celsius, jobs, health, detail }) => [
      name,
      model || device,
      memoryMib > 0 && `${usedMib < 0 ? '' : `${gib(usedMib)} of `}${gib(memoryMib)}`,
      busyPercent >= 0 && `${busyPercent} %`,
      celsius >= 0 && `${celsius} °C`,
      jobs.join(', '),
      html`<span class="${toneOf(health)}">${detail || health}</span>`,
    ]);
  const list = table(
    'List of GPUs',
    ['Node', 'Model', 'Memory', 'Use', 'Temperature', 'Jobs', 'Health'],
    rows,
  );
  return rows.length > 0 && html`<h2>${plural(rows.length, 'GPU')}</h2>${list}`;
}

function pastView({ people, finished, problems }: typeof past): View {
  const jobs = finished
    .filter(({ user }) => !isMineOnly || user === me.account)
    .map(({ id, name, user, state, exitCode, endedAtMs }) => {
      const [code, signal] = exitCode.split(':');
      const result = html`<span class="${toneOf(state.toLowerCase())}">${state.toLowerCase().replaceAll('_', ' ')}</span>`;
      return [id, name, user, result, signal === '0' ? code : `signal ${signal}`, `${ago(endedAtMs)} ago`];
    });
  const uses = people.map(({ user, coreHours, gpuHours, homeBytes }) => [
    user,
    coreHours.toFixed(1),
    gpuHours.toFixed(1),
    homeBytes >= 0 && gib(homeBytes / 2 ** 20),
  ]);
  return html`
    <section id="finished" aria-label="Finished jobs">
      <h2>Finished jobs</h2>
      ${jobs.length > 0 && table('List of finished jobs', ['ID', 'Name', 'User', 'Result', 'Exit code', 'Ended'], jobs)}
      <p class="quiet">${problems.join('; ') || (jobs.length === 0 && 'No jobs have finished in the last week.')}</p>
    </section>
    <section id="people" aria-label="Use by person">
      ${uses.length > 0 && html`<h2>Use in the last 30 days</h2>${table('List of people', ['User', 'Core hours', 'GPU hours', 'Home folder'], uses)}`}
    </section>`;
}

function nodeView(member: OverviewMember): View {
  const { name, state, isUp, role, cores, coresAllocated, load, gpus, drain, seenS, jobs, pods } = member;
  const { memoryMib, memoryAvailableMib } = member;
  const usedMib = memoryMib - memoryAvailableMib;
  const hasUse = isUp && memoryAvailableMib > 0;
  const since = isUp || seenS === 0 ? '' : `, no contact for ${ago(Date.now() - seenS * 1000)}`;
  const work = [
    jobs.length > 0 && `${plural(jobs.length, 'job')} (${jobs.slice(0, 5).join(', ')})`,
    pods.length > 0 && plural(pods.length, 'pod'),
  ];
  return html`
    <li data-member="${name}">
      <header>
        <h3><button class="link" data-show="${name}">${name}</button></h3>
        <span class="${toneOf(state)}">${state === 'left' ? 'stopped' : state}${since}</span>
      </header>
      ${drain !== '' && html`<p>${drain}</p>`}
      ${member.services
        .filter(each => each.state !== 'ready')
        .map(
          each =>
            html`<p class="${toneOf(each.state)}">${each.name} ${each.state}${each.detail && `: ${each.detail}`}</p>`,
        )}
      <dl>
        <dt>Cores</dt>
        <dd>
          ${hasUse ? `${coresAllocated} of ${cores} allocated, load ${load.toFixed(1)}` : cores}
          ${hasUse && meter(coresAllocated, cores, `cores allocated on ${name}`)}
        </dd>
        <dt>Memory</dt>
        <dd>
          ${hasUse ? `${gib(usedMib)} of ${gib(memoryMib)} used` : gib(memoryMib)}
          ${hasUse && meter(usedMib, memoryMib, `memory used on ${name}`)}
        </dd>
        ${gpus > 0 && html`<dt>GPUs</dt><dd>${member.gpusAllocated} of ${gpus} allocated</dd>`}
        ${member.disks.length > 0 && html`<dt>Disk</dt><dd>${disksView(member)}</dd>`}
        <dt>Running</dt><dd>${work.filter(Boolean).join(', ') || 'nothing'}</dd>
        <dt>Role</dt><dd>${role}</dd>
      </dl>
    </li>`;
}

function jobView({ id, name, user, state, reason, cores, partition, nodes, ...job }: Job): View {
  const isWaiting = state === 'PENDING';
  const mayCancel = me.role !== 'viewer' || (me.account !== '' && me.account === user);
  return html`
    <tr data-job="${id}">
      <th scope="row">${id}</th>
      <td>${name}</td>
      <td>${user}</td>
      <td class="${isWaiting ? 'warn' : 'good'}">${isWaiting ? reasonText(reason) : state.toLowerCase()}</td>
      <td class="wide">${ago(isWaiting ? job.submittedAtMs : job.startedAtMs)}</td>
      <td class="wide number">${cores}</td>
      <td class="wide">${partition}</td>
      <td class="wide">${nodes}</td>
      ${mayCancel && html`<td><button data-cancel="${id}">Cancel</button></td>`}
    </tr>`;
}

function jobsView({ jobs, jobsRunning, jobsWaiting, problems }: Overview): View {
  const shown = isMineOnly ? jobs.filter(({ user }) => user === me.account) : jobs;
  const mayCancel = me.role !== 'viewer' || me.account !== '';
  return html`
    <section id="jobs" aria-label="Jobs">
      <div class="bar">
        <h2>Jobs</h2>
        ${
          me.account !== '' &&
          html`<div>
            <button data-filter="all" aria-pressed="${String(!isMineOnly)}">All</button>
            <button data-filter="mine" aria-pressed="${String(isMineOnly)}">Mine</button>
          </div>`
        }
      </div>
      ${problems.map(each => html`<p class="warn">${each}</p>`)}
      ${
        shown.length === 0
          ? html`<p class="quiet">No jobs are waiting or running.</p>`
          : html`<div class="scroll long" role="region" aria-label="List of jobs" tabindex="0">
              <table>
                <thead>
                  <tr>
                    ${['ID', 'Name', 'User', 'State'].map(title => html`<th scope="col">${title}</th>`)}
                    <th scope="col" class="wide">Time</th>
                    <th scope="col" class="wide number">Cores</th>
                    <th scope="col" class="wide">Partition</th>
                    <th scope="col" class="wide">Nodes</th>
                    ${mayCancel && html`<th scope="col">Action</th>`}
                  </tr>
                </thead>
                <tbody>${shown.map(jobView)}</tbody>
              </table>
            </div>`
      }
      <p class="quiet">
        ${jobsRunning} running, ${jobsWaiting} waiting. Each task of an array counts as one job.
      </p>
    </section>`;
}

function eventView({ atMs, level, message }: Overview['events'][number]): View {
  const at = new Date(atMs);
  return html`
    <li>
      <time datetime="${at.toISOString()}" title="${at.toLocaleString()}">${ago(atMs)} ago</time>
      <span class="${level === 'info' ? '' : toneOf(level)}">${message}</span>
    </li>`;
}

const activityView = ({ operations, events }: Overview) => html`
  <section id="activity" aria-label="Activity">
    ${
      operations.length > 0 &&
      html`<h2>Operations</h2>
        <ul class="log">
          ${operations.map(
            ({ text, outcome }) =>
              html`<li><span class="${toneOf(outcome)}">${outcome}</span><span>${text}</span></li>`,
          )}
        </ul>`
    }
    <h2>History</h2>
    ${
      events.length === 0
        ? html`<p class="quiet">No events yet.</p>`
        : html`<ul class="log">${events.map(eventView)}</ul>`
    }
  </section>`;

function render(): void {
  if (!overview) return;
  const { cluster, reporter, members, verdict } = overview;
  document.title = `${verdicts[verdict]}: ${cluster}`;
  const user = me.role === 'viewer' && me.account === '' ? '' : `, signed in as ${me.name}`;
  const top = html`
    <h1>Cluster ${cluster}</h1>
    <span class="quiet">reported by ${reporter}${user}</span>`;
  const main = html`
    ${healthView(overview)}
    <section id="nodes" aria-label="Nodes">
      <h2>${plural(members.length, 'node')}</h2>
      ${nodesView(overview)}
    </section>
    <section id="gpus" aria-label="GPUs">${gpusView(overview)}</section>
    ${jobsView(overview)}
    ${pastView(past)}
    ${activityView(overview)}`;
  update(find('top'), nodesOf(top));
  update(find('main'), nodesOf(main));
}

function open(title: string, content: View): void {
  const all = html`
    <h2 id="dialog-title">${title}</h2>
    ${content}
    <div class="actions"><button data-close>Close</button></div>`;
  dialog.replaceChildren(nodesOf(all));
  if (!dialog.open) dialog.showModal();
}

async function ask(path: string, body = {}): Promise<unknown> {
  const headers = { 'Content-Type': 'application/json' };
  const response = await fetch(path, { method: 'POST', headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error((await response.text()).trim());
  return response.json();
}

const fail = (error: Error) => open('Request failed', html`<p>${error.message}</p>`);

const act = (path: string, body: object) => ask(path, body).then(() => dialog.close(), fail);

function showMember(name: string): void {
  const member = overview?.members.find(each => each.name === name);
  if (!member) return;
  const { state, role, address, version, services, pods, drain } = member;
  const drainForm = html`
    <h3>Drain</h3>
    <p>No new jobs or pods will start on ${name}. Running jobs will continue.</p>
    <label for="reason">Reason</label>
    <input id="reason" required maxlength="120">
    <button data-drain="${name}">Drain ${name}</button>`;
  const resumeButton = html`<div class="actions"><button data-resume="${name}">Resume</button></div>`;
  open(
    name,
    html`
      <p>${state}, ${role}, at ${address}, version ${version}</p>
      ${services.map(each => html`<p>${each.name}: ${each.state}${each.detail && `, ${each.detail}`}</p>`)}
      ${pods.length > 0 && html`<p>Pods: ${pods.join(', ')}</p>`}
      <h3>Connections</h3>
      <div class="scroll"><p class="quiet">Checking the connections…</p></div>
      ${me.role !== 'viewer' && (drain === '' ? drainForm : resumeButton)}`,
  );
  const links = dialog.querySelector('.scroll');
  ask('/api/member', { member: name }).then(
    reply => links?.replaceChildren(nodesOf(linksView(reply as GetMemberResponse))),
    fail,
  );
}

function linksView({ links = [] }: GetMemberResponse): View {
  const linkText = ({ state = 'unknown', rttMs = 0 }: Link) =>
    `${state}${Number(rttMs) > 0 ? `, ${Number(rttMs).toFixed(1)} ms` : ''}`;
  return html`
    <table>
      <thead>
        <tr><th scope="col">Member</th><th scope="col">To this node</th><th scope="col">From this node</th></tr>
      </thead>
      <tbody>
        ${links.map(
          ({ peer, toMember, toPeer }) =>
            html`<tr><th scope="row">${peer}</th><td>${linkText(toMember ?? {})}</td><td>${linkText(toPeer ?? {})}</td></tr>`,
        )}
      </tbody>
    </table>`;
}

/** Button handlers, keyed by data attribute name. The attribute's value is passed as the argument. */
const actions: Readonly<Record<string, (argument: string) => void>> = {
  show: showMember,
  close: () => dialog.close(),
  filter(jobs) {
    isMineOnly = jobs === 'mine';
    render();
  },
  drain(member) {
    const reason = find('reason') as HTMLInputElement;
    if (reason.reportValidity()) act('/api/drain', { member, reason: reason.value });
  },
  resume: member => act('/api/resume', { member }),
  cancel(id) {
    const job = overview?.jobs.find(each => each.id === id);
    open(
      `Cancel job ${id}?`,
      html`
        <p>This will cancel ${job?.user}'s job "${job?.name}".</p>
        <button data-confirm="${id}">Cancel job ${id}</button>`,
    );
  },
  confirm: id => act('/api/cancel', { id }),
};

document.onclick = ({ target }) => {
  const { dataset = {} } = (target as Element).closest('button') ?? {};
  for (const [action, argument = ''] of Object.entries(dataset)) actions[action]?.(argument);
};

function connect(): void {
  const stream = new EventSource('/api/overview');
  stream.onmessage = ({ data }) => {
    heardAtMs = Date.now();
    overview = JSON.parse(data);
    showAge();
    render();
  };
  // Browsers reconnect automatically, except after an HTTP error.
  stream.onerror = () => {
    if (stream.readyState === EventSource.CLOSED) setTimeout(connect, staleMs);
  };
}

async function followPastUse(): Promise<void> {
  if (!document.hidden)
    past = (await ask('/api/past-use').catch(({ message }: Error) => ({
      ...past,
      problems: [message],
    }))) as typeof past;
  render();
  setTimeout(followPastUse, pastUseMs);
}

function showAge(): void {
  const stale = find('stale');
  stale.hidden = Date.now() - heardAtMs <= staleMs;
  if (!stale.hidden)
    stale.textContent = `No data from the agent for ${ago(heardAtMs)}. This page is out of date. Try connecting to another member.`;
}

ask('/api/me').then(answer => {
  me = answer as typeof me;
  render();
}, fail);
connect();
followPastUse();
setInterval(showAge, 1000);
