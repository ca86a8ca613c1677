// Fuzzes job_submit.lua in the real Lua. test/faults/slurm/crowding.rows.ts tries its limits in the real slurmctld.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { jobSubmitText, textBytesMax } from '../../../../src/integrations/slurm/submission/job-submit.ts';
import { missingFor } from '../../../harness/lab/requirements.ts';
import { testUnless } from '../../../harness/test-unless.ts';

const test = testUnless(missingFor({ 'lua5.1': 'lua5.1' }));
const driver = new URL('../../../harness/fixtures/job-submit-fuzz.lua', import.meta.url).pathname;

for (const seed of [1, 2])
  test(`hostile values in every field take few steps, and change nobody else's answer (seed ${seed})`, () => {
    const output = execFileSync('lua5.1', [driver, String(seed), '640'], {
      input: jobSubmitText(),
      encoding: 'utf8',
      timeout: 240_000,
    });
    const { expected, changed, accepted, refused, longest, steps, error } = JSON.parse(output);
    assert.equal(
      expected,
      '0 4000000 nil nil; 0 nil nil nil; 0 nil [site1|site2] nil; 0 2000000 nil milligpu:250; 0 4000000 nil nil',
    );
    assert.deepEqual({ changed, error }, { changed: 0, error: '' });
    assert.ok(accepted > 100 && refused > 100, output);
    assert.ok(longest <= Math.max(...Object.values(textBytesMax)), output);
    assert.ok(steps < 3_000_000, output);
  });
