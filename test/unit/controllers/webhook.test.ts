// What a user has named stays text in every format of a notification.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { bodyOf, formatOf, type Message } from '../../../src/controllers/notifications/webhook.ts';
import { formats } from '../../../src/model/notify.ts';

const job = (text: string): Message => ({ event: 'job', cluster: 'lab', text });
/** Shows the zero-width spaces. */
const shown = (body: string) => body.replaceAll('\u200b', '¦');

test("each service gets its own format, in which a job's name cannot mention everybody", () => {
  const sentTo = (host: string) => shown(bodyOf(formatOf(new URL(`https://${host}/x`)), job('<!here>')));
  assert.equal(sentTo('hooks.slack.com'), '{"text":"[lab] &lt;¦!here&gt;","mrkdwn":false}');
  assert.equal(
    sentTo('discord.com'),
    '{"content":"```\\n[lab] <¦!here>\\n```","allowed_mentions":{"parse":[]}}',
  );
  assert.equal(sentTo('ntfy.sh'), '[lab] <¦!here>');
  assert.equal(sentTo('example.org'), '{"event":"job","cluster":"lab","text":"<¦!here>"}');
});

test("a job's name is no link, no mention and no end of a code block, and reorders nothing", () => {
  const cases = {
    '[x](http://example.org)': '[x]¦(http:¦//example.org)',
    '[x]\u202e(WWW.example.org)': '[x]¦(WWW¦.example.org)',
    'Name=@everyone _@channel': 'Name=@¦everyone _@¦channel',
    '````': '`¦`¦`¦`',
    'a\u202egnp.exe\u2066': 'agnp.exe',
  };
  for (const format of formats)
    for (const [name, wanted] of Object.entries(cases))
      assert.ok(shown(bodyOf(format, job(name))).includes(wanted), `${format}: ${name}`);
});

test('other scripts, emoji, and the commands and links of a fix stay as they are', () => {
  const name = 'ניסוי\u200f 2 می\u200cخواهم 👩\u200d🔬';
  assert.equal(bodyOf('ntfy', job(name)), `[lab] ${name}`);
  const text = 'run "clusterctl user access grant ada@example.com viewer", or open https://example.org/a';
  assert.equal(bodyOf('ntfy', { event: 'attention', cluster: 'lab', text }), `[lab] ${text}`);
});

test("a long message fits Discord's limit, and still ends its code block", () => {
  const { content } = JSON.parse(bodyOf('discord', job('`'.repeat(3000))));
  assert.ok(content.length <= 2000);
  assert.equal(content.match(/```/g).length, 2);
});
