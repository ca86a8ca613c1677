// Runs the tests (CONTRIBUTING.md). No test is ever retried. The exit code is 0 only if at least one test passed and none failed.
// A journey that did not run counts as failed, unless END_BY left no time for it.
import { spawnSync } from 'node:child_process';
import { existsSync, globSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import faultSeconds from './faults/seconds.json' with { type: 'json' };
import { packageFile } from './harness/cluster/installed-package.ts';
import { diskImage, makeImage, missingForDisk } from './harness/disk/image.ts';
import { buildK3s, isBuilt, k3sVersion, missingForBuild, olderK3sVersion } from './harness/k3s/build.ts';
import { buildControlPlane, kubernetesVersion } from './harness/k3s/control-plane.ts';
import { missingRealK3s } from './harness/k3s/package.ts';
import { buildRelease } from './harness/k3s/release.ts';
import { buildKernel, missingForKernel } from './harness/kernel/build.ts';
import { installPackages, isRoot, missingForSystemd } from './harness/lab/requirements.ts';
import { missingForPackage } from './harness/package/requirements.ts';
import { suitePackages } from './harness/packages.ts';
import { lastRelease, packageOf } from './harness/release/former-builds.ts';
import {
  count,
  errors,
  type FileResult,
  killStuckFiles,
  prepare,
  results,
  startFiles,
} from './harness/runner.ts';
import {
  areasOf,
  fileOf,
  journeySecondsMax,
  journeysReplacedBy,
  journeysWithin,
  sliceOf,
} from './harness/slices.ts';
import { changedPaths, commitOf } from './harness/submission.ts';
import { buildTools, missingForTailnet } from './harness/tailnet/tools.ts';

const root = new URL('..', import.meta.url).pathname;
process.chdir(root);

const filesIn = (folder: string) => globSync(`test/${folder}/**/*.test.ts`).sort();
const areasIn = (suite: string) =>
  Object.fromEntries(
    readdirSync(`test/${suite}`, { withFileTypes: true })
      .filter(each => each.isDirectory())
      .map(({ name }) => [name, filesIn(`${suite}/${name}`)]),
  );

type Areas = Readonly<Record<string, readonly string[]>>;

/** The files of each suite, by the names that `--only` takes. */
const suites: Readonly<Record<string, Areas>> = {
  unit: areasIn('unit'),
  e2e: Object.fromEntries(
    filesIn('e2e').map(file => [basename(file, '.test.ts').replace(/^\d+-/, ''), [file]]),
  ),
  faults: { simulation: filesIn('simulation'), ...areasIn('faults') },
  vm: areasIn('vm'),
};

const usage = `usage: node test/run.ts [--suite NAME [--only AREA,AREA] [--slice COMMIT] | [--jobs N] FILE...]
Without arguments, runs the tests of "make test". The suites and their areas are:
${Object.entries(suites)
  .map(([name, areas]) => `  ${name}: ${Object.keys(areas).join(', ')}`)
  .join('\n')}`;

function refuse(problem: string): never {
  console.error(`error: ${problem}\n${usage}`);
  process.exit(2);
}

function parseCommandLine() {
  const options = {
    suite: { type: 'string' },
    only: { type: 'string' },
    slice: { type: 'string' },
    jobs: { type: 'string' },
    help: { type: 'boolean' },
  } as const;
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return refuse((error as Error).message);
  }
}

const listOf = (names: readonly string[]) => names.join(', ') || 'none';

/** Prints and returns the part of a suite whose turn it is at a commit. */
function areasAt(suite: string | undefined, revision: string): Areas {
  if (suite !== 'faults' && suite !== 'e2e') refuse('--slice needs --suite faults or --suite e2e');
  const commit = commitOf(root, revision) ?? refuse(`unknown commit "${revision}"`);
  const changedAreas = areasOf(changedPaths(root, commit, process.env.BASE || undefined));
  const slice = sliceOf(faultSeconds, changedAreas, commit);
  const names = [...slice.changed, ...slice.drawn];
  console.log(`commit ${commit.slice(0, 8)} has changed these areas: ${listOf([...changedAreas].sort())}
their files that run: ${listOf(slice.changed)}
other files that run: ${listOf(slice.drawn)}
left out for time: ${listOf(slice.leftOut)}`);
  if (suite === 'faults') return Object.groupBy(names.map(fileOf), file => basename(dirname(file))) as Areas;
  const replaced = journeysReplacedBy(names, faultSeconds);
  if (replaced.length > 0) console.log(`that slice takes the time of these journeys: ${replaced.join(', ')}`);
  return Object.fromEntries(Object.entries(suites.e2e ?? {}).filter(([name]) => !replaced.includes(name)));
}

