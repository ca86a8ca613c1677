// Checks the rules in ARCHITECTURE.md: which folder may import which, and that the cores use no clock, randomness or I/O.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

const root = new URL('../../../', import.meta.url).pathname;
const read = (file: string) => readFileSync(`${root}${file}`, 'utf8');
const sources = globSync('src/**/*.ts', { cwd: root }).filter(file => !file.startsWith('src/api/gen/'));

interface Rule {
  /** Other folders in src from which this folder may import. */
  readonly folders: readonly string[];
  readonly why: string;
}

const rules: Readonly<Record<string, Rule>> = {
  membership: {
    folders: [],
    why: 'a core depends on no other folder, so that it also runs in the simulator',
  },
  election: { folders: [], why: 'a core depends on no other folder, so that it also runs in the simulator' },
  api: { folders: [], why: 'clients must not depend on the daemon' },
  integrations: {
    folders: [],
    why: 'integrations get a view and a host, and never call the agent',
  },
  agent: {
    folders: ['membership', 'election', 'integrations', 'api'],
    why: 'the agent connects the other parts',
  },
  cli: {
    folders: ['api', 'setup'],
    why: 'clusterctl is a thin client of the API, once the machine has an agent',
  },
  setup: {
    folders: ['agent', 'boot', 'election', 'integrations', 'api'],
    why: 'it prepares a machine for its agent',
  },
  page: { folders: ['api'], why: 'it runs in a browser, and imports only types' },
  boot: { folders: ['integrations', 'api'], why: 'boot programs run before or without an agent' },
};

/** Files that store the data of the two cores. They may use Node modules and packages. */
const stores = new Set(['src/membership/table-store.ts', 'src/election/log-store.ts']);
/** The only files in src/integrations that may use processes, files and sockets. */
const doors = new Set([
  'src/host/child-process.ts',
  'src/host/host.ts',
  'src/host/safe-paths.ts',
  'src/integrations/k3s/api/kube-client.ts',
  'src/agent/replication/disk.ts',
  'src/integrations/tailscale/local-api.ts',
  'src/integrations/tailscale/auth-key.ts',
]);
/** Modules without side effects, which the cores may use too. */
const pure = new Set(['node:zlib', 'zod']);
const banned =
  /\b(Date|Math\.random|performance|setTimeout|setInterval|setImmediate|process|crypto|async|await|Promise)\b/;

function importsOf(text: string): string[] {
  return [...text.matchAll(/(?:from|import\()\s*'([^']+)'|import '([^']+)'/g)].map(
    match => match[1] ?? match[2] ?? '',
  );
}

/** Removes comments and strings, in which the banned words are harmless. */
function codeOf(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\/|\/\/.*|'(?:[^'\\\n]|\\.)*'|`[^`]*`/g, '');
}

test('the source files are found', () => {
  assert.ok(sources.length > 40, `only ${sources.length} files were found`);
});

test('each folder imports only from the folders that it may use', () => {
  for (const file of sources) {
    const folder = file.split('/')[1] ?? '';
    const rule = rules[folder];
    assert.ok(rule, `${file}: src/${folder} has no rule: add it to ARCHITECTURE.md and to this test`);
    for (const imported of importsOf(read(file))) {
      // Every folder may read the version from package.json.
      if (!imported.startsWith('.') || imported === '../../package.json') continue;
      const target = new URL(imported, `file:///${file}`).pathname.slice(1).split('/')[1] ?? '';
      const allowed: boolean = target === folder || rule.folders.includes(target);
      assert.ok(
        allowed,
        `${file} imports from src/${target}, which src/${folder} must not do, because ${rule.why}`,
      );
    }
  }
});

test('the cores use no Node modules, packages, clocks or random numbers', () => {
  for (const file of sources) {
    const core = file.startsWith('src/membership/') || file.startsWith('src/election/');
    if (!core || stores.has(file)) continue;
    const text = read(file);
    for (const imported of importsOf(text)) {
      assert.ok(
        imported.startsWith('.') || pure.has(imported),
        `${file} imports ${imported}: a core is pure and returns its effects as values`,
      );
    }
    const [found] = banned.exec(codeOf(text)) ?? [];
    assert.equal(
      found,
      undefined,
      `${file} uses ${found}: pass time and random numbers to a core as arguments`,
    );
  }
});

test('only a few files of the integrations use processes, files and sockets directly', () => {
  for (const file of sources) {
    if (!file.startsWith('src/integrations/') || doors.has(file)) continue;
    for (const imported of importsOf(read(file))) {
      const closed = /^node:(child_process|fs|net|http|https|os)|^node:fs\/promises/.test(imported);
      assert.ok(!closed, `${file} imports ${imported}: use Host, which has a fake for tests`);
    }
  }
});

test('the agent starts processes in one place, and changes their UID only with setpriv', () => {
  const ofAgent = sources.filter(file => /^src\/(agent|api|election|integrations|membership)\//.test(file));
  assert.deepEqual(
    ofAgent.filter(file => importsOf(read(file)).includes('node:child_process')).sort(),
    // `node-agent wifi` opens no database.
    ['src/agent/commands/wifi.ts', 'src/host/child-process.ts'],
    "use runChild: any other child inherits the descriptors of the agent's databases",
  );
  assert.deepEqual(
    ofAgent.filter(file => /(run\(|\[)\s*'(runuser|su)'/.test(read(file))),
    [],
    "use setpriv: only then does runChild withhold the agent's environment",
  );
});

test('no file has a default export or a name such as utils', () => {
  for (const file of sources) {
    assert.ok(!/^export default/m.test(read(file)), `${file} has a default export: use a named export`);
    assert.ok(
      !/(utils?|helpers?|common|manager)\b/.test(file),
      `${file}: choose a name that says what the file does`,
    );
  }
});

test('every file starts with a comment that says what it does', () => {
  for (const file of sources) {
    assert.match(
      read(file),
      /^(#!.*\n)?\/\/ \S/,
      `${file} does not start with a comment that says what it does`,
    );
  }
});

/** Maps each file and folder directly in `place` to the others that it imports. */
function roomsOf(place: string): Map<string, Set<string>> {
  const room = (file: string) =>
    file.startsWith(`${place}/`) ? file.slice(place.length + 1).split('/')[0] : undefined;
  const rooms = new Map<string, Set<string>>();
  for (const file of sources) {
    const from = room(file);
    if (from === undefined) continue;
    const imported = rooms.get(from) ?? new Set();
    rooms.set(from, imported);
    for (const name of importsOf(read(file))) {
      if (!name.startsWith('.')) continue;
      const to = room(new URL(name, `file:///${file}`).pathname.slice(1));
      if (to !== undefined && to !== from) imported.add(to);
    }
  }
  return rooms;
}

for (const place of [
  'src/agent',
  'src/boot',
  'src/integrations',
  'src/integrations/slurm',
  'src/integrations/k3s',
])
  test(`the folders in ${place} have no circular imports`, () => {
    const rooms = roomsOf(place);
    // Repeatedly remove the folders that import none of the remaining folders. If any are left, there is a circular import.
    for (let isChanged = true; isChanged; ) {
      isChanged = false;
      for (const [name, imported] of rooms)
        if ([...imported].every(each => !rooms.has(each))) isChanged = rooms.delete(name);
    }
    assert.deepEqual([...rooms.keys()], []);
  });
