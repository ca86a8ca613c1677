// Keeps out the forms that the toolkit has replaced (CONTRIBUTING.md), and checks that test/unit mirrors src.
import assert from 'node:assert/strict';
import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { test } from 'node:test';

const root = new URL('../../../', import.meta.url).pathname;
const read = (file: string) => readFileSync(`${root}${file}`, 'utf8');

/** The two cores and the boot programs have their own ways. */
const sources = globSync('src/**/*.{ts,tsx}', { cwd: root }).filter(
  file => !/^src\/(api\/gen|boot|election|membership)\//.test(file),
);
const controllers = sources.filter(file =>
  /^src\/(controllers|integrations|operations|reconcile)\//.test(file),
);

interface OldForm {
  readonly name: string;
  readonly pattern: RegExp;
  /** Code that the pattern must find. */
  readonly sample: string;
  readonly instead: string;
  /** Default: all sources. */
  readonly files?: readonly string[];
  readonly except?: readonly string[];
}

const oldForms: readonly OldForm[] = [
  {
    name: 'the absolute difference of two times',
    pattern: /Math\.abs\([^)]*Ms\b/,
    sample: 'Math.abs(view.wallMs - atMs)',
    instead: 'view.nowMs, or src/model/time.ts',
    // The second compares two machines' clocks.
    except: ['src/model/time.ts', 'src/setup/checks.ts'],
  },
  {
    name: 'elapsed time from the wall clock',
    pattern: /wallMs(\(\))? - |tryNow\([^)]*wallMs/,
    sample: 'view.wallMs - sinceMs',
    instead: 'view.nowMs, or src/model/time.ts',
    files: controllers,
    except: ['src/controllers/backups/schedule.ts'],
  },
  {
    name: 'a backoff of its own',
    pattern: /Ms \* 2( \*\*|,|\))|Math\.min\([^)]*2 \* [\w.#]*Ms/,
    sample: 'Math.min(maxMs, firstMs * 2 ** count)',
    instead: 'src/host/backoff.ts',
    except: ['src/host/backoff.ts'],
  },
  {
    name: 'a check of an exit code that only throws or compares',
    pattern: /host\.run\([^;]*;\s*if \(exitCode !== 0\)\s*throw|host\.run\([^;]*\)\)\s*\.exitCode [!=]== 0/,
    sample: "await host.run('ip', args, options);\n  if (exitCode !== 0) throw new Error(stderr);",
    instead: 'src/host/run-checked.ts',
  },
  {
    name: 'a timeout that is recognised by its text',
    pattern: /(includes\(['`]|\/[^/\n]*)did not finish(?! within \$)/,
    sample: "text.includes('did not finish within')",
    instead: 'Outcome.hasTimedOut',
    files: controllers,
  },
  {
    name: 'a reader of the mount table',
    pattern: /['`]\/proc\/(self\/)?mount|host\.run\(\s*'findmnt'/,
    sample: "textOf(host, '/proc/self/mounts')",
    instead: 'src/host/mounts.ts',
    except: ['src/host/mounts.ts'],
  },
  {
    name: 'a marked block in a file',
    pattern: /# BEGIN /,
    sample: "'# BEGIN ClusterOS'",
    instead: 'src/host/blocks.ts',
    except: ['src/host/blocks.ts'],
  },
  {
    name: 'a plural or a shortened list of its own',
    pattern: /1 \? '' : 's'|and \$\{[^}]*\} more(?! lines)/,
    sample: "count === 1 ? '' : 's'",
    instead: 'src/model/text.ts',
    except: ['src/model/text.ts'],
  },
  {
    name: 'an empty string for "no problem"',
    pattern:
      /\b(problem|obstacle|objection|refusal|mismatch|fault|failure) [!=]== ''|(Problem|Obstacle|Refusal)\([^)]*\)\)? [!=]== ''/,
    sample: "if (obstacle === '')",
    instead: 'undefined',
    // These read the answer of another agent, which cannot be undefined.
    except: ['src/controllers/homes/shared-path.ts', 'src/integrations/slurm/worker/trial.ts'],
  },
  {
    name: 'a check for a loopback address in a controller',
    pattern: /isOnLoopback\(|isLoopbackAddress/,
    sample: 'if (isOnLoopback(view)) return [];',
    instead: 'Definition.needsNetwork',
    files: controllers,
  },
  {
    name: 'several variables from one list',
    pattern: /(const|let) \[\w+(, \w+)+\] = \[(?!\.\.\.)[^;]*\];/,
    sample: 'const [a, b] = [x, await y];',
    instead: 'one statement for each',
  },
  {
    name: 'a coined name',
    pattern: /\b(isRestless|Ration|Subject|Slot)\b|(function|const) isServing\b/,
    sample: 'isRestless: () => true',
    instead: "the field's term",
  },
];

for (const { name, pattern, sample, instead, files = sources, except = [] } of oldForms)
  test(`the code has no case of ${name}`, () => {
    assert.match(sample, pattern);
    assert.ok(files.length > 100);
    const found = files.filter(file => !except.includes(file) && pattern.test(read(file)));
    assert.deepEqual(found, [], `use ${instead}`);
  });

test('each folder with unit tests mirrors one in src', () => {
  const others = /^(compatibility|contract|deploy|harness|tidy|election\/scenarios)$/;
  const folders = new Set(globSync('**/*.test.ts', { cwd: `${root}test/unit` }).map(dirname));
  const strays = [...folders].filter(folder => !others.test(folder) && !existsSync(`${root}src/${folder}`));
  assert.deepEqual(strays, []);
});
