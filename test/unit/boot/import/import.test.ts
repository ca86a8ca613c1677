// Tests the import from the settings partition to the machine. A file is installed before it is wiped, a file with an error stays on the
// partition, and an interruption at any point leads to the same result. The partition is a real folder, and the machine is a fake.
import assert from 'node:assert/strict';
import {
  existsSync,
  linkSync,
  mkdirSync,
  mkdtempDisposableSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { importSettings } from '../../../../src/boot/import/import.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { publicKey } from './public-key.ts';

const key = Buffer.alloc(32, 7).toString('base64');
const otherKey = Buffer.alloc(32, 8).toString('base64');
const [ada, bob] = [`${publicKey(1)} ada@laptop`, `${publicKey(2)} bob`];
const wifi = 'WIFI_COUNTRY=DE\nWIFI_SSID=Lab\nWIFI_KEY=canary passphrase\n';
const tailscale = 'TAILSCALE_AUTHKEY=tskey-auth-canary\n';

/** A USB stick and the machine that boots from it. */
class Stick {
  readonly folder = mkdtempSync(join(tmpdir(), 'clusteros-stick-'));
  readonly machine = new MemoryHost();
  /** Number of changes until the power fails. */
  changesLeft = Number.POSITIVE_INFINITY;

  constructor() {
    this.machine.programs.set('node-agent', (args, host) => {
      const text = host.text(args[args.indexOf('--config') + 1] ?? '');
      return text.startsWith('name: ')
        ? {}
        : { exitCode: 2, stderr: `error: unknown setting canary in node.yaml: run "node-agent info"` };
    });
  }

  put(name: string, content: string | Uint8Array): void {
    writeFileSync(join(this.folder, name), content);
  }
  get names(): string[] {
    return readdirSync(this.folder).sort();
  }
  text(name: string): string {
    const path = join(this.folder, name);
    return existsSync(path) ? readFileSync(path, 'utf8') : '';
  }
  modeOf(path: string): string | undefined {
    return this.machine.files.get(path)?.mode.toString(8);
  }

  /** Imports the files. Resolves with the changes, and with the names of the files that stay on the stick. */
  async boot() {
    const changes: string[] = [];
    const { refused, unknown } = await importSettings(this.machine, this.folder, async (what, change) => {
      if (this.changesLeft === 0) throw new Error('no power');
      this.changesLeft -= 1;
      await change();
      changes.push(what);
    });
    return { changes, refused, unknown };
  }
}

function withStick(title: string, work: (stick: Stick) => Promise<void>): void {
  test(title, async () => {
    const stick = new Stick();
    try {
      await work(stick);
    } finally {
      rmSync(stick.folder, { recursive: true });
    }
  });
}

const installed = {
  '/etc/clusteros/cluster.key': `${key}\n`,
  '/etc/clusteros/tailscale.env': tailscale,
  '/etc/clusteros/wifi.env': wifi,
  '/root/.ssh/authorized_keys': `${ada}\n`,
  '/etc/clusteros/node.yaml': 'name: atlas\n',
};

function fill(stick: Stick): void {
  stick.put('README.txt', 'instructions');
  stick.put('CLUSTER.KEY', `${key}\r\n`);
  stick.put('tailscale.env.txt', `\ufeff${tailscale.replaceAll('\n', '\r\n')}`);
  stick.put('wifi.env', Buffer.from(`\ufeff${wifi}`, 'utf16le'));
  stick.put('authorized_keys', ada);
  stick.put('node.yaml', 'name: atlas');
  stick.put('._cluster.key', 'canary of macOS');
  mkdirSync(join(stick.folder, 'System Volume Information'));
}

function isTaken(stick: Stick): void {
  for (const [path, text] of Object.entries(installed)) {
    assert.equal(stick.machine.text(path), text, path);
    assert.equal(stick.modeOf(path), '600', path);
  }
  assert.deepEqual(stick.names, ['._cluster.key', 'README.txt', 'System Volume Information', 'TAKEN.txt']);
}

withStick(
  'all files are installed so that only root can read them, and wiped from the stick',
  async stick => {
    fill(stick);
    // These hard links make the data readable after the files have been deleted, to check that it was overwritten.
    using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-witness-'));
    const witness = temporary.path;
    for (const name of ['CLUSTER.KEY', 'wifi.env']) linkSync(join(stick.folder, name), join(witness, name));
    const { refused, unknown } = await stick.boot();
    assert.deepEqual([refused, unknown], [[], []]);
    isTaken(stick);
    for (const name of readdirSync(witness)) {
      const bytes = readFileSync(join(witness, name));
      assert.ok(bytes.length >= 4096 && bytes.every(byte => byte === 0), name);
    }
    assert.match(
      stick.text('TAKEN.txt'),
      /\d{4}-\d\d-\d\d \d\d:\d\d UTC {2}CLUSTER\.KEY: installed as \/etc\/clusteros\/cluster\.key\r\n/,
    );
    assert.doesNotMatch(stick.text('TAKEN.txt'), /canary|BwcH/);
    // Temporary files in /run are removed.
    assert.deepEqual(
      [...stick.machine.files.keys()].filter(path => path.startsWith('/run')),
      [],
    );
  },
);

withStick('if there are no new files, nothing is written', async stick => {
  stick.put('README.txt', 'instructions');
  assert.deepEqual((await stick.boot()).changes, []);
  fill(stick);
  await stick.boot();
  assert.deepEqual((await stick.boot()).changes, []);
});

withStick('a file with an error stays on the stick, and the other files are imported', async stick => {
  fill(stick);
  stick.put('wifi.env', 'WIFI_SSID=Lab\nWIFI_KEY=canary\n');
  stick.put('node.yaml', 'canary: 1\n');
  stick.put('notes.docx', 'canary');
  const { refused, unknown } = await stick.boot();
  assert.deepEqual(
    refused.map(({ name }) => name),
    ['node.yaml', 'wifi.env'],
  );
  assert.deepEqual(unknown, ['notes.docx']);
  assert.equal(stick.text('wifi.env'), 'WIFI_SSID=Lab\nWIFI_KEY=canary\n');
  assert.equal(stick.machine.text('/etc/clusteros/wifi.env'), '');
  assert.equal(stick.machine.text('/etc/clusteros/cluster.key'), `${key}\n`);
  const problems = stick.text('PROBLEMS.txt');
  assert.match(
    problems,
    /wifi\.env: line 2: WIFI_KEY must be a passphrase.*\r\n {2}what to do: correct the value of WIFI_KEY/,
  );
  assert.match(problems, /files were ignored[\s\S]*notes\.docx/);
  assert.doesNotMatch(problems.replace('setting canary', ''), /canary/);
  // The next boot finds the same problems, and does not write to the stick again.
  assert.deepEqual((await stick.boot()).changes, []);
  stick.put('wifi.env', wifi);
  stick.put('node.yaml', 'name: atlas\n');
  rmSync(join(stick.folder, 'notes.docx'));
  await stick.boot();
  isTaken(stick);
});

withStick(
  'a different cluster key is refused, and a key that the machine already has is wiped',
  async stick => {
    stick.machine.put('/etc/clusteros/cluster.key', key);
    stick.put('cluster.key', otherKey);
    const [refused] = (await stick.boot()).refused;
    assert.match(
      `${refused?.why} ${refused?.fix}`,
      /differs from the cluster key that this machine already has.*clusterctl member remove/,
    );
    assert.equal(stick.machine.text('/etc/clusteros/cluster.key'), key);
    assert.deepEqual(stick.names, ['PROBLEMS.txt', 'cluster.key']);
    stick.put('cluster.key', `${key}\n`);
    await stick.boot();
    assert.deepEqual(stick.names, ['TAKEN.txt']);
    assert.match(stick.text('TAKEN.txt'), /cluster\.key: already installed as/);
  },
);

withStick('new SSH keys are added to the existing ones, without duplicates', async stick => {
  stick.machine.put('/root/.ssh/authorized_keys', `# by hand\n${ada}`);
  stick.put('authorized_keys', `${ada}\r\n${bob}\r\n${bob} again\r\n`);
  await stick.boot();
  assert.equal(stick.machine.text('/root/.ssh/authorized_keys'), `# by hand\n${ada}\n${bob}\n`);
  assert.equal(stick.modeOf('/root/.ssh/authorized_keys'), '600');
});

withStick('two versions of the same settings file are both refused', async stick => {
  stick.put('cluster.key', key);
  stick.put('cluster.key.txt', otherKey);
  const { refused } = await stick.boot();
  assert.equal(refused.length, 2);
  assert.deepEqual(stick.names, ['PROBLEMS.txt', 'cluster.key', 'cluster.key.txt']);
});

withStick('if the agent cannot check node.yaml, the file stays on the stick', async stick => {
  stick.machine.programs.delete('node-agent');
  stick.put('node.yaml', 'name: atlas\n');
  assert.match((await stick.boot()).refused[0]?.why ?? '', /cannot be checked.*127/);
  assert.ok(stick.names.includes('node.yaml'));
});

test('after an interruption at any change, the next run completes the import, and no file is lost', async () => {
  let cuts = 0;
  for (let allowed = 0; ; allowed += 1) {
    const stick = new Stick();
    try {
      fill(stick);
      stick.changesLeft = allowed;
      const end = await stick.boot().then(
        () => 'done',
        () => 'cut',
      );
      for (const [path, text] of Object.entries(installed)) {
        const kind = path.split('/').at(-1) ?? '';
        const isThere = stick.names.some(name => [kind, `${kind}.txt`].includes(name.toLowerCase()));
        assert.ok(isThere || stick.machine.text(path) === text, `${kind} after ${allowed} changes`);
      }
      stick.changesLeft = Number.POSITIVE_INFINITY;
      await stick.boot();
      await stick.boot();
      // An interrupted run may not have written its report.
      if (!stick.names.includes('TAKEN.txt')) stick.put('TAKEN.txt', '');
      isTaken(stick);
      if (end === 'done') break;
      cuts += 1;
    } finally {
      rmSync(stick.folder, { recursive: true });
    }
  }
  assert.ok(cuts >= 12, `${cuts} cuts`);
});

withStick(
  'after a power failure, a partly overwritten file and the free space are overwritten, and never read',
  async stick => {
    stick.put('clusteros-wipe-cluster.key', Buffer.concat([Buffer.alloc(10), Buffer.from(key.slice(10))]));
    stick.changesLeft = 1;
    await assert.rejects(stick.boot(), /no power/);
    assert.deepEqual(stick.names, ['clusteros-wipe-rest']);
    stick.changesLeft = 1;
    assert.deepEqual(await stick.boot(), {
      changes: ['overwrite the free space of the partition'],
      refused: [],
      unknown: [],
    });
    assert.deepEqual(stick.names, []);
  },
);

withStick('a file that cannot be read does not prevent the import of the others', async stick => {
  fill(stick);
  rmSync(join(stick.folder, 'CLUSTER.KEY'));
  symlinkSync('/nowhere', join(stick.folder, 'cluster.key'));
  const { refused } = await stick.boot();
  assert.deepEqual(
    refused.map(({ name, why }) => `${name} ${why}`),
    ['cluster.key cannot be read'],
  );
  assert.equal(stick.machine.text('/etc/clusteros/wifi.env'), wifi);
  assert.ok(!stick.names.includes('wifi.env'));
});
