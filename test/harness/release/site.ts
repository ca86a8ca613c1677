// A web server on a lab host, with a release of ClusterOS and with stand-ins for the servers of Debian, k3s and Tailscale.
import { type ChildProcess, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  cpSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempDisposableSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { architectures, ownArchitecture } from '../../../deploy/package/architectures.ts';
import { makeDeb, type Package } from '../../../deploy/package/deb.ts';
import { indexRepository } from '../../../deploy/release/repository.ts';
import { createKey, Signer } from '../../../deploy/release/signer.ts';
import { shipped } from '../../../src/model/shipped.ts';
import { cacheFolder } from '../cache-folder.ts';
import { missingForSoak } from '../cluster/cluster.ts';
import { untilOutput } from '../cluster/observe.ts';
import { must } from '../command.ts';
import { publishApptainer } from '../containers/apptainer.ts';
import type { Host } from '../lab/host.ts';
import { missingFor } from '../lab/requirements.ts';

export const missingForFleet = () =>
  missingForSoak() ?? missingFor({ gpg: 'gnupg', 'apt-ftparchive': 'apt-utils', python3: 'python3' });

const sha256 = (content: string | Buffer) => createHash('sha256').update(content).digest('hex');

export class Site {
  readonly folder = mkdtempSync(join(tmpdir(), 'clusteros-site-'));
  readonly keyFile = createKey(join(this.folder, 'signing.key'));
  readonly signer = new Signer(this.keyFile);
  readonly url: string;
  #server: ChildProcess | undefined;
  #indexedAtMs = 0;

  constructor(ip: string) {
    this.url = `http://${ip}:8000`;
  }

  /** Serves the folder in the network namespace of `host`. */
  async serve(host: Host): Promise<void> {
    this.#server?.kill();
    const server = ['python3', '-m', 'http.server', '--bind', host.ip, '--directory', this.folder, '8000'];
    this.#server = spawn(
      'ip',
      ['netns', 'exec', host.port.namespace, 'setpriv', '--pdeathsig=KILL', ...server],
      { stdio: 'ignore' },
    );
    await untilOutput(host, `curl -s ${this.url}/`, /signing/);
  }

  stop(): void {
    this.#server?.kill();
    this.signer[Symbol.dispose]();
    rmSync(this.folder, { recursive: true });
  }

  /** Returns the settings with which a build takes stand-ins in place of its downloads from GitHub. k3s is only the header of a program. */
  standIns(hasRealApptainer = false) {
    const apptainer = publishApptainer(this.folder, hasRealApptainer);
    for (const [name, { elfMachine }] of Object.entries(architectures)) {
      const [file, head] = [
        name === 'amd64' ? 'k3s' : `k3s-${name}`,
        Buffer.from('\x7fELF\x02\x01'.padEnd(20, '\0')),
      ];
      head.writeUInt16LE(elfMachine, 18);
      for (const { version } of shipped.k3s) {
        const folder = join(this.folder, `v${version}`);
        mkdirSync(folder, { recursive: true });
        writeFileSync(join(folder, file), head);
        writeFileSync(join(folder, `sha256sum-${name}.txt`), `${sha256(head)}  ${file}\n`);
      }
    }
    return {
      K3S_URL: `file://${this.folder}`,
      APPTAINER_URL: `file://${this.folder}`,
      APPTAINER_SHA256: sha256(readFileSync(apptainer)),
      TAILSCALE_URL: `${this.url}/tailscale`,
      SLURM_CACHE: join(cacheFolder, 'slurm'),
    };
  }

  /** Runs the build of `make release`. */
  release(settings: Readonly<Record<string, string>>): string {
    const env = {
      ...this.standIns(),
      URL: `${this.url}/release`,
      OUT: join(this.folder, 'release'),
      SIGNING_KEY: this.keyFile,
      ARCH: ownArchitecture,
      IMAGE: '0',
      SLURM: '0',
      RELEASE: '0',
      ...settings,
    };
    return must(process.execPath, [join(import.meta.dirname, '../../../deploy/release/build.ts')], {
      env,
      timeoutMs: 3_600_000,
    });
  }

  /** Adds packages, or finished package files, to the repository at `path`. */
  publish(
    path: string,
    debs: readonly (string | (Partial<Package> & Pick<Package, 'name'>))[],
    suite = 'trixie',
  ): void {
    const out = join(this.folder, path, 'pool');
    mkdirSync(out, { recursive: true });
    const usual = {
      version: '1',
      architecture: 'all',
      summary: 'a test',
      description: [],
      entries: [],
      scripts: {},
    };
    for (const deb of debs) {
      if (typeof deb === 'string') symlinkSync(deb, join(out, basename(deb).replace('%3a', '.')));
      else
        makeDeb(
          { ...usual, ...deb, fields: { Maintainer: 'test', ...deb.fields } },
          { work: join(this.folder, 'work'), out, epoch: 1, compression: 'zstd' },
        );
    }
    // HTTP's dates have whole seconds, so apt would hear "not modified" about a second index from the same one.
    if (Date.now() - this.#indexedAtMs < 1000) must('sleep', ['1']);
    indexRepository(join(this.folder, path), this.signer, suite);
    this.#indexedAtMs = Date.now();
    writeFileSync(join(this.folder, path, `${suite}.noarmor.gpg`), this.signer.keyring);
  }

  /** Makes a repository the only apt source of a host. */
  useAsMirror(host: Host, path = 'debian'): void {
    host.writeFile('/etc/apt/keyrings/site.gpg', this.signer.keyring);
    host.writeFile(
      '/etc/apt/sources.list',
      `deb [signed-by=/etc/apt/keyrings/site.gpg] ${this.url}/${path} trixie main\n`,
    );
  }

  /** Runs `work` while a file has other content. */
  async withChanged(
    pattern: string,
    change: (content: Buffer) => Buffer | string,
    work: () => Promise<unknown> | undefined,
  ): Promise<void> {
    const [file = pattern] = globSync(join(this.folder, pattern));
    const content = readFileSync(file);
    writeFileSync(file, change(Buffer.from(content)));
    try {
      await work();
    } finally {
      writeFileSync(file, content);
    }
  }
}

/** Downloads the Debian packages that `tree` lacks for `names`, once. Lab hosts cannot reach a mirror. */
export const debianPackages = (tree: string, names: readonly string[]) =>
  download(tree, [tree, ...names], `${tree}/var/lib/dpkg/status`, ['install', ...names]);

/** Downloads the packages that bring a host to the release of `tree`, once. */
export function upgradePackages(tree: string, host: Host): readonly string[] {
  const status = host.readFile('/var/lib/dpkg/status');
  using work = mkdtempDisposableSync(join(tmpdir(), 'dpkg-'));
  writeFileSync(join(work.path, 'status'), status);
  // The stand-ins that other tests have left on the host make no difference.
  const real = status.split('\n\n').filter(each => !each.includes('Maintainer: test\n'));
  const names = real.join('\n').match(/^Package: .*/gm) ?? [];
  return download(tree, [tree, ...names], join(work.path, 'status'), ['full-upgrade']);
}

/** @param key identifies the result in the cache */
function download(tree: string, key: readonly string[], status: string, command: readonly string[]) {
  const folder = join(cacheFolder, 'debian', `pool-${sha256(key.join()).slice(0, 8)}`);
  if (!existsSync(folder)) {
    const work = mkdtempSync(`${folder}-`);
    for (const each of ['lists/partial', 'archives/partial'])
      mkdirSync(join(work, each), { recursive: true });
    cpSync(`${tree}/etc/apt/trusted.gpg.d`, `${work}/keys`, { recursive: true });
    const places = [
      `Etc::SourceList=${tree}/etc/apt/sources.list`,
      'Etc::SourceParts=-',
      `Etc::TrustedParts=${work}/keys`,
      `State::Lists=${work}/lists`,
      `State::Status=${status}`,
      `Cache=${work}`,
    ];
    // Another test file may be downloading for the same tree. Neither writes to it, and the first result is kept.
    const options = [
      ...places.map(each => `-oDir::${each}`),
      '-oAPT::Sandbox::User=root',
      '-oDebug::NoLocking=1',
      '-oAcquire::Check-Valid-Until=false',
    ];
    must('apt-get', ['update', '--error-on=any', ...options]);
    must('apt-get', ['--yes', '--download-only', '--no-install-recommends', ...options, ...command]);
    if (existsSync(folder)) rmSync(work, { recursive: true });
    else renameSync(work, folder);
  }
  return globSync(`${folder}/archives/*.deb`);
}

/** A package whose postinst runs `script`. */
export const withPostinst = (name: string, script: string, version = '1') => ({
  name,
  version,
  scripts: { postinst: `#!/bin/sh\n${script}\n` },
});

/** The installed version of a package on each host; empty where it is not installed. */
export const versionsOf = (hosts: readonly Host[], name: string) =>
  Promise.all(
    hosts.map(
      async host =>
        /^Status: install ok installed$.*^Version: (\S+)/ms.exec(
          (await host.run(['dpkg', '--status', name])).stdout,
        )?.[1] ?? '',
    ),
  );
