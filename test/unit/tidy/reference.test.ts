// Checks that docs/reference.md matches the code. With REWRITE=1, updates the page.
import assert from 'node:assert/strict';
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { isEventName, logOnlyEvents } from '../../../src/agent/runtime/event-log.ts';
import { referenceText } from './reference-text.ts';

const page = new URL('../../../docs/reference.md', import.meta.url);

test('docs/reference.md matches the code', async () => {
  const text = await referenceText();
  if (process.env.REWRITE === '1') writeFileSync(page, text);
  assert.equal(
    readFileSync(page, 'utf8'),
    text,
    'run "REWRITE=1 node --test test/unit/tidy/reference.test.ts"',
  );
});

test('every event that the code writes directly to the log is in the reference', () => {
  const logged = globSync(new URL('../../../src/**/*.ts', import.meta.url).pathname)
    // The messages to the webhook have a field of the same name.
    .filter(file => !file.includes('/controllers/notifications/'))
    .flatMap(file => [...readFileSync(file, 'utf8').matchAll(/\bevent: '([^']+)'/g)])
    .map(([, name = '']) => name);
  assert.deepEqual(
    new Set(logged.filter(name => !isEventName(name))),
    new Set(Object.keys(logOnlyEvents)),
    'update logOnlyEvents in src/agent/runtime/event-log.ts',
  );
});
