// Runs the tests. Without arguments, these are the static checks, the unit tests, the simulator with a few seeds, and one real cluster with
// a SLURM job. `--tier NAME,NAME` runs whole tiers, and `--all` runs every tier. Other arguments are paths of test files, which start in
// the given order, `--jobs N` at a time. The exit code is 0 only if at least one test passed and none failed.
import { spawnSync } from 'node:child_process';
import { existsSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { run } from 'node:test';
import { spec } from 'node:test/reporters';
import { parseArgs } from 'node:util';
import { diskImage, makeImage, missingForDisk } from './harness/disk/image.ts';
import { buildK3s, isBuilt, olderK3sVersion } from './harness/k3s/build.ts';
import { isReleaseBuilt } from './harness/k3s/release.ts';
import { installPackages, isRoot } from './harness/lab/requirements.ts';
import { quickPackages, tierPackages } from './harness/packages.ts';
import { buildTools, missingForTailnet } from './harness/tailnet/tools.ts';

const root = new URL('..', import.meta.url).pathname;
process.chdir(root);

/** The tiers run in this order. The fast tiers come first, so that they can find mistakes early. */
const tiers = {
  unit: 'test/{tidy,membership,election,agent,integrations,boot,setup,cli,compatibility,contract,deploy,scenarios}/**/*.test.ts',
  simulation: 'test/simulation/**/*.test.ts',
  k3s: 'test/lab/k3s*.test.ts',
  package: 'test/faults/package/**/*.test.ts',
  lab: 'test/lab/!(k3s*).test.ts',
  soak: 'test/faults/soak/*.test.ts',
  health: 'test/faults/health/*.test.ts',
  fleet: 'test/faults/fleet/*.test.ts',
  gpu: 'test/faults/gpu/*.test.ts',
  people: 'test/faults/people/*.test.ts',
  tailnet: 'test/faults/tailnet/**/*.test.ts',
  image: 'test/vm/image/**/*.test.ts',
  disk: 'test/vm/disk/**/*.test.ts',
} as const;

/** The lab for a run without arguments. */
const quickLab = 'test/faults/operations/cluster.test.ts';
/** Number of seeds for each scenario in a run without arguments. */
const quickSeeds = '2';

const usage = `usage: node test/run.ts [--all | --tier NAME,NAME | [--jobs N] FILE...]
tiers: static, ${Object.keys(tiers).join(', ')}; default: a quick selection of tests`;

function refuse(problem: string): never {
  console.error(`error: ${problem}\n${usage}`);
  process.exit(2);
}

function parseCommandLine() {
  const options = {
    tier: { type: 'string' },
    all: { type: 'boolean' },
    jobs: { type: 'string' },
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
const asked = values.all ? ['static', ...Object.keys(tiers)] : values.tier?.split(',');
const unknown = asked?.find(name => name !== 'static' && !Object.hasOwn(tiers, name));
if (unknown !== undefined) refuse(`unknown tier "${unknown}"`);
const missing = positionals.find(file => !existsSync(file));
if (missing !== undefined) refuse(`file not found: ${missing}`);
if (values.jobs !== undefined && positionals.length === 0) refuse('--jobs needs a list of test files');
if (!/^[1-9]\d*$/.test(values.jobs ?? '1'))
  refuse(`invalid value "${values.jobs}" for --jobs: use a positive integer`);

let passed = 0;
let failed = 0;
const skipped: string[] = [];

function count(name: string, ok: boolean): void {
  console.log(`${ok ? '✔' : '✖'} ${name}`);
  if (ok) passed += 1;
  else failed += 1;
}

function command(name: string, program: string, args: readonly string[]): void {
  const { status, stdout, stderr } = spawnSync(program, args, { encoding: 'utf8' });
  if (status !== 0) console.log(`${stdout}${stderr}`);
  count(name, status === 0);
}

/** Installs all missing packages of these tiers at once. Only root can install packages. */
function installForTiers(names: readonly string[]): void {
  const packages = new Set(names.flatMap(name => tierPackages[name] ?? []));
  if (isRoot() && packages.size > 0) installPackages('these tests', [...packages]);
}

function staticChecks(): void {
  console.log('\n== static');
  const bin = join(root, 'node_modules/.bin');
  command('format and lint (biome)', join(bin, 'biome'), ['check', '--error-on-warnings']);
  command('type check (tsc)', join(bin, 'tsc'), []);
  command('type check of the web page (tsc)', join(bin, 'tsc'), ['--project', 'src/page']);
  const fresh = mkdtempSync(join(tmpdir(), 'clusteros-gen-'));
  const gen = JSON.parse(
    spawnSync('npm', ['pkg', 'get', 'scripts.gen'], { encoding: 'utf8' }).stdout,
  ) as string;
  spawnSync('sh', ['-c', gen.replace('--outDir=src/api/gen', `--outDir=${fresh}`)], {
    env: { ...process.env, PATH: `${bin}:${process.env.PATH}` },
  });
  command('generated types match proto/ (npm run gen)', 'diff', ['-r', fresh, 'src/api/gen']);
  rmSync(fresh, { recursive: true });
}

/**
 * Compiles tailscaled and headscale before the tests start, so that the compilation does not count towards their time limits. If it fails,
 * each test is skipped with the reason.
 */
function prepareTailnet(): void {
  if (missingForTailnet() !== undefined) return;
  console.log(
    '\n== compiling tailscaled and headscale if they are missing (takes a few minutes the first time)',
  );
  const at = Date.now();
  try {
    buildTools();
    count(`tailscaled and headscale are ready after ${Math.round((Date.now() - at) / 1000)} s`, true);
  } catch (error) {
    console.log((error as Error).message);
    count('compile tailscaled and headscale', false);
  }
}

/**
 * Compiles k3s, which takes 45 minutes, but only if its tests were requested by name. With `--all`, machines without a compiled k3s skip
 * these tests.
 */
async function prepareK3s(): Promise<void> {
  if (values.all || (isBuilt() && isBuilt(olderK3sVersion))) return;
  console.log('\n== k3s');
  try {
    await buildK3s(line => console.log(line));
    await buildK3s(line => console.log(line), olderK3sVersion);
    count('k3s is built', true);
  } catch (error) {
    console.log((error as Error).message);
    count('build k3s', false);
  }
}

/**
 * Builds the image before the tests start, so that the build does not count towards their time limits. If it fails, each test is skipped
 * with the reason.
 */
function prepareDisk(): void {
  if (missingForDisk() !== undefined) return;
  console.log('\n== building the disk image for the boot tests (takes a minute, or longer the first time)');
  const at = Date.now();
  // Set this even if the build fails, so that the tests report a missing image instead of building it again.
  process.env.CLUSTEROS_TEST_DISK = diskImage;
  try {
    makeImage();
    count(`the disk image is ready after ${Math.round((Date.now() - at) / 1000)} s`, true);
  } catch (error) {
    console.log((error as Error).message);
    count('build the disk image', false);
  }
}

/** Number of slowest files to list after each tier. */
const slowestShown = 5;

/**
 * Time limit for one test file. The longest file installs and boots a machine with each firmware, which took 46 minutes on a busy computer.
 */
const fileLimitMs = 5_400_000;
/** Time that a test file has to exit after SIGTERM. */
const fileGraceMs = 30_000;

/** Kills test files that ignore SIGTERM. A test in an endless loop never handles the signal, and would block all later files. */
function killStuckFiles(): void {
  const seenAt = new Map<number, number>();
  setInterval(() => {
    for (const task of readdirSync('/proc/self/task')) {
      const children = readFileSync(`/proc/self/task/${task}/children`, 'utf8').split(' ').filter(Boolean);
      for (const child of children.map(Number)) {
        const since = seenAt.get(child) ?? Date.now();
        seenAt.set(child, since);
        if (Date.now() - since > fileLimitMs + fileGraceMs) process.kill(child, 'SIGKILL');
      }
    }
  }, 5000).unref();
}

/** Starts running test files. @returns a function that prints their results, and resolves when all files have finished */
function startFiles(name: string, files: readonly string[], concurrency: number): () => Promise<void> {
  const events = run({ files: [...files], concurrency, timeout: fileLimitMs });
  const times: { readonly file: string; readonly seconds: number }[] = [];
  const startedAt = Date.now();
  events.on('test:pass', ({ name: title, skip, details }) => {
    if (details.type === 'suite') return;
    if (skip === undefined) passed += 1;
    else skipped.push(`${title}${typeof skip === 'string' ? `: ${skip}` : ''}`);
  });
  events.on('test:fail', ({ name: title, details }) => {
    if (details.type === 'suite') return;
    failed += 1;
    // The reporter prints errors only after the last file, which can be hours later.
    console.log(`error in "${title}": ${details.error.message}`);
  });
  events.on('test:summary', ({ file: path, duration_ms: ms }) => {
    if (path === undefined) return;
    times.push({ file: relative(root, path), seconds: Math.ceil(ms / 1000) });
  });
  // The reporter keeps the order of the files, so a long file delays the results of the files that run next to it.
  if (name === 'files' && concurrency > 1)
    events.on('test:complete', ({ name: title, details }) => {
      if (files.includes(title))
        console.log(`${title} ended after ${Math.ceil(details.duration_ms / 1000)} s`);
    });
  const report = events.compose(spec);
  return async () => {
    console.log(`\n== ${name}`);
    for await (const text of report) process.stdout.write(String(text));
    const slowest = times.toSorted((a, b) => b.seconds - a.seconds).slice(0, slowestShown);
    const named = slowest.map(({ file, seconds }) => `${file} ${seconds} s`).join(', ');
    console.log(`${name}: ${Math.round((Date.now() - startedAt) / 1000)} s; slowest: ${named}`);
  };
}

/** Skipped if k3s is not built yet, because these tests would first compile k3s, which takes up to 45 minutes. */
const isPodTest = (file: string) => /^test\/disk\/(kubernetes|shares)\.test\.ts$/.test(file);

/**
 * Number of files of a tier that run at the same time. The simulator has three long files, which must overlap to keep two cores busy until
 * the end. Other tiers run one file at a time, because lab hosts, virtual machines and builds can each use all cores.
 */
const filesAtOnce: Readonly<Record<string, number>> = { unit: 2, simulation: 3 };

function startTier(tier: string, pattern: string): () => Promise<void> {
  const found = globSync(pattern);
  const unbuilt = found.filter(file => isPodTest(file) && !isReleaseBuilt());
  for (const file of unbuilt) skipped.push(`${file}: k3s is not built yet; run "make test-pods" to build it`);
  const files = found.filter(file => !unbuilt.includes(file));
  return startFiles(tier, files.sort(), filesAtOnce[tier] ?? 1);
}

async function runQuickTests(): Promise<void> {
  if (isRoot()) installPackages('"make test"', quickPackages);
  staticChecks();
  process.env.TEST_SEEDS ??= quickSeeds;
  // The simulator runs at the lowest priority, and uses the processors while the other tests are waiting.
  const finishSimulation = startTier('simulation', tiers.simulation);
  await startTier('unit', tiers.unit)();
  await startTier('lab', quickLab)();
  await finishSimulation();
}

async function runTiers(names: readonly string[]): Promise<void> {
  installForTiers(names);
  if (names.includes('static')) staticChecks();
  for (const [tier, pattern] of Object.entries(tiers)) {
    if (!names.includes(tier)) continue;
    if (tier === 'k3s') await prepareK3s();
    if (tier === 'tailnet' || tier === 'fleet') prepareTailnet();
    if (tier === 'disk') prepareDisk();
    await startTier(tier, pattern)();
  }
}

// Without this cache, each test file strips the types from the same sources again. The launchers in bin/ use the same folder.
process.env.NODE_COMPILE_CACHE ??= join(root, 'node_modules/.cache/compile');
const startedAt = Date.now();
killStuckFiles();
if (positionals.some(isPodTest)) installForTiers(['disk']);
if (positionals.length > 0) await startFiles('files', positionals, Number(values.jobs ?? 1))();
else await (asked === undefined ? runQuickTests() : runTiers(asked));

console.log(`\nfinished in ${Math.round((Date.now() - startedAt) / 1000)} s`);
for (const each of skipped) console.log(`skipped: ${each}`);
console.log(`${passed} passed, ${failed} failed, ${skipped.length} skipped`);
process.exit(failed === 0 && passed > 0 ? 0 : 1);
