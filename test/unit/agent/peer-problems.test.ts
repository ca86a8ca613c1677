// Tests how a node decides whether its own cluster key is wrong, and how often it reports a problem with a peer.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { problemRepeatMs } from '../../../src/agent/limits.ts';
import type { AgentContext } from '../../../src/agent/runtime/context.ts';
import { PeerProblems } from '../../../src/agent/runtime/peer-problems.ts';
import { StartError } from '../../../src/agent/start-error.ts';

/** A node that has not joined a cluster yet. @param peers the configured peers */
function newNode(peers: readonly string[] = []) {
  const node = { nowMs: 0, exitCode: undefined as number | undefined, reported: [] as string[] };
  const problems = new PeerProblems({
    options: { id: 'self', epoch: 1, peers },
    environment: { nowMs: () => node.nowMs },
    log: { report: (_event: string, message: string) => node.reported.push(message) },
    consensus: { state: { clusterId: '' } },
    nameOf: (id: string) => id,
    onFatal: (error: unknown) => {
      node.exitCode = error instanceof StartError ? error.exitCode : 1;
    },
  } as unknown as AgentContext);
  /** Returns the exit code of the agent after each address has rejected the key `times` times. */
  const refusedBy = (addresses: readonly string[], times: number, found: number) => {
    const others = Array.from({ length: found }, (_, at) => `${at}`);
    for (const address of addresses)
      for (let i = 0; i < times; i++)
        problems.unreachable({ address, reason: 'key-refused', detail: '' }, others);
    return node.exitCode;
  };
  return { node, problems, refusedBy };
}

test('a node rejected by its only configured peer has the wrong key', () => {
  const { refusedBy } = newNode(['a']);
  assert.equal(refusedBy(['a'], 2, 0), undefined);
  assert.equal(refusedBy(['a'], 1, 0), 4);
});

test('a single discovered device is not enough evidence', () => {
  assert.equal(newNode().refusedBy(['a'], 50, 1), undefined);
  assert.equal(newNode().refusedBy(['a'], 50, 10), undefined);
});

test('a node rejected by all discovered devices has the wrong key', () => {
  assert.equal(newNode().refusedBy(['a', 'b', 'c'], 3, 4), undefined);
  assert.equal(newNode().refusedBy(['a', 'b', 'c'], 3, 3), 4);
});

test('a node that has connected to any peer has the right key', () => {
  const { problems, refusedBy } = newNode();
  problems.met();
  assert.equal(refusedBy(['a', 'b', 'c'], 10, 3), undefined);
});

test('a rejected caller is reported again only after a while, even if it uses another port', () => {
  const { node, problems } = newNode();
  const rejected = (address: string) =>
    problems.turnedAway({ address, reason: 'protocol', detail: 'it sent nonsense' });
  for (const port of [1, 2, 3]) rejected(`10.0.0.1:${port}`);
  rejected('10.0.0.2:1');
  assert.equal(node.reported.length, 2);
  node.nowMs += problemRepeatMs;
  rejected('10.0.0.1:4');
  assert.equal(node.reported.length, 3);
});
