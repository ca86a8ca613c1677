// Creates temporary folders for tests.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { undoAfter } from './undo-after.ts';

/** Creates a folder that is removed after the test. */
export async function temporaryFolder(t: Pick<TestContext, 'after'>): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'clusteros-test-'));
  // Retry, because a program that is stopping may still write to the folder.
  undoAfter(t, () => rm(folder, { recursive: true, force: true, maxRetries: 3 }));
  return folder;
}