const { values, positionals } = parseCommandLine();
if (values.help) {
  console.log(usage);
  process.exit(0);
}
const { suite, only, slice } = values;
if (suite !== undefined && !Object.hasOwn(suites, suite)) refuse(`unknown suite "${suite}"`);
const areas = slice ? areasAt(suite, slice) : (suites[suite ?? ''] ?? {});
const asked = only ? only.split(',') : Object.keys(areas);
const unknown = asked.find(name => !Object.hasOwn(areas, name));
if (unknown !== undefined) refuse(`unknown area "${unknown}"`);
/** Unix time in seconds by which the journeys must have ended. */
const endByS = Number(process.env.END_BY || Number.POSITIVE_INFINITY);
if (Number.isNaN(endByS)) refuse('invalid value for END_BY: use a Unix time in seconds');
const secondsLeft = () => endByS - Date.now() / 1000;
const missing = positionals.find(file => !existsSync(file));
if (missing !== undefined) refuse(`file not found: ${missing}`);
if (values.jobs !== undefined && positionals.length === 0) refuse('--jobs needs a list of test files');
if (!/^[1-9]\d*$/.test(values.jobs ?? '1'))
  refuse(`invalid value "${values.jobs}" for --jobs: use a positive integer`);

function command(name: string, program: string, args: readonly string[]): void {
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  if (status !== 0) console.log(`${stdout}${stderr}`);
  count(name, status === 0);
}

function staticChecks(): void {
  console.log('\n== static');
  const bin = join(root, 'node_modules/.bin');
  command('format and lint (biome)', join(bin, 'biome'), ['check', '--error-on-warnings']);
  command('type check (tsc)', join(bin, 'tsc'), []);
  command('type check of the web page (tsc)', join(bin, 'tsc'), ['--project', 'src/page']);
  command('protobuf lint (buf)', join(bin, 'buf'), ['lint', 'proto']);
  const lacking = ['shellcheck', 'luacheck', 'pyflakes3'].find(each => spawnSync(each, ['--version']).error);
  if (lacking) results.skipped.push(`scripts: ${lacking} is not installed`);
  else command('scripts (shellcheck, luacheck, pyflakes)', 'deploy/dev/check-scripts', []);
  const fresh = mkdtempSync(join(tmpdir(), 'clusteros-gen-'));
  spawnSync(process.execPath, ['deploy/dev/generate.ts', fresh], { stdio: 'inherit' });
  for (const path of ['src/api/gen', 'docs/config.schema.json'])
    command(`${path} is up to date (npm run gen)`, 'diff', ['-r', join(fresh, path), path]);
  rmSync(fresh, { recursive: true });
}

async function prepareTailnet(): Promise<void> {
  if (missingForTailnet() === undefined)
    await prepare('compile tailscaled and headscale, unless they are cached (takes minutes)', buildTools);
}

/** Compiles k3s for as long as there is still time for its journey. */
async function compileK3s(): Promise<void> {
  if (isBuilt() || missingForBuild() !== '') return;
  const leftMs = Math.ceil((secondsLeft() - journeySecondsMax('kubernetes')) * 1000);
  if (leftMs > 0) {
    const signal = Number.isFinite(leftMs) ? AbortSignal.timeout(leftMs) : undefined;
    await buildK3s(console.log, k3sVersion, signal).catch(error => {
      if (!signal?.aborted) throw error;
    });
  }
  if (!isBuilt()) console.log("the time is up; the next run continues from Go's cache");
}

const needsOlderK3s = areas.k3s?.includes('test/faults/k3s/rolling-upgrade.test.ts');

/** What an area needs to have built. Tests that lack a requirement say so themselves. */
async function prepareArea(area: string): Promise<void> {
  if (area === 'simulation' || missingForSystemd() !== undefined) return;
  if (['install', 'tailnet', 'home', 'fleet'].includes(area)) await prepareTailnet();
  if (
    ['homes', 'home', 'formats', 'people', 'limits', 'used-machine', 'harness', 'kubernetes', 'k3s'].includes(
      area,
    ) &&
    missingForKernel() === undefined
  )
    await prepare('compile the kernel, unless it is cached', () => buildKernel(console.log));
  if (['upgrade', 'formats'].includes(area))
    await prepare(`build the package of ${lastRelease.version}, unless it is cached`, () =>
      packageOf(lastRelease.commit),
    );
  if (area === 'kubernetes') await prepare('compile k3s, unless it is cached', compileK3s);
  if (area === 'k3s' && missingForBuild() === '')
    for (const version of [k3sVersion, ...(needsOlderK3s ? [olderK3sVersion] : [])])
      await prepare(`compile k3s ${version}, unless it is cached`, () => buildK3s(console.log, version));
  if (area === 'k3s' && areas.k3s?.includes('test/faults/k3s/newest-api.test.ts') && missingForBuild() === '')
    await prepare(`compile Kubernetes ${kubernetesVersion}, unless it is cached`, () =>
      buildControlPlane(console.log),
    );
  if (['kubernetes', 'k3s'].includes(area) && missingRealK3s() === undefined)
    await prepare('pack k3s with real containers, unless it is cached', () => buildRelease(console.log));
  if (area === 'disk' && missingForDisk() === undefined) {
    // Set this even if the build fails, so that the tests report a missing image instead of building it again.
    process.env.CLUSTEROS_TEST_DISK = diskImage;
    await prepare('build the disk image', makeImage);
  }
}

