// Tests what a job gets by default, and the limits of its owner. test/faults/people/job-defaults.rows.ts tries them in the real SLURM.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { associationFrom, limitsFor, optionsOf } from '../../../../src/integrations/slurm/accounting/caps.ts';
import { defaultsFor, type Machine } from '../../../../src/integrations/slurm/config/job-defaults.ts';
import { ownKeyIn, slurmConfText } from '../../../../src/integrations/slurm/config/slurm-conf.ts';
import { cardCores } from '../../../../src/integrations/slurm/worker/card-cores.ts';
import { defaultSettings, slurmShape } from '../../../../src/model/slurm.ts';
import { minutesOf } from '../../../../src/model/time.ts';
import type { User } from '../../../../src/model/users.ts';

const server: Machine = { cpus: 32, threadsPerCore: 1, memoryMib: 120_000, cards: 4 };

test('a GPU comes with the part of the tightest machine, and machines without cards do not count', () => {
  const small = { cpus: 2, threadsPerCore: 1, memoryMib: 4000, cards: 0 };
  const large = { cpus: 128, threadsPerCore: 2, memoryMib: 500_000, cards: 2 };
  assert.deepEqual(defaultsFor([server, small, large], defaultSettings).perGpu, {
    cpus: 6,
    memoryMib: 27_904,
  });
  assert.deepEqual(defaultsFor([small], defaultSettings), { memoryPerCpuMib: 1024 });
  assert.equal(defaultsFor([server], { ...defaultSettings, coresPerGpu: 2 }).perGpu?.cpus, 2);
  assert.equal(defaultsFor([server], { ...defaultSettings, coresPerGpu: 20 }).perGpu?.cpus, 7);
});

test('on any machines, all cards can run at once beside other jobs, and one core stays for those', () => {
  const machine = fc
    .record({
      cores: fc.integer({ min: 9, max: 96 }),
      threadsPerCore: fc.constantFrom(1, 2),
      gib: fc.integer({ min: 16, max: 1024 }),
      cards: fc.integer({ min: 1, max: 8 }),
    })
    .map(({ cores, gib, ...rest }) => ({
      ...rest,
      cpus: cores * rest.threadsPerCore,
      memoryMib: 1024 * gib,
    }));
  fc.assert(
    fc.property(fc.array(machine, { minLength: 1, maxLength: 5 }), machines => {
      const { perGpu, memoryPerCpuMib } = defaultsFor(machines, defaultSettings);
      assert.ok(perGpu);
      for (const { cpus, threadsPerCore, memoryMib, cards } of machines) {
        const kept = cardCores(
          { sockets: [cpus / threadsPerCore], threadsPerCore, cpus },
          cards,
          perGpu.cpus,
        );
        const keptCpus = (kept?.count ?? 0) * threadsPerCore;
        const otherCpus = cpus - cards * keptCpus;
        assert.ok(keptCpus >= perGpu.cpus && otherCpus >= 1);
        assert.ok(cards * perGpu.memoryMib + otherCpus * memoryPerCpuMib <= memoryMib);
      }
    }),
    { seed: 1, numRuns: 2000 },
  );
});

test("a card's cores are on one socket, and not among those that jobs do not get", () => {
  const two = { sockets: [16, 16], threadsPerCore: 1, cpus: 32 };
  assert.deepEqual(cardCores(two, 3, 6), { count: 6, ranges: ['0-15', '0-15', '16-31'] });
  assert.deepEqual(cardCores(two, 1, 24), { count: 16, ranges: ['0-15'] });
  assert.deepEqual(cardCores({ ...two, cpus: 20 }, 2, 7), { count: 7, ranges: ['0-15', '0-15'] });
  assert.equal(cardCores({ sockets: [2], threadsPerCore: 1, cpus: 2 }, 2, 1), undefined);
  assert.equal(cardCores({ ...two, sockets: [16, 12] }, 2, 4), undefined);
});

test('time limits are read as sbatch reads them, and a default never exceeds the longest limit', () => {
  assert.deepEqual(['90', '1:30', '2:00:00', '1-2', '1-2:03', '1-0:0:1', 'infinite'].map(minutesOf), [
    90,
    2,
    120,
    1560,
    1563,
    1441,
    Infinity,
  ]);
  const settings = slurmShape.parse({
    partitions: [
      { name: 'main', default: true },
      { name: 'short', maxTime: '2:00:00' },
    ],
  });
  const text = slurmConfText({ clusterName: 'lab', controllers: [], settings });
  assert.match(text, /=main .*MaxTime=30-00:00:00 .*DefaultTime=7-00:00:00/);
  assert.match(text, /=short .*MaxTime=2:00:00 .*DefaultTime=2:00:00/);
  assert.equal(slurmShape.safeParse({ maxTime: '0:00' }).success, false);
});

test("a lab's own preemption and licenses stay", () => {
  const settings = slurmShape.parse({
    extra: ['PreemptType=preempt/qos', 'PreemptMode=CANCEL', 'Licenses=matlab:2'],
  });
  const text = slurmConfText({ clusterName: 'lab', controllers: [], settings });
  assert.equal(ownKeyIn(settings), undefined);
  assert.deepEqual(text.match(/Preempt\w+=\S+/g), ['PreemptType=preempt/qos', 'PreemptMode=CANCEL']);
  assert.match(text.match(/^Licenses=.*/gm)?.at(-1) ?? '', /^Licenses=matlab:2,milligpu:\d+$/);
});

test("the cap for everybody gives way to a user's own, and never holds in the background", () => {
  const policy = { maxGpus: 4, shardsPerCard: 0, wallMs: Date.parse('2027-09-30T00:00:00Z') };
  const ada = { name: 'ada', uid: 20_000 } as User;
  const options = (partition: string, user: User | undefined, shardsPerCard = 0) =>
    optionsOf(
      limitsFor(associationFrom(`clusteros|ada|${partition}|3|9|cpu=5`), user, { ...policy, shardsPerCard }),
    ).join(' ');
  assert.match(options('', ada), /grpjobs=-1 grptres=cpu=-1,gres\/gpu=4,gres\/shard=-1,/);
  assert.match(options('', { ...ada, maxGpus: 8 }, 2), /gres\/gpu=8,gres\/shard=16,license\/milligpu=8000$/);
  assert.match(options('', undefined), /^fairshare=3 grpjobs=9 grptres=cpu=5,gres\/gpu=4,/);
  assert.doesNotMatch(
    options('background', { ...ada, maxGpus: 1, maxCores: 1, maxJobs: 1 }, 2),
    /(jobs|cpu|gpu|shard)=\d/,
  );
  assert.match(options('background', { ...ada, expires: '2027-09-30' }), /grpjobs=0/);
  assert.match(options('', { ...ada, expires: '2027-10-01' }), /grpjobs=-1/);
});
