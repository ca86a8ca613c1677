// Runs Debian's docker-registry, and pushes small images to it (OCI Distribution Specification 1.1, "Pushing blobs").
import { type ChildProcess, spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import {
  copyFileSync,
  mkdirSync,
  mkdtempDisposableSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { ownArchitecture } from '../../../deploy/package/architectures.ts';
import { must } from '../command.ts';
import { missingFor } from '../lab/requirements.ts';
import { waitFor } from '../wait-for.ts';

export const missingForRegistry = () =>
  missingFor({ 'docker-registry': 'docker-registry', busybox: 'busybox-static', htpasswd: 'apache2-utils' });

const digestOf = (content: Buffer) => `sha256:${createHash('sha256').update(content).digest('hex')}`;

interface Options {
  /** The network namespace to listen in. */
  readonly namespace?: string;
  /** `USER:PASSWORD`, for a private registry. */
  readonly login?: string;
  /** The names for a certificate. Without them, the registry has no TLS. */
  readonly tlsNames?: readonly string[];
}

export class Registry {
  /** `IP:PORT` */
  readonly address: string;
  readonly #folder = mkdtempSync(join(tmpdir(), 'clusteros-registry-'));
  readonly #enter: readonly string[];
  readonly #login: string | undefined;
  #server: ChildProcess | undefined;
  readonly #url: string;

  constructor(address: string, { namespace, login, tlsNames }: Options = {}) {
    this.address = address;
    this.#enter = [...(namespace ? ['ip', 'netns', 'exec', namespace] : []), 'setpriv', '--pdeathsig=KILL'];
    this.#login = login;
    const path = join(this.#folder, 'passwords');
    if (login) must('htpasswd', ['-Bbc', path, ...login.split(':')]);
    this.#url = `${tlsNames ? 'https' : 'http'}://${address}/v2`;
    const tls = { certificate: join(this.#folder, 'certificate'), key: join(this.#folder, 'key') };
    const names = `subjectAltName=${tlsNames?.map(name => `DNS:${name}`)}`;
    if (tlsNames)
      must('openssl', [
        ...'req -x509 -nodes -subj /CN=registry -addext'.split(' '),
        names,
        '-keyout',
        tls.key,
        '-out',
        tls.certificate,
      ]);
    const settings = {
      version: 0.1,
      storage: { filesystem: { rootdirectory: join(this.#folder, 'data') } },
      http: { addr: address, ...(tlsNames && { tls }) },
      ...(login && { auth: { htpasswd: { realm: 'lab', path } } }),
    };
    writeFileSync(join(this.#folder, 'config.yml'), JSON.stringify(settings));
  }

  get certificate(): Buffer {
    return readFileSync(join(this.#folder, 'certificate'));
  }

  async start(): Promise<this> {
    const [program = '', ...args] = [
      ...this.#enter,
      'docker-registry',
      'serve',
      join(this.#folder, 'config.yml'),
    ];
    this.#server = spawn(program, args, { stdio: 'ignore' });
    const answers = async () => this.#curl([`${this.#url}/`]) !== '';
    await waitFor(() => answers().catch(() => false), { what: 'the registry' });
    return this;
  }

  async stop(): Promise<void> {
    if (this.#server?.kill()) await once(this.#server, 'exit');
    this.#server = undefined;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
    rmSync(this.#folder, { recursive: true });
  }

  /**
   * Pushes busybox with the file /etc/version and the program /opt/bin/version, which prints it. Its python is a shell. Returns the digest.
   * @param extraBytes the size of a file that cannot be compressed
   * @param settings replace those of the image (OCI Image Specification 1.1, "config")
   */
  push(name: string, version: string, extraBytes = 0, settings: object = {}): string {
    using root = mkdtempDisposableSync(join(this.#folder, 'image-'));
    const files = {
      'etc/version': `${version}\n`,
      'opt/bin/version': '#!/bin/sh\ncat /etc/version\n',
      'opt/bin/python': '#!/bin/sh\nexec sh "$@"\n',
      'etc/passwd': '',
      'etc/group': '',
      'opt/extra': randomBytes(extraBytes),
      'bin/busybox': '',
    };
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(join(root.path, path)), { recursive: true });
      writeFileSync(join(root.path, path), content, { mode: 0o755 });
    }
    copyFileSync('/bin/busybox', join(root.path, 'bin/busybox'));
    for (const applet of must('busybox', ['--list']).trim().split('\n'))
      if (applet !== 'busybox') symlinkSync('busybox', join(root.path, 'bin', applet));
    must('tar', ['-cf', join(this.#folder, 'layer'), '-C', root.path, 'bin', 'etc', 'opt']);
    const layer = readFileSync(join(this.#folder, 'layer'));
    const [repository, tag] = name.split(':');
    const url = `${this.#url}/${repository}`;
    const blob = (type: string, content: Buffer) => {
      const [, place] = /^location: (\S+)/im.exec(this.#curl(['-XPOST', `${url}/blobs/uploads/`])) ?? [];
      this.#put(`${place}&digest=${digestOf(content)}`, 'application/octet-stream', content);
      return {
        mediaType: `application/vnd.oci.image.${type}`,
        digest: digestOf(content),
        size: content.length,
      };
    };
    const config = {
      os: 'linux',
      architecture: ownArchitecture,
      config: { Env: ['PATH=/opt/bin:/bin'], Entrypoint: ['echo', 'entered'], ...settings },
      rootfs: { type: 'layers', diff_ids: [digestOf(layer)] },
    };
    const mediaType = 'application/vnd.oci.image.manifest.v1+json';
    const manifest = Buffer.from(
      JSON.stringify({
        schemaVersion: 2,
        mediaType,
        config: blob('config.v1+json', Buffer.from(JSON.stringify(config))),
        layers: [blob('layer.v1.tar+gzip', gzipSync(layer, { level: 1 }))],
      }),
    );
    this.#put(`${url}/manifests/${tag}`, mediaType, manifest);
    return digestOf(manifest);
  }

  #put(url: string, type: string, content: Buffer): void {
    writeFileSync(join(this.#folder, 'body'), content);
    this.#curl(['-XPUT', `-HContent-Type: ${type}`, '--data-binary', `@${join(this.#folder, 'body')}`, url]);
  }

  #curl(args: readonly string[]): string {
    const [program = '', ...rest] = [...this.#enter, 'curl', '-fsSik', '--noproxy', '*', ...args];
    return must(program, [...rest, ...(this.#login ? ['--user', this.#login] : [])]);
  }
}
