// Tests the choice of voters and learners.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { learnersMax, replaceVoterAfterMs, spreadVotersAfterMs } from '../../../src/election/limits.ts';
import type { Configuration } from '../../../src/election/quorum.ts';
import { decideConfiguration, explainVoter, type VoterCandidate } from '../../../src/election/voters.ts';

const longMs = Math.max(replaceVoterAfterMs, spreadVotersAfterMs);

function node(id: string, change: Partial<VoterCandidate> = {}): VoterCandidate {
  return {
    id,
    alive: true,
    problem: '',
    weakLink: '',
    forMs: longMs,
    caughtUp: true,
    site: '',
    override: undefined,
    ...change,
  };
}

const voting = (voters: string, learners = ''): Configuration => ({
  voters: [...voters],
  outgoing: [],
  learners: [...learners],
});

/** Formats the leader's choice as two words: the sorted IDs of the voters, and those of the learners. */
function chosen(present: Configuration, nodes: readonly VoterCandidate[], wanted = 3, self = 'a'): string {
  const choice = decideConfiguration(present, nodes, wanted, self) ?? present;
  return [choice.voters, choice.learners].map(ids => [...ids].sort().join('')).join(' ');
}

test('new nodes become learners, and the number of voters increases from one to three in a single step', () => {
  const fresh = { caughtUp: false };
  assert.equal(chosen(voting('a'), [node('a'), node('b', fresh)]), 'a b');
  assert.equal(chosen(voting('a', 'b'), [node('a'), node('b')]), 'a b', 'two nodes have one voter');
  assert.equal(chosen(voting('a', 'bc'), [node('a'), node('b'), node('c', fresh)]), 'a bc');
  assert.equal(chosen(voting('a', 'bc'), [node('a'), node('b'), node('c')]), 'abc ');
});

test('a silent voter is replaced after a while, and only by a learner that is up to date', () => {
  const nodes = (forMs: number, caughtUp = true) => [
    node('a'),
    node('b'),
    node('c', { alive: false, forMs }),
    node('d', { caughtUp }),
  ];
  const present = voting('abc', 'd');
  assert.equal(chosen(present, nodes(replaceVoterAfterMs - 1)), 'abc d', 'a reboot takes less');
  assert.equal(chosen(present, nodes(replaceVoterAfterMs, false)), 'abc d');
  const late = nodes(replaceVoterAfterMs);
  assert.equal(chosen(present, late), 'abd ');
  assert.equal(chosen(voting('abc'), late.slice(0, 3)), 'abc ', 'there is no other machine');
});

test('a healthy node replaces a degraded voter, and a degraded learner is the last choice', () => {
  const degraded = { problem: 'degraded' };
  const nodes = [node('a'), node('b'), node('c', degraded), node('d', degraded), node('e')];
  assert.equal(chosen(voting('abc', 'de'), nodes), 'abe cd');
  const alike = nodes.slice(0, 4);
  assert.equal(chosen(voting('abc', 'd'), alike), 'abc d', 'the learner is no better than the voter');
});

test('wireless, relayed or unstable nodes are the last choice, and are eventually replaced by better ones', () => {
  const wireless = { weakLink: 'wireless' };
  const growing = [node('a'), node('b', wireless), node('c'), node('d')];
  assert.equal(chosen(voting('a'), growing), 'a cd', 'the wireless node does not vote');
  assert.equal(chosen(voting('a'), growing.slice(0, 3)), 'a bc', 'it votes when there is no other machine');
  const flapping = [node('a'), node('b', { forMs: 1000 }), node('c'), node('d')];
  assert.equal(chosen(voting('a'), flapping), 'a cd');
  const present = voting('abc', 'd');
  assert.equal(chosen(present, growing), 'acd b');
  const young = growing.map(each => ({ ...each, forMs: spreadVotersAfterMs - 1 }));
  assert.equal(chosen(present, young), 'abc d', 'it is not urgent');
  const apart = [...'abc'].map(id => node(id, { site: 'n' }));
  apart.push(node('d', { site: 's', weakLink: 'relayed' }));
  assert.equal(chosen(present, apart), 'abc d', 'another site does not outweigh a bad connection');
  assert.match(
    explainVoter('b', present, young, 3, true),
    /^wireless connection, so other machines are preferred/,
  );
});

test('removed voters are replaced by learners; without a learner, the number of voters decreases, but never to two', () => {
  assert.equal(chosen(voting('abc', 'd'), [node('a'), node('b'), node('d')]), 'abd ');
  assert.equal(chosen(voting('abc'), [node('a'), node('b')]), 'a b', 'two nodes have one voter');
  assert.equal(chosen(voting('abcde'), [node('a'), node('b'), node('c')], 5), 'abc ');
  assert.equal(chosen(voting('abcde'), [node('a'), node('b')], 5, 'b'), 'b a', 'the leader stays a voter');
});

test('an operator can force a node to vote or prevent it from voting, and the leader is replaced last', () => {
  const nodes = (change: Record<string, Partial<VoterCandidate>>) =>
    [...'abcd'].map(id => node(id, change[id]));
  const present = voting('abc', 'd');
  assert.equal(chosen(present, nodes({ d: { override: 'always' } })), 'acd b', 'a leads, so b makes room');
  assert.equal(chosen(present, nodes({ c: { override: 'never' } })), 'abd ', 'it is not a learner either');
  assert.equal(chosen(present, nodes({ d: { override: 'never' } })), 'abc ');
  const three = nodes({ c: { override: 'never' } }).slice(0, 3);
  assert.equal(chosen(voting('abc'), three), 'abc ', 'there is no other machine');
});

