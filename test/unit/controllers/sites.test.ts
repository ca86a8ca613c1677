// How members find their sites, and where the copies of the shared folders go.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Distances, sitesController } from '../../../src/controllers/sites/sites.ts';
import { decideStorage, wantedPlaces } from '../../../src/model/placement.ts';
import { reportText } from '../../../src/model/report.ts';
import { sitesOf } from '../../../src/model/sites.ts';
import { emptyStorage } from '../../../src/model/state/storage.ts';
import type { ViewNode } from '../../../src/model/view.ts';
import { readyReport } from '../../../src/reconcile/reconciler.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { clusterView, storageOn, viewNode } from '../model/views.ts';

const offer = { ...readyReport('home', 'copy'), status: { disk: '', capacityGib: 100 } };

/** Members a, b, c and so on, in the order of their admission. `places` has a letter for each, and different ones are 40 ms apart. */
function cluster(places: string, storage = 'replicated') {
  const machines = [...places].map((place, at) => {
    const host = new MemoryHost();
    for (const [other, its] of [...places].entries())
      host.distances.set(`10.0.0.${other}`, its === place ? 2 : 41);
    const capabilities = ['measures-distance', 'home-storage'] as const;
    const node = viewNode({
      id: String.fromCharCode(97 + at),
      ip: `10.0.0.${at}`,
      admittedAt: at + 1,
      capabilities,
    });
    return { host, node, group: new Distances('/near.json') };
  });
  const state = { wallMs: 0, storage: emptyStorage };
  const settings = { home: { version: 1, settings: { storage, moveFiles: true } } };
  const view = (self = machines[0]?.node as ViewNode) =>
    clusterView({ ...state, self, settings, nodes: machines.map(({ node }) => node) });
  const machine = (id: string) => machines.find(({ node }) => node.id === id) as (typeof machines)[number];
  const change = (id: string, to: Partial<ViewNode>) => Object.assign(machine(id).node, to);
  const pass = async (times: number, stepMs = 2000) => {
    for (let count = 0; count < times; count++, state.wallMs += stepMs)
      for (const { host, node, group } of machines)
        if (node.state === 'alive')
          change(node.id, { reports: [...(await group.pass(host, view(node))), offer] });
  };
  const sites = () => machines.map(({ node }) => sitesOf(view()).get(node.id)).join('');
  const copies = () =>
    wantedPlaces(view())
      .map(({ node }) => node)
      .sort()
      .join('');
  const store = ([server = '', standby]: string) => {
    state.storage = storageOn(server, standby);
  };
  return { machine, change, pass, sites, copies, store, view };
}

test('members without tags find their sites, and no copy is placed before they have', async () => {
  const { pass, sites, copies, view } = cluster('xyyxzy');
  await pass(1);
  assert.deepEqual(decideStorage(view()), []);
  await pass(3);
  assert.equal(sites(), '122132');
  assert.equal(copies(), 'bc');
});

test('a relay at the start, a long queue, a firewall and a restart during an outage change no site', async () => {
  const { machine, change, pass, sites } = cluster('xxxx');
  machine('b').host.distances.set('10.0.0.0', 80);
  machine('d').host.distances.clear();
  await pass(2);
  machine('b').host.distances.set('10.0.0.0', 2);
  await pass(2);
  assert.equal(sites(), '1111');
  machine('b').host.distances.set('10.0.0.0', 900);
  await pass(4, 60_000);
  assert.equal(sites(), '1111');
  change('a', { state: 'dead' });
  machine('b').group = new Distances('/near.json');
  await pass(9, 60_000);
  assert.equal(sites(), '1111');
});

test('a machine that returns through a relay keeps its site, and its copy', async () => {
  const { machine, change, pass, sites, copies, store } = cluster('xxx');
  const distance = (ms: number) => {
    for (const id of 'bc') machine(id).host.distances.set('10.0.0.0', ms);
  };
  store('ba');
  await pass(4);
  change('a', { state: 'dead' });
  await pass(2, 60_000);
  change('a', { state: 'alive' });
  distance(40);
  await pass(30);
  assert.deepEqual([sites(), copies()], ['111', 'ab']);
  distance(2);
  await pass(6, 60_000);
  assert.deepEqual([sites(), copies()], ['111', 'ab']);
});

test('a restarted agent keeps its site before its first report', async () => {
  const { machine, change, pass, sites } = cluster('xyy');
  await pass(4);
  for (const id of 'bc')
    change(id, {
      reports: [],
      facts: await sitesController({ dataDir: '', isOnLoopback: false }).facts(machine(id).host),
    });
  assert.equal(sites(), '122');
});

test('neither one member with a slow link nor a laptop that travels splits a site', async () => {
  const slow = cluster('xxx');
  slow.machine('c').host.distances.set('10.0.0.0', 60);
  await slow.pass(4);
  assert.equal(slow.sites(), '111');
  const { change, pass, sites } = cluster('yxx');
  change('a', { tags: { kind: 'laptop' } });
  await pass(4);
  assert.equal(sites(), '211');
});

test('a member that has moved changes its site', async () => {
  const { machine, pass, sites } = cluster('xyx');
  await pass(4);
  machine('c').host.distances.set('10.0.0.0', 41).set('10.0.0.1', 2);
  await pass(6, 60_000);
  assert.equal(sites(), '122');
});

test('tags decide, and members without one join a tagged member that is near', async () => {
  const { change, pass, sites } = cluster('xxyyx');
  change('d', { tags: { site: 'north' } });
  change('e', { tags: { site: 'north' } });
  await pass(4);
  assert.equal(sites(), '11111');
  change('b', { tags: { site: 'annex' } });
  assert.equal(sites(), '12111');
});

test('the copies go to wired members, but never to another site for that', async () => {
  const { change, pass, copies, store } = cluster('xxxxyyy');
  const unplug = (id: string) => change(id, { facts: { link: 'wireless' } });
  await pass(4);
  unplug('a');
  assert.equal(copies(), 'bc');
  unplug('b');
  unplug('c');
  store('d');
  assert.equal(copies(), 'ad');
  store('de');
  assert.equal(copies(), 'ad', 'copies at two sites come together');
});

test('a member says when the shared folders are far away, and what helps', async () => {
  const { machine, pass, store } = cluster('xxxyy');
  const details = () =>
    [...'abcde'].map(id => reportText(machine(id).node.reports[0]).replace(/.*stored /, ''));
  store('ab');
  await pass(4);
  const far = '40 ms away: jobs there should use "clusterctl stage"';
  assert.deepEqual(details(), ['', '', '', far, far]);

  const nfs = cluster('xy', '10.0.0.0:/export');
  await nfs.pass(4);
  assert.deepEqual(
    [...'ab'].map(id => reportText(nfs.machine(id).node.reports[0]).includes('40 ms')),
    [false, true],
  );
});
