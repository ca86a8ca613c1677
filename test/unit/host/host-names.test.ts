import assert from 'node:assert/strict';
import { test } from 'node:test';
import { aliasesOf } from '../../../src/host/host-names.ts';
import { viewNode } from '../model/views.ts';

test("a renamed member's host name resolves, unless it could mean another member", () => {
  const hostNames = {
    atlas: 'lab-pc',
    borea: 'debian',
    ceres: 'Debian',
    dione: 'atlas',
    eos: 'eos',
    fides: 'a b',
  };
  const nodes = Object.entries(hostNames).map(([name, hostName]) =>
    viewNode({ id: name, name, facts: { hostName } }),
  );
  assert.deepEqual(
    nodes.flatMap(node => aliasesOf(node, nodes)),
    ['lab-pc'],
  );
});
