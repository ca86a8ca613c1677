// Who gets a link to a job's port, who gets a tunnel, and which ports are listed.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { clientOf, portsFrom, routeTo } from '../../../src/agent/handlers/job-routes.ts';
import type { AdminContext } from '../../../src/agent/request/handler.ts';
import { tunnelCommand } from '../../../src/api/route-text.ts';

const nodeIp = '192.168.1.1';
const access = {
  entries: [
    { who: 'ada@example.com', role: 'viewer', account: 'ada' },
    { who: '*@example.com', role: 'viewer', account: 'bob' },
  ],
  networks: ['192.168.1.0/24', '127.0.0.0/8'],
};
const agent = {
  state: {
    settings: {
      access: { version: 1, settings: access },
      users: { version: 1, settings: { users: [{ name: 'ada', uid: 20_000 }] } },
    },
  },
  view: () => ({ nodes: [{ ip: nodeIp }] }),
} as unknown as AdminContext['agent'];
const onLan = (ip: string) => clientOf({ agent }, 'ada', ip);
const onTailnet = (user: string) => clientOf({ agent, tailnetTag: 'tag:cluster' }, user, '');

test('a link is offered only where the firewall admits her, and the server listens', () => {
  const cases = [
    [onLan('192.168.1.50'), '*', 24_006, 'link'],
    [onLan('192.168.1.50'), '127.0.0.1', 24_006, 'tunnel'],
    [onLan('192.168.1.50'), '*', 6006, 'tunnel'],
    ...['10.0.0.5', '', 'nonsense', '127.0.0.1', nodeIp].map(
      ip => [onLan(ip), nodeIp, 24_006, 'tunnel'] as const,
    ),
    [onTailnet('ada'), '0.0.0.0', 6006, 'link tunnel'],
    [onTailnet('ada'), nodeIp, 6006, 'link tunnel'],
    [onTailnet('ada'), '::', 6006, 'tunnel'],
    [onTailnet('ada'), '10.0.0.1', 6006, 'tunnel'],
    [onTailnet('bob'), '*', 6006, 'tunnel'],
    [onTailnet('bob'), '*', 24_006, 'link'],
  ] as const;
  for (const [client, address, port, expected] of cases) {
    const route = routeTo({ job: '17', nodeIp, address, port }, client);
    const offered = Object.entries(route).flatMap(([key, value]) => (value ? [key] : []));
    assert.equal(offered.join(' '), expected, JSON.stringify([client, address, port]));
  }
});

test("a tunnel ends on the server's machine, and with the job if another user could get the port", () => {
  const lineFor = (address: string, port: number) =>
    tunnelCommand(routeTo({ job: '17', nodeIp, address, port }, onLan('')).tunnel ?? assert.fail());
  const start = 'ssh -N -o ExitOnForwardFailure=yes -L';
  assert.equal(lineFor('*', 6006), `${start} 127.0.0.1:6006:127.0.0.1:6006 ada@192.168.1.1`);
  assert.equal(lineFor('::', 6006), `${start} "127.0.0.1:6006:[::1]:6006" ada@192.168.1.1`);
  assert.equal(
    lineFor(nodeIp, 24_006),
    'ssh -o ExitOnForwardFailure=yes -L 127.0.0.1:24006:192.168.1.1:24006 ada@192.168.1.1 srun --jobid=17 --overlap -N1 -n1 cat',
  );
});

const job = { rawId: '17', name: 'train', remark: '', nodes: ['atlas', 'borea', 'ceres'] };
const answer = (name: string, ports: Readonly<Record<string, readonly number[]>>, others = 0) => ({
  node: { name, ip: nodeIp },
  listeners: Object.entries(ports).flatMap(([program, own]) =>
    own.map(port => ({ address: '*', port, program })),
  ),
  others,
});

test("Ray's workers hide neither a shared port nor another program, and a silent machine is unknown", () => {
  const workers = Array.from({ length: 9 }, (_, at) => 10_002 + at);
  const answers = [
    answer('atlas', { 'ray::IDLE': workers, tensorboard: [16_006] }, 20),
    answer('borea', { raylet: [40_000], streamlit: [24_001] }),
  ];
  const { listening = [], others, unknownOn } = portsFrom(job, answers, onLan(''));
  assert.deepEqual(
    listening.map(({ port }) => port),
    [24_001, 10_002, 16_006, ...workers.slice(1, 8)],
  );
  assert.deepEqual([others, unknownOn], [22, ['ceres']]);
});

test('each tunnel has a local port of its own, which a user may bind', () => {
  const answers = ['atlas', 'borea'].map(name => answer(name, { server: [80, 6006, 65_535] }));
  const { listening = [] } = portsFrom(job, answers, onLan(''));
  assert.deepEqual(
    listening.map(({ route }) => route?.tunnel?.localPort),
    [8080, 8081, 6006, 6007, 65_535, 8000],
  );
});

test("neither a shared port nor one of a machine's own account is called private", () => {
  const answers = [answer('atlas', { server: [24_006, 6006] })];
  const privateFor = (user: string) =>
    portsFrom(job, answers, clientOf({ agent }, user, '')).listening?.map(({ isPrivate }) => isPrivate);
  assert.deepEqual(privateFor('ada'), [false, true]);
  assert.deepEqual(privateFor('root'), [false, false]);
});
