// Tests the priority of tasks.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Task } from '../../../src/host/tasks.ts';
import type { TaskKind } from '../../../src/model/tasks.ts';
import { MemoryHost } from './memory-host.ts';
import { systemdPrograms } from './memory-systemd.ts';

async function givesWay(kind: TaskKind): Promise<boolean> {
  const host = new MemoryHost();
  for (const [name, program] of Object.entries(systemdPrograms())) host.programs.set(name, program);
  host.programs.set('systemd-run', () => ({}));
  await new Task(host, kind).ensure('id', async () => ({}) as never);
  return host.commands.some(line => line.includes('CPUWeight=20'));
}

test('a backup gives way to jobs, but a count of files for a plan does not, because its time is limited', async () => {
  assert.equal(await givesWay('backup'), true);
  for (const kind of ['find-owned', 'survey', 'count-owners'] as const)
    assert.equal(await givesWay(kind), false, kind);
});