/** The simulator has three long files, which must overlap to keep two cores busy until the end. */
const simulationsAtOnce = 3;

async function runQuickTests(): Promise<void> {
  process.env.TEST_SEEDS ??= '1';
  // The simulator runs at the lowest priority, and uses the processors while the other tests are waiting.
  const finishSimulation = startFiles('simulation', filesIn('simulation'), simulationsAtOnce);
  // The checks block this process, so let it start the first files now.
  await sleep(500);
  staticChecks();
  const finishDemo = startFiles('one cluster', ['test/faults/operations/demo.test.ts'], 1);
  await startFiles('unit', filesIn('unit'), 2)();
  await finishDemo();
  await finishSimulation();
}

/** These journeys mostly wait, so two run at once. The longest come first, so that the last ones end together. */
const lightJourneys = ['upgrade', 'install', 'config-and-api', 'attacks', 'power-cuts', 'restores'];

/** The areas in the order in which they run. Most run one file at a time, because a cluster can use all cores. */
function batches(): readonly { readonly names: readonly string[]; readonly filesAtOnce: number }[] {
  const light = suite === 'e2e' ? lightJourneys.filter(each => asked.includes(each)) : [];
  // Compiling k3s may take all the time that is left.
  const isLast = (area: string) => Number(area === 'kubernetes');
  const others = asked
    .filter(area => !light.includes(area))
    .toSorted((a, b) => isLast(a) - isLast(b))
    .map(area => ({ names: [area], filesAtOnce: area === 'simulation' ? simulationsAtOnce : 1 }));
  return light.length > 0 ? [{ names: light, filesAtOnce: 2 }, ...others] : others;
}

/** Returns the line of an area for the summary, and counts a journey that did not run as failed. */
function judge(area: string, files: readonly FileResult[]): string {
  const time = `${area} (${files.reduce((sum, { seconds }) => sum + seconds, 0)} s)`;
  if (files.some(each => each.hasFailed)) return `FAILED   ${time}`;
  if (files.some(({ passed, skipped }) => passed > 0 && (suite !== 'e2e' || skipped === 0)))
    return `PASSED   ${time}`;
  if (suite === 'e2e') count(`the journey ${area} did not run`, false);
  return `NOT RUN  ${area}`;
}

/** Prints a line for each area at the end. */
async function runAreas(): Promise<void> {
  if (suite !== 'vm' && missingForPackage() === undefined)
    await prepare('build the package', () => {
      process.env.CLUSTEROS_TEST_PACKAGE = packageFile();
    });
  const lines = new Map(asked.map(area => [area, '']));
  for (const batch of batches()) {
    const { filesAtOnce } = batch;
    const inTime = (all: readonly string[]) =>
      suite === 'e2e' ? journeysWithin(secondsLeft(), all, filesAtOnce) : all;
    // On a cold machine, CI compiles k3s only once, last, and for as long as there is time.
    if (batch.names.includes('k3s') && Number.isFinite(endByS) && !isBuilt()) {
      lines.set('k3s', 'NOT RUN  k3s (it is not compiled yet)');
      continue;
    }
    const prepared = inTime(batch.names);
    for (const area of prepared) {
      const { failed } = results;
      await prepareArea(area);
      if (results.failed > failed) lines.set(area, `FAILED   ${area} (its build)`);
    }
    // The builds may have used up the time.
    const names = inTime(prepared);
    for (const area of batch.names.filter(each => !names.includes(each)))
      lines.set(area, lines.get(area) || `NOT RUN  ${area} (it could end after END_BY)`);
    if (names.length === 0) continue;
    const ended = await startFiles(
      names.join(', '),
      names.flatMap(area => areas[area] ?? []),
      filesAtOnce,
    )();
    for (const area of names) {
      const own = ended.filter(({ file }) => areas[area]?.includes(file));
      lines.set(area, lines.get(area) || judge(area, own));
    }
  }
  console.log(`\n${[...lines.values()].join('\n')}`);
}

// Without this cache, each test file strips the types from the same sources again. The launchers in bin/ use the same folder.
process.env.NODE_COMPILE_CACHE ??= join(root, 'node_modules/.cache/compile');
const startedAt = Date.now();
killStuckFiles();
if (positionals.length > 0) await startFiles('files', positionals, Number(values.jobs ?? 1))();
else if (suite === 'unit')
  await startFiles(
    'unit',
    asked.flatMap(area => areas[area] ?? []),
    2,
  )();
else {
  if (isRoot()) installPackages('these tests', suitePackages[suite ?? 'quick'] ?? []);
  await (suite === undefined ? runQuickTests() : runAreas());
}

const { passed, failed, skipped } = results;
console.log(`\nfinished in ${Math.round((Date.now() - startedAt) / 1000)} s`);
for (const each of skipped) console.log(`skipped: ${each}`);
for (const each of errors) console.log(each);
console.log(`${passed} passed, ${failed} failed, ${skipped.length} skipped`);
process.exit(failed === 0 && passed > 0 ? 0 : 1);
