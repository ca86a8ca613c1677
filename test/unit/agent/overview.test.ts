// Tests the messages that the agent sends to open web pages.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { OverviewFeed } from '../../../src/agent/http/overview.ts';
import { quietAdmin } from './quiet-agent.ts';

test('a page keeps the last list of jobs if the next request for it fails', async () => {
  let requests = 0;
  const feed = new OverviewFeed({
    ...quietAdmin,
    getWorkload: async () => {
      requests += 1;
      if (requests > 1) throw new Error('no answer');
      return { ...(await quietAdmin.getWorkload()), problems: ['from the first list'] };
    },
  });
  const page = new PassThrough();
  const ended = feed.send(page as unknown as ServerResponse, 'ada', async () => requests < 3);
  for (const message of ['first', 'second']) {
    await once(page, 'readable');
    assert.match(String(page.read()), /^data: .*from the first list/, message);
  }
  // The viewer loses access before the third message.
  await ended;
  assert.deepEqual([requests, page.destroyed, feed.pages], [3, true, 0]);
});
