// Checks that the tests detect deliberate bugs. Applies each bug to a copy of the source, and runs the scenario or script that must detect
// it. The exit code is 1 if a bug is not detected.
// usage: node test/simulation/mutants.ts [WORD...]   only mutants whose name contains one of the words
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { mutants } from './mutant-list.ts';
import { placesOf, unwrap } from './mutant-places.ts';

const root = new URL('../..', import.meta.url).pathname;
const words = process.argv.slice(2);
const chosen = mutants.filter(({ name }) => words.length === 0 || words.some(word => name.includes(word)));
if (chosen.length === 0) {
  console.error(
    `error: no deliberate bug has a name with "${words.join('" or "')}": see test/simulation/mutant-list.ts`,
  );
  process.exit(2);
}
const seeds = 25;
const timeoutMs = 900_000;
let caught = 0;

/** Runs Node.js in `folder`, and stops it at the first line of output that matches `failure`. */
async function outcomeOf(args: readonly string[], folder: string, failure: RegExp) {
  const child = spawn(process.execPath, args, {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'ignore'],
    timeout: timeoutMs,
  });
  const exited = once(child, 'exit');
  let isCaught = false;
  for await (const line of createInterface(child.stdout)) {
    isCaught = failure.test(line);
    if (isCaught) break;
  }
  const hasTimedOut = child.killed;
  child.kill();
  await exited;
  if (isCaught) return 'detected by';
  return hasTimedOut ? 'TIMED OUT in' : 'NOT detected by';
}

for (const mutant of chosen) {
  const copy = mkdtempSync(join(tmpdir(), 'clusteros-mutant-'));
  try {
    for (const part of ['src', 'test', 'proto', 'package.json', 'tsconfig.json'])
      cpSync(join(root, part), join(copy, part), { recursive: true });
    symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
    unwrap(copy, [mutant.file]);
    const path = join(copy, mutant.file);
    const text = readFileSync(path, 'utf8');
    const [place] = placesOf(text, mutant.from);
    if (!place) throw new Error(`the code to replace for "${mutant.name}" is not in ${mutant.file}`);
    writeFileSync(path, text.slice(0, place.index) + mutant.to + text.slice(place.index + place[0].length));
    const args = mutant.caughtBy.endsWith('.txt')
      ? ['--test', 'test/unit/election/scenarios/scenarios.test.ts']
      : ['test/simulation/run.ts', '--scenario', mutant.caughtBy, '--seeds', String(seeds)];
    // Look for a reported failure: if the run could not even start, it has detected nothing.
    const failure =
      mutant.saying === undefined ? /: FAILED:|^✖/m : new RegExp(`: FAILED: .*\\b${mutant.saying}:`, 'm');
    const outcome = await outcomeOf(args, copy, failure);
    const isCaught = outcome === 'detected by';
    if (isCaught) caught += 1;
    console.log(`${isCaught ? '✔' : '✖'} ${outcome} ${mutant.caughtBy}: ${mutant.name}`);
  } finally {
    rmSync(copy, { recursive: true });
  }
}
console.log(`${caught} of ${chosen.length} deliberate bugs were detected`);
process.exitCode = caught === chosen.length ? 0 : 1;
