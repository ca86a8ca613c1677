// Checks the errors of invalid settings.
import assert from 'node:assert/strict';
import { BootError } from '../../../src/boot/exit.ts';

/**
 * Checks that reading the settings fails with a usage error, and that the error does not contain "canary", which is part of every test
 * value.
 */
export function refuses(read: () => unknown, expected: RegExp): void {
  assert.throws(read, (error: unknown) => {
    assert.ok(error instanceof BootError, String(error));
    assert.equal(error.exitCode, 2);
    assert.match(error.message, expected);
    assert.doesNotMatch(error.message + error.fix, /canary/i);
    return true;
  });
}
