// Checks that read-only commands cannot erase a disk, because they do not load the only file that writes to a disk.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

const src = new URL('../../../../src/boot/', import.meta.url);
const text = (file: string) => readFileSync(new URL(file, src), 'utf8');

/** Returns all modules that a file imports, directly or indirectly. Ignores dynamic imports. */
function loadedWith(file: URL, found = new Set<string>()): ReadonlySet<string> {
  if (found.has(file.href)) return found;
  found.add(file.href);
  for (const [, path = ''] of readFileSync(file, 'utf8').matchAll(
    /^(?:import|export)\b(?! type)[^;]*? from '(\.[^']+\.ts)'/gm,
  ))
    loadedWith(new URL(path, file), found);
  return found;
}

test('--list, --check-only and --dry-run load nothing that writes to a disk', () => {
  const program = new URL('cluster-os-install.ts', src);
  const loaded = [...loadedWith(program)].map(href => href.replace(src.href, ''));
  assert.ok(loaded.includes('install/inspect.ts'), loaded.join());
  assert.ok(!loaded.includes('install/install.ts'));
  const writers = /'--wipe|'mkfs\.vfat', \[|'mke2fs', \[/;
  assert.match(text('install/install.ts'), writers);
  for (const file of loaded.filter(each => !each.startsWith('file:')))
    assert.doesNotMatch(text(file), writers, file);
});

test('the installation is loaded in one place only, after the program has started itself in a namespace', () => {
  const program = text('cluster-os-install.ts');
  assert.equal(program.match(/import\('\.\/install\/install\.ts'\)/g)?.length, 1);
  assert.match(
    program,
    /if \(writes && [^)]*\(\) === 0 && process\.pid !== 1\) return await runInNamespaces/,
  );
});