test('voters are spread over sites once all nodes involved have been healthy for long enough', () => {
  const sites = (forMs: number) => [
    node('a', { site: 'n' }),
    node('b', { site: 'n' }),
    node('c', { site: 's' }),
    node('d', { site: 'w', forMs }),
  ];
  assert.equal(chosen(voting('abc', 'd'), sites(spreadVotersAfterMs - 1)), 'abc d');
  assert.equal(chosen(voting('abc', 'd'), sites(spreadVotersAfterMs)), 'acd b');
  const growing = [node('a', { site: 'n' }), node('b', { site: 'n' }), node('c', { site: 's' }), node('d')];
  assert.equal(chosen(voting('a'), growing), 'a bc', 'c is at another site, and b has the lower id');
});

test('an operator can change the number of voters to five and back to three, and there are never two or four', () => {
  const nodes = [...'abcde'].map(id => node(id));
  assert.equal(chosen(voting('abc', 'de'), nodes, 5), 'abcde ');
  assert.equal(chosen(voting('abc', 'd'), nodes.slice(0, 4), 5), 'abc d', 'four nodes have three voters');
  const silent = nodes.map(each => (each.id === 'b' ? { ...each, alive: false, forMs: 0 } : each));
  assert.equal(chosen(voting('abcde'), silent, 3), 'acd e', 'the silent voter goes first');
});

test('a single voter grows to five by way of three, as after a recovery', () => {
  const nodes = [...'abcde'].map(id => node(id));
  assert.equal(chosen(voting('a', 'bc'), nodes, 5), 'abc de');
});

test('silent and removed voters are replaced even if there are too few nodes for five voters', () => {
  const others = [...'acd'].map(id => node(id));
  assert.equal(chosen(voting('abc', 'd'), [...others, node('b', { alive: false })], 5), 'acd ');
  assert.equal(chosen(voting('abc', 'd'), others, 5), 'acd ');
});

test('property: there are always 1, 3 or 5 voters and at most two learners, and voters are replaced one at a time', () => {
  const anyNode = (id: string) =>
    fc.record({
      id: fc.constant(id),
      alive: fc.boolean(),
      problem: fc.constantFrom('', 'degraded', 'disk-full'),
      weakLink: fc.constantFrom('', 'wireless'),
      caughtUp: fc.boolean(),
      forMs: fc.constantFrom(0, replaceVoterAfterMs, longMs),
      site: fc.constantFrom('', 'n', 's', 'w'),
      override: fc.constantFrom(undefined, 'always', 'never') as fc.Arbitrary<VoterCandidate['override']>,
    });
  const ids = [...'abcdefgh'];
  const arbitrary = fc.record({
    nodes: fc.tuple(...ids.map(anyNode)),
    voters: fc.constantFrom(1, 3, 5),
    learners: fc.integer({ min: 0, max: 2 }),
    wanted: fc.constantFrom(1, 3, 5),
  });
  fc.assert(
    fc.property(arbitrary, ({ nodes, voters, learners, wanted }) => {
      const present = voting(ids.slice(0, voters).join(''), ids.slice(voters, voters + learners).join(''));
      const choice = decideConfiguration(present, nodes, wanted, 'a');
      if (!choice) return;
      assert.ok([1, 3, 5].includes(choice.voters.length));
      assert.ok(choice.voters.length >= Math.min(voters, wanted), 'never fewer than before unless wanted');
      assert.ok(choice.voters.every(id => !choice.learners.includes(id)));
      assert.equal(new Set(choice.voters).size, choice.voters.length);
      assert.equal(new Set(choice.learners).size, choice.learners.length);
      assert.ok(choice.learners.length <= learnersMax);
      const fresh = choice.voters.filter(id => !present.voters.includes(id));
      for (const id of fresh) assert.ok(present.learners.includes(id), 'a new voter was a learner before');
      assert.ok(choice.voters.length !== voters || fresh.length <= 1, 'one replacement at a time');
    }),
    { seed: 4, numRuns: 3000 },
  );
});

test('each choice is explained', () => {
  const nodes = [
    node('a'),
    node('b', { alive: false, forMs: 41_000 }),
    node('c', { override: 'never' }),
    node('d'),
    node('e', { caughtUp: false, override: 'always' }),
    node('f'),
    node('g', { problem: 'degraded' }),
  ];
  const present = voting('abc', 'de');
  const why = (id: string) => explainVoter(id, present, nodes, 3, true);
  assert.equal(why('a'), 'one of the 3 voters');
  assert.match(why('b'), /^silent for 41 s; will be replaced/);
  assert.match(why('c'), /^an operator set this machine to never vote; will be replaced/);
  assert.equal(why('d'), 'spare: up to date, can replace a voter');
  assert.equal(why('e'), 'an operator set this machine to always vote; catching up');
  assert.equal(why('f'), 'the cluster has enough voters (3) and learners (2)');
  assert.match(why('g'), /^most messages are late or lost/);
  assert.equal(why('z'), 'not admitted to the cluster');
});

test('only the leader says that a learner is catching up, because other nodes cannot know', () => {
  const nodes = [node('a'), node('b', { caughtUp: false })];
  assert.equal(explainVoter('b', voting('a', 'b'), nodes, 3, true), 'catching up');
  assert.match(explainVoter('b', voting('a', 'b'), nodes, 3, false), /^spare: receives the log/);
});
