// Checks the rules in ARCHITECTURE.md: which folder may import which, and that the cores use no clock, randomness or I/O.
import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { test } from 'node:test';

const root = new URL('../../../', import.meta.url).pathname;
const read = (file: string) => readFileSync(`${root}${file}`, 'utf8');
const sources = globSync('src/**/*.{ts,tsx}', { cwd: root }).filter(file => !file.startsWith('src/api/gen/'));

interface Rule {
  /** Other folders in src from which this folder may import. */
  readonly folders: readonly string[];
  readonly why: string;
}

const rules: Readonly<Record<string, Rule>> = {
  model: { folders: [], why: 'everybody may import the model' },
  membership: { folders: ['model'], why: 'a core also runs in the simulator' },
  election: { folders: ['model'], why: 'a core also runs in the simulator' },
  api: { folders: [], why: 'clients must not depend on the daemon' },
  host: { folders: ['model'], why: 'it knows this machine, and none of its users' },
  reconcile: { folders: ['model', 'host'], why: 'it is the same for all controllers' },
  integrations: {
    folders: ['model', 'host', 'reconcile'],
    why: 'an integration knows its outside system, and not who uses it',
  },
  controllers: {
    folders: ['model', 'host', 'reconcile', 'integrations'],
    why: 'a controller gets a view and a host, and never calls the agent',
  },
  operations: {
    folders: ['model', 'host', 'reconcile', 'integrations'],
    why: 'an operation reaches the controllers through the model',
  },
  tasks: {
    folders: ['model', 'host', 'integrations'],
    why: 'a task gets all that it needs as its input, and runs without the agent',
  },
  jobs: { folders: ['model', 'host'], why: 'it runs as the user, without the agent' },
  agent: {
    folders: [
      'tasks',
      'jobs',
      'model',
      'membership',
      'election',
      'api',
      'host',
      'reconcile',
      'integrations',
      'controllers',
      'operations',
    ],
    why: 'the agent connects the other parts',
  },
  cli: {
    folders: ['model', 'api', 'host', 'setup', 'jobs'],
    why: 'clusterctl is a thin client of the API, once the machine has an agent',
  },
  setup: {
    folders: ['model', 'api', 'host', 'integrations', 'agent', 'boot'],
    why: 'it prepares a machine for its agent',
  },
  page: { folders: ['api'], why: 'it runs in a browser' },
  boot: {
    folders: ['model', 'api', 'host', 'integrations'],
    why: 'boot programs run before or without an agent',
  },
};

/** Files that store the data of the two cores. They may use Node modules and packages. */
const stores = new Set(['src/membership/table-store.ts', 'src/election/log-store.ts']);
/** The clients that speak to an outside system over a socket of their own. */
const clients = new Set([
  'src/integrations/k3s/api/https.ts',
  'src/integrations/k3s/api/webhook-server.ts',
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

/** All imports between the source files, as paths from the root. */
const edges = sources.flatMap(file =>
  importsOf(read(file))
    .filter(name => name.startsWith('.'))
    .map(name => [file, new URL(name, `file:///${file}`).pathname.slice(1)] as const),
);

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
      // This file imports nothing.
      const isFormatting = imported.endsWith('/model/text.ts');
      const allowed: boolean = target === folder || rule.folders.includes(target) || isFormatting;
      assert.ok(
        allowed,
        `${file} imports from src/${target}, which src/${folder} must not do, because ${rule.why}`,
      );
    }
  }
});

test('the model and the cores use no Node modules, packages, clocks or random numbers', () => {
  for (const file of sources) {
    const core = /^src\/(model|membership|election)\//.test(file);
    if (!core || stores.has(file) || file === 'src/model/time-scale.ts') continue;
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

test('controllers learn of each other only through the model', () => {
  const controllerOf = (file: string) => /^src\/controllers\/([^/]+)\//.exec(file)?.[1];
  const direct = edges.filter(
    ([from, to]) => controllerOf(from) && controllerOf(to) && controllerOf(from) !== controllerOf(to),
  );
  assert.deepEqual(direct, []);
});

test('the agent loads the tasks only in their own process', () => {
  assert.deepEqual(
    edges.filter(([from, to]) => to.startsWith('src/tasks/') && !from.startsWith('src/tasks/')),
    [['src/agent/main.ts', 'src/tasks/main.ts']],
  );
});

test('only the model parses stored settings, and all other code gets them as types', () => {
  // A backup has sections of other versions, and passes them on whole.
  const couriers = ['src/agent/handlers/state-backup.ts'];
  const readers = sources.filter(file =>
    /(\]|\bdecided|\.settings\.\w+)\??\.settings\b/.test(codeOf(read(file))),
  );
  assert.deepEqual(readers.filter(file => !file.startsWith('src/model/')).sort(), couriers);
});

test('Raft knows nothing of upgrades or services', () => {
  const named = /^src\/model\/(state\/(?!upgrade|drains)[\w-]+|limits|time-scale)\.ts$/;
  assert.deepEqual(
    edges.filter(
      ([from, to]) => from.startsWith('src/election/') && to.startsWith('src/model/') && !named.test(to),
    ),
    [],
  );
});

test('units are started in one place, and scripts are files that shellcheck reads', () => {
  assert.deepEqual(
    sources.filter(file => read(file).includes("'systemd-run'")),
    ['src/host/systemd.ts'],
  );
  const inline = /.#!\/|'(ba)?sh',\s*\[?'-\w*c',\s*['`]/;
  assert.deepEqual(
    sources.filter(file => inline.test(read(file))),
    [],
  );
});

test('src/host is the only door to the machine', () => {
  for (const file of sources) {
    if (!/^src\/(reconcile|integrations|controllers|operations)\//.test(file) || clients.has(file)) continue;
    for (const imported of importsOf(read(file))) {
      const closed = /^node:(child_process|fs|net|http|https|os)|^node:fs\/promises/.test(imported);
      assert.ok(!closed, `${file} imports ${imported}: use Host, which has a fake for tests`);
    }
  }
});

test('the agent starts processes in one place, and changes their UID only with setpriv', () => {
  const ofAgent = sources.filter(file => !/^src\/(boot|cli|jobs|setup|tasks)\//.test(file));
  assert.deepEqual(
    ofAgent.filter(file => importsOf(read(file)).includes('node:child_process')).sort(),
    // `node-agent wifi` opens no database.
    ['src/agent/commands/wifi.ts'],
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

/** The entries that are in a circle of imports, or import one. */
function circleIn(imports: Map<string, Set<string>>): readonly string[] {
  // Repeatedly remove the entries that import none of the remaining ones.
  for (let isChanged = true; isChanged;) {
    isChanged = false;
    for (const [name, imported] of imports)
      if ([...imported].every(each => !imports.has(each))) isChanged = imports.delete(name);
  }
  return [...imports.keys()];
}

test('the files in src/model have no circular imports', () => {
  const files = sources.filter(file => file.startsWith('src/model/'));
  const importedBy = (file: string) => new Set(edges.flatMap(([from, to]) => (from === file ? to : [])));
  assert.deepEqual(circleIn(new Map(files.map(file => [file, importedBy(file)]))), []);
});

for (const place of [
  'src/agent',
  'src/boot',
  'src/controllers',
  'src/host',
  'src/operations',
  'src/tasks',
  'src/integrations',
  'src/integrations/slurm',
  'src/integrations/k3s',
])
  test(`the folders in ${place} have no circular imports`, () => {
    assert.deepEqual(circleIn(roomsOf(place)), []);
  });
