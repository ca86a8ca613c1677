// Runs the tests (CONTRIBUTING.md). No test is ever retried. The exit code is 0 only if at least one test passed and none failed.
import { existsSync, globSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parseArgs } from 'node:util';
import { caches } from './harness/caches.ts';
import { packageFile } from './harness/cluster/installed-package.ts';
import { diskImage, makeImage } from './harness/disk/image.ts';
import { installPackages, isRoot } from './harness/lab/requirements.ts';
import { suitePackages } from './harness/packages.ts';
import { type Group, killStuckFiles, prepare, results, runGroup, runGroups } from './harness/runner.ts';
import { runStaticChecks } from './harness/static-checks.ts';

const root = new URL('..', import.meta.url).pathname;
process.chdir(root);

const byNumber = new Intl.Collator('en', { numeric: true }).compare;
const filesIn = (folder: string) => globSync(`test/${folder}/**/*.test.ts`).sort(byNumber);
const byFolder = (suite: string) =>
  Object.fromEntries(
    readdirSync(`test/${suite}`, { withFileTypes: true })
      .filter(each => each.isDirectory())
      .map(({ name }) => [name, filesIn(`${suite}/${name}`)]),
  );
const byFile = (suite: string) =>
  Object.fromEntries(filesIn(suite).map(file => [basename(file, '.test.ts').replace(/^\d+-/, ''), [file]]));

/** The files of each suite, by the names that `--only` takes. */
const suites: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  unit: byFolder('unit'),
  e2e: byFile('e2e'),
  faults: { ...byFolder('faults'), simulation: filesIn('simulation') },
  vm: byFile('vm'),
};

const usage = `usage: node test/run.ts [--suite NAME [--only AREA,AREA] [--except AREA] | FILE...] [--row TEXT]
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
    row: { type: 'string' },
    except: { type: 'string' },
    help: { type: 'boolean' },
  } as const;
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return refuse((error as Error).message);
  }
}

const { values, positionals } = parseCommandLine();
if (values.help) {
  console.log(usage);
  process.exit(0);
}
const { suite, only, except, row } = values;
if (suite !== undefined && !Object.hasOwn(suites, suite)) refuse(`unknown suite "${suite}"`);
const areas = suites[suite ?? ''] ?? {};
const asked = (only ? only.split(',') : Object.keys(areas)).filter(name => name !== except);
const unknown = [...asked, except].find(name => name && !Object.hasOwn(areas, name));
if (unknown !== undefined) refuse(`unknown area "${unknown}"`);
const missing = positionals.find(file => !existsSync(file));
if (missing !== undefined) refuse(`file not found: ${missing}`);
if (row && suite === 'e2e') refuse('the steps of a journey cannot run alone');

/** Unit tests also wait, so there are more of them than cores. */
const unitFilesAtOnce = 4;

async function runQuickTests(): Promise<string[]> {
  process.env.SEEDS = 'quick';
  const groups = [
    { name: 'demo', files: ['test/faults/harness/demo.test.ts'] },
    { name: 'unit', files: filesIn('unit'), filesAtOnce: unitFilesAtOnce },
    { name: 'simulation', files: filesIn('simulation') },
  ];
  const [lines] = await Promise.all([Promise.all(groups.map(runGroup)), runStaticChecks()]);
  return lines;
}

/** Resolves with the areas whose caches could be filled. */
async function fillCaches(): Promise<string[]> {
  let ready = asked;
  for (const [name, { neededBy, fill }] of Object.entries(caches))
    if (ready.some(area => neededBy.includes(area)) && !(await prepare(`cache: ${name}`, fill)))
      ready = ready.filter(area => !neededBy.includes(area));
  return ready;
}

async function runAreas(): Promise<string[]> {
  const isBuilt =
    suite === 'vm'
      ? await prepare('build the disk image', () => {
          makeImage();
          process.env.CLUSTEROS_TEST_DISK = diskImage;
        })
      : only === 'simulation' ||
        (await prepare('build the package', () => {
          process.env.CLUSTEROS_TEST_PACKAGE = packageFile();
        }));
  if (!isBuilt) return [];
  const ready = suite === 'vm' ? asked : await fillCaches();
  // Hosts with their own kernels are slow, so their areas come first, and run beside the others instead of beside each other.
  const isSlow = (area: string) => Number(caches.kernel?.neededBy.includes(area));
  const groups = ready
    .toSorted((a, b) => isSlow(b) - isSlow(a))
    .map(name => ({ name, files: areas[name] ?? [], isRequired: true, row }));
  // A cluster waits about half of the time. An emulated machine never does, and neither do thirty members.
  const needsAllCores = ({ name }: Group) => suite === 'vm' || name === 'thirty';
  const lines = await runGroups(
    groups.filter(each => !needsAllCores(each)),
    2,
  );
  return [...lines, ...(await runGroups(groups.filter(needsAllCores), 1))];
}

async function runAsked(): Promise<string[]> {
  if (positionals.length > 0) return [await runGroup({ name: 'test', files: positionals, row })];
  if (suite === 'unit') {
    const files = asked.flatMap(area => areas[area] ?? []);
    return [await runGroup({ name: 'unit', files, filesAtOnce: unitFilesAtOnce, row })];
  }
  if (isRoot()) installPackages('these tests', suitePackages[suite ?? 'quick'] ?? []);
  return await (suite === undefined ? runQuickTests() : runAreas());
}

// Without this cache, each test file strips the types from the same sources again. The launchers in bin/ use the same folder.
process.env.NODE_COMPILE_CACHE ??= join(root, 'node_modules/.cache/compile');
killStuckFiles();
const lines = await runAsked();

const { passed, errors, skipped } = results;
console.log(['', ...errors, ...skipped.map(each => `skipped: ${each}`), ...lines].join('\n'));
console.log(
  `${passed} passed, ${errors.length} failed, ${skipped.length} skipped in ${Math.round(process.uptime())} s`,
);
process.exitCode = errors.length === 0 && passed > 0 ? 0 : 1;
