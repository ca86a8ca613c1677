// Checks the templates with the real cloud-init. "make test" does not install it, because it would change the computer at its next boot.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { templates, text, whole } from '../../harness/cloud-init.ts';
import { isInstalled } from '../../harness/lab/requirements.ts';

test(
  'cloud-init accepts every template',
  isInstalled('cloud-init') ? {} : { skip: 'needs cloud-init (package cloud-init)' },
  () => {
    using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-cloud-init-'));
    const own = temporary.path;
    for (const [index, content] of templates.flatMap(name => [text(name), whole(name)]).entries()) {
      const file = join(own, `${index}.yaml`);
      writeFileSync(file, content);
      const { status, stdout, stderr } = spawnSync('cloud-init', ['schema', '--config-file', file], {
        encoding: 'utf8',
      });
      assert.equal(status, 0, `${stdout}${stderr}`);
      // The text differs between Debian 12 and 13.
      assert.match(stdout, /^Valid (cloud-config|schema)/m);
    }
  },
);
