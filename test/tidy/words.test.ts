// Finds words that confused readers, and suggests plain ones.
import assert from 'node:assert/strict';
import { globSync, readFileSync, statSync } from 'node:fs';
import { test } from 'node:test';

const root = new URL('../../', import.meta.url).pathname;
const files = globSync(['{src,test,bench,deploy,proto,docs,bin}/**', '*.md', 'Makefile', '.ci/run'], {
  cwd: root,
})
  .filter(file => statSync(`${root}${file}`).isFile())
  .filter(file => !/^src\/api\/gen\/|\.png$|tidy\/words\.test\.ts$/.test(file));

const words: readonly (readonly [RegExp, string])[] = [
  [/\bmend(s|ed|ing)?\b/i, 'fix, or hint'],
  [/\banew\b/i, 'again; recreate; restart'],
  [/\bwhoever\b/i, 'the node that ..., or the name of the thing'],
  [/\bstand-by|\bstands? by\b/i, 'standby'],
  [/\bby itself\b/i, 'automatically'],
  [/\bwithout hands\b/i, 'automatically'],
  [/\bfarewell\b/i, 'leave message'],
  [/\b(what|all that) (was|is|has been) decided\b/i, 'the cluster state'],
  [/\btenure\b/i, 'role lease'],
  [/\bkeeper\b/i, 'coordinator'],
  [/\btwins?\b/i, 'duplicate identity (a node), or fake (in tests)'],
  [/\bsights?\b/i, 'link, or reachability'],
  [/\b(is|was|are|were|been) told\b/i, 'is notified; gets'],
  [/\bgives up\b|\bgoes over to\b/i, 'steps down; stops; switches to'],
  [/\bat rest\b/i, 'idle'],
  [/\bgoodbye\b/i, 'leave message'],
  [/\bdecided state\b/i, 'cluster state'],
  [/\bsole role/i, 'exclusive role'],
  [/\bpatience\b/i, 'election backoff'],
  [/\blanes?\b/i, 'work queue'],
  [/\balarms?\b/i, 'timer'],
  [/\bduties\b/i, 'reconciler'],
  [/\bknows level\b/i, 'supports cluster version'],
  [/\bground\b/i, 'inputs; network'],
  [/\bis no(ne| [A-Za-z-]+) (there|here)\b/i, 'invalid; not found; unsupported'],
];

test('texts use plain words', () => {
  const found = files.flatMap(file =>
    readFileSync(`${root}${file}`, 'utf8')
      .split('\n')
      .flatMap((line, at) =>
        words
          .filter(([word]) => word.test(line))
          .map(([word, instead]) => `${file}:${at + 1}: "${word.exec(line)?.[0]}": write ${instead}`),
      ),
  );
  assert.deepEqual(found, []);
});
