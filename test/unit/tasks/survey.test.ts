// What a plan says about files when a search is cut off, with the real find.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { placesToReown, planLines } from '../../../src/cli/file-plan.ts';
import type { Shell } from '../../../src/cli/shell.ts';
import { Census } from '../../../src/tasks/survey.ts';
import { must } from '../../harness/command.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';

/** Ends find at its first entry, as the end of the time does. */
const cutOff = ['-exec', 'sh', '-c', 'kill -KILL $PPID', ';'];

test('a search that is cut off is named, and leaves the other counts exact', async t => {
  const cwd = await temporaryFolder(t);
  must('bash', ['-ec', 'mkdir home data empty; touch home/{a,b} data/c'], { cwd });
  const census = new Census(600);
  await census.count([`${cwd}/home`, '-type', 'f'], '/home');
  await census.count([`${cwd}/empty`, '-type', 'f'], '/empty');
  await census.count([`${cwd}/data`, ...cutOff], '/data');
  const places = [...census.amounts].map(([path, amount]) => ({
    ...amount,
    path,
    member: 'b',
    effect: 'keep' as const,
  }));
  assert.deepEqual(
    planLines({ places, target: '' }).map(line => line.replace(/ will keep .*/, '')),
    ['b:/home: 2 files (0 B)', 'b:/data: files that could not be counted'],
  );
  const agreeing = { ask: async () => 'yes' } as unknown as Shell;
  const chosen = await placesToReown(agreeing, places, 'carol');
  assert.deepEqual(
    chosen.map(({ path }) => path),
    ['/home'],
  );
});
