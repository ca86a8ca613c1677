// What an expiry ends, and that it ends nothing by a clock that may be wrong.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { endExpiredSessions } from '../../../src/controllers/users/expiry.ts';
import { expiredWorkspaces } from '../../../src/integrations/slurm/controller/expired-workspaces.ts';
import { rangeOf } from '../../../src/model/subordinate-ids.ts';
import { settingsIn } from '../../../src/model/users.ts';
import type { ClusterView } from '../../../src/model/view.ts';
import { MemoryHost } from '../host/memory-host.ts';

const expires = '2027-09-30';
const wallMs = Date.parse(expires);
const users = [
  { name: 'dana', uid: 20_000, expires },
  { name: 'ada', uid: 20_001 },
  { name: 'owner', uid: 1000, expires },
];
const view = {
  wallMs,
  nowMs: 0,
  settings: { users: { version: 1, settings: { users } } },
} as unknown as ClusterView;
const doubtfulTimes = [undefined, wallMs - 1];

/** The UID, the slice and the unit of each process. */
const hers = {
  login: '20000 user-20000.slice session-4.scope',
  sudo: '0 user-20000.slice session-4.scope',
  su: '20000 user-0.slice session-1.scope',
  service: '20000 system.slice jupyter.service',
  cron: '20000 system.slice cron.service',
  container: `${rangeOf([20_000], 20_000)?.first} system.slice atd.service`,
};
const others = {
  job: '20000 system.slice slurmstepd.scope',
  unconfinedJob: '20000 clusteros.slice clusteros-slurmd-1234.service',
  restore: '20000 system.slice clusteros-task-restore.service',
  dockerImage: '20000 system.slice docker-4f2a.scope',
  podmanService: '20000 system.slice grafana.service 4026532999',
  pod: '20000 - -',
  cronItself: '0 system.slice cron.service',
  colleague: '20001 user-20001.slice session-5.scope',
  desktop: '1000 user-1000.slice session-2.scope',
};

async function expire(trustedMs: number | undefined, isImmortal = false) {
  const host = new MemoryHost();
  const rows: Record<string, string> = { ...hers, ...others };
  for (const [at, name] of Object.keys(rows).entries()) host.processes.set(100 + at, name);
  const atStart = new Map(host.processes);
  host.programs.set('ps', () => ({
    stdout: [...(isImmortal ? atStart : host.processes)]
      .map(([pid, name]) => `Ss ${pid} ${rows[name]}\n`)
      .join(''),
  }));
  host.programs.set('systemctl', () => ({}));
  const listFile = '/accounts.json';
  host.put(
    listFile,
    JSON.stringify({ users: { dana: 20_000, ada: 20_001 }, adopted: { owner: { uid: 1000, groups: [] } } }),
  );
  const problems = await endExpiredSessions(host, view, settingsIn(view).users, {
    listFile,
    trustedMs: async () => trustedMs,
  });
  return { problems, left: [...host.processes.values()] };
}

test("an expiry ends all that she runs outside of jobs, but nothing of a machine's own account", async () => {
  assert.deepEqual(await expire(wallMs), { problems: [], left: Object.keys(others) });
});

test('a clock that is not trusted ends no process', async () => {
  for (const time of doubtfulTimes)
    assert.deepEqual((await expire(time)).left, Object.keys({ ...hers, ...others }));
});

test('a process that does not end is reported', async () => {
  assert.match(
    JSON.stringify((await expire(wallMs, true)).problems),
    /logins of dana.*process 100 does not end/,
  );
});

test('her notebooks and editors are cancelled, but only by a trusted clock', async () => {
  const jobs = [
    ['20000', '1', 'notebook:notebook'],
    ['20000', '2', 'train\n20000\x1f9\x1fnotebook:forged'],
    ['20000', '3', 'workspace:code'],
  ];
  const cancelledAt = async (time: number | undefined) => {
    const host = new MemoryHost();
    host.programs.set('squeue', (_args, _host, _input, env) => {
      const [mark] = env?.SQUEUE_FORMAT?.split('\x1f') ?? [];
      return { stdout: jobs.map(job => `${[mark, ...job].join('\x1f')}\n`).join('') };
    });
    host.programs.set('scancel', () => ({}));
    await expiredWorkspaces(async () => time)(host, view);
    return host.commands.filter(each => each.startsWith('scancel'));
  };
  assert.deepEqual(await cancelledAt(wallMs), ['scancel --quiet 1 3']);
  for (const time of doubtfulTimes) assert.deepEqual(await cancelledAt(time), []);
});
