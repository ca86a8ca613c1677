// Tests the functions that parse and format texts for clusterctl and the web page.
import assert from 'node:assert/strict';
import test from 'node:test';
import { parse } from 'yaml';
import type { LinkState } from '../../../src/api/gen/clusteros/v1/LinkState.ts';
import type { Member__Output } from '../../../src/api/gen/clusteros/v1/Member.ts';
import { expandNodes } from '../../../src/api/overview.ts';
import { conclusionOf } from '../../../src/cli/commands/member-show.ts';
import { type Format, formats, print, printList, tableText, watchPrinter } from '../../../src/cli/output.ts';
import { ageText, durationMsFrom, spanText } from '../../../src/model/text.ts';

test('a duration is a number and a unit', () => {
  const typed = ['500ms', '10s', '1.5m', '1h', '2d'].map(durationMsFrom);
  assert.deepEqual(typed, [500, 10_000, 90_000, 3_600_000, 172_800_000]);
  for (const text of ['', '5', 's', '-1s', '0s', '0ms', '1 s', '1w', '1h30m', '1e3s', 'Infinitys', '.5s'])
    assert.equal(durationMsFrom(text), undefined, text);
});

test('an age has one unit, and a time span up to two units', () => {
  // A wrong clock can cause a negative age.
  const ages = [-5000, 0, 999, 1000, 61_000, 7_260_000, 90_000_000].map(ageText);
  assert.deepEqual(ages, ['0s', '0s', '0s', '1s', '1m', '2h', '1d']);
  const spans = [-5000, 0, 850, 9000, 61_000, 120_000, 3_605_000, 273_600_000, 86_400_000].map(spanText);
  assert.deepEqual(spans, ['0s', '0s', '850ms', '9s', '1m 1s', '2m', '1h', '3d 4h', '1d']);
});

test('no format lets a name reorder the terminal, and programs still get the name as it is', async () => {
  const harmless = 'ניסוי\u200f 👩\u200d🔬';
  const row = { name: `a\u202e\u2067${harmless}` };
  const noun = { columns: [{ title: 'NAME', cell: ({ name }: typeof row) => name }] };
  const printed = async (format: Format) => {
    const texts: string[] = [];
    const stream = { write: (text: unknown) => texts.push(String(text)) };
    const output = {
      format,
      header: false,
      shell: { env: {}, stdout: stream, stderr: stream, nowMs: () => 0 },
    };
    await print(output, row, `${row.name}\n`);
    await printList(output, noun, [row], row);
    (await watchPrinter(output, noun))([row]);
    return texts;
  };
  for (const format of formats) {
    const texts = await printed(format);
    assert.doesNotMatch(texts.join(), /[\u202e\u2067]/, format);
    if (format === 'json' || format === 'yaml')
      assert.deepEqual(
        texts.map(each => parse(each)),
        [row, row, row],
      );
    else assert.deepEqual(texts, Array(3).fill(`a${harmless}\n`));
  }
});

test('a SLURM host list is expanded', () => {
  const nodes = ['atlas', 'node-08', 'node-09', 'node-10', 'node-12', 'rack1-x', 'rack2-x'];
  assert.deepEqual(expandNodes('atlas,node-[08-10,12],rack[1-2]-x'), nodes);
  assert.deepEqual(expandNodes('node-1a2b3c'), ['node-1a2b3c']);
  assert.deepEqual(expandNodes(''), []);
});

// One pair for each peer (b, c, ...): the state of the link from the peer to ceres, and of the link from ceres to the peer.
for (const [pairs, expected] of [
  ['', 'No other machine monitors ceres.'],
  ['up/up up/up unknown/up', 'ceres and its peers can reach each other.'],
  ['up/unknown up/unknown', 'ceres is reachable from its peers, but did not respond to this request.'],
  ['unknown/up unwatched/silent', 'None of the peers that monitor ceres know whether it is reachable.'],
  [
    'silent/unknown silent/unknown',
    'Messages between ceres and all its peers are being lost: the problem is on ceres.',
  ],
  ['up/silent up/lossy', 'Messages between ceres and all its peers are being lost: the problem is on ceres.'],
  ['silent/silent', 'Messages between ceres and b are being lost: check b and the network between them.'],
  [
    'up/up silent/up up/lossy',
    'Messages between ceres and its peers c and d are being lost: check these peers and their connections to ceres.',
  ],
] as const)
  test(`member show says "${expected}" for the links "${pairs}"`, () => {
    const link = (state = '') => ({ member: '', state: state as LinkState, rttMs: 1, loss: 0, heardMs: 1 });
    const links = pairs
      .split(' ')
      .filter(Boolean)
      .map((pair, at) => {
        const [toMember, toPeer] = pair.split('/').map(link);
        return { peer: String.fromCharCode(98 + at), toMember: toMember ?? null, toPeer: toPeer ?? null };
      });
    const member = { name: 'ceres', state: 'alive' } as Member__Output;
    assert.equal(conclusionOf({ member, links, shares: [], accusers: [] }), expected);
  });

test('on a terminal, the last column of a table continues below itself', () => {
  const columns = [
    { title: 'CHECK', cell: () => 'slurm' },
    { title: 'DETAIL', cell: () => 'jobs can use more memory than they requested' },
  ];
  assert.equal(
    tableText(columns, { width: 36 })([{}]),
    'CHECK  DETAIL\nslurm  jobs can use more memory than\n       they requested\n',
  );
});
