// Which step the member that manages the GlusterFS volume takes next. test/faults/home/home.test.ts runs the steps with the real GlusterFS.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Host } from '../../../src/host/host.ts';
import { replicatedStorage } from '../../../src/integrations/gluster/backend.ts';
import { peersOn, type Volume } from '../../../src/integrations/gluster/gluster.ts';
import { desiredIn, planVolume } from '../../../src/integrations/gluster/storage.ts';
import type { MemberState } from '../../../src/membership/member.ts';
import type { ServiceReport } from '../../../src/model/report.ts';
import type { Retry } from '../../../src/reconcile/reconciler.ts';
import { clusterView, viewNode } from './views.ts';

const ids = ['a', 'b', 'c'];
const ipOf = (id: string) => `100.64.0.${ids.indexOf(id) + 1}`;
const role = { service: 'home', role: 'storage' };

/** Three members that store the home folders, as member `self` sees them. */
function viewOf(
  self: string,
  states: Readonly<Record<string, MemberState>>,
  reports: Readonly<Record<string, Partial<ServiceReport>>>,
) {
  const ready = { ...role, token: 1, state: 'ready', step: '', reason: '', detail: '' } as const;
  const nodes = ids.map(id =>
    viewNode({ id, ip: ipOf(id), state: states[id] ?? 'alive', reports: [{ ...ready, ...reports[id] }] }),
  );
  const assignments = ids.map((node, token) => ({ ...role, node, token }));
  return clusterView({
    self: { id: self, name: self, ip: ipOf(self) },
    nodes,
    assignments,
    settings: { home: { version: 1, settings: { storage: 'replicated' } } },
  });
}

/** Summaries of the steps that member `a` takes. */
function stepsOfA({
  states = {},
  copies = [],
  volume,
  peers = ['b', 'c'],
  silent = [],
}: {
  readonly states?: Readonly<Record<string, MemberState>>;
  /** Members that have reported a copy. */
  readonly copies?: readonly string[];
  readonly volume?: Volume;
  readonly peers?: readonly string[];
  readonly silent?: readonly string[];
}): readonly string[] {
  const view = viewOf(
    'a',
    states,
    Object.fromEntries(copies.map(id => [id, { conditions: ['copy'] as const }])),
  );
  const observed = {
    volume,
    peers: peers.map(ipOf),
    silent: silent.map(ipOf),
    reachable: peers.filter(id => !silent.includes(id)).map(ipOf),
  };
  return planVolume(desiredIn(view), observed).map(({ summary }) => summary);
}

test('the volume is created once all members that are alive have joined the pool', () => {
  assert.deepEqual(stepsOfA({ peers: ['b'] }), ['waiting for GlusterFS on the other members']);
  assert.deepEqual(stepsOfA({}), ['create the volume']);
  assert.deepEqual(stepsOfA({ peers: ['b'], states: { c: 'dead' } }), ['create the volume']);
});

test('no empty volume is created while the files are on a machine that is off', () => {
  const steps = stepsOfA({ copies: ['c'], states: { c: 'dead' }, peers: ['b'] });
  assert.deepEqual(steps, ['waiting for c to come back online with a copy of the files']);
});

test('the volume is not changed before GlusterFS has noticed that a machine is off', () => {
  const volume = { isStarted: false, copies: ids.map(ipOf), options: {} };
  const [step] = stepsOfA({ copies: ids, volume, silent: ['c'] });
  assert.match(step ?? '', /100\.64\.0\.3/);
  assert.match(stepsOfA({ copies: ids, volume })[0] ?? '', /^set /);
});

test('no empty volume is created while another member has the files', () => {
  assert.match(stepsOfA({ copies: ['c'] }).join(), /does not know the volume/);
});

test('an option that ends the processes of the copies is set only before the volume starts', () => {
  const volume = { copies: ids.map(ipOf), options: desiredIn(viewOf('a', {}, {})).options };
  assert.deepEqual(stepsOfA({ volume: { ...volume, isStarted: false } }), ['set features.sdfs']);
  assert.deepEqual(stepsOfA({ volume: { ...volume, isStarted: true } }), []);
});

test('a member is not removed while the other copies are incomplete', () => {
  const home = replicatedStorage({ dataDir: '/unused', retry: {} as Retry, catchUp: async () => true });
  const harm = (reports: Readonly<Record<string, Partial<ServiceReport>>>, state: MemberState = 'alive') =>
    home.removalDisruption(viewOf('b', { a: state }, reports), 'a')?.text ?? '';
  assert.equal(harm({}), '');
  assert.match(harm({ b: { state: 'starting' } }), /one of the last two copies/);
  assert.equal(harm({ b: { state: 'starting' } }, 'dead'), '', 'a member that is off can be replaced');
  const conditions = ['copy', 'incomplete'] as const;
  assert.match(harm({ b: { conditions }, c: { conditions } }), /the only copy of some files/);
});

const hostThatPrints = (stdout: string) =>
  ({ run: async () => ({ exitCode: 0, stdout, stderr: '' }) }) as unknown as Host;

test('the address of a peer is found although GlusterFS calls it by its name again', async () => {
  // From GlusterFS 11.1, whose text output for the first peer was "Hostname: node-a" and "Other names: node-a".
  const host = hostThatPrints(`<cliOutput><opRet>0</opRet><opErrno>0</opErrno><opErrstr/><peerStatus>
    <peer>
      <hostname>node-a</hostname>
      <hostnames><hostname>100.64.0.1</hostname><hostname>node-a</hostname></hostnames>
      <connected>1</connected><state>3</state><stateStr>Peer in Cluster</stateStr>
    </peer>
    <peer>
      <hostname>100.64.0.3</hostname>
      <hostnames><hostname>100.64.0.3</hostname></hostnames>
      <connected>0</connected><state>4</state><stateStr>Accepted peer request</stateStr>
    </peer>
  </peerStatus></cliOutput>`);
  assert.deepEqual(await peersOn(host), [
    { ip: '100.64.0.1', isConnected: true, hasJoined: true, isKnownByAddress: true },
    { ip: '100.64.0.3', isConnected: false, hasJoined: false, isKnownByAddress: true },
  ]);
});

test('a refused query for the peers is an error, not an empty pool', async () => {
  const host = hostThatPrints('<cliOutput><opRet>-1</opRet><opErrstr>no memory</opErrstr></cliOutput>');
  await assert.rejects(peersOn(host), /"gluster peer status" failed: no memory/);
});
