// Signs files with GnuPG, in a home folder of its own.
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { BuildError, run } from '../package/tools.ts';

export class Signer {
  readonly #home = mkdtempSync(join(tmpdir(), 'clusteros-gnupg-'));
  readonly #users: readonly string[];
  /** The public keys, in the binary format that apt and gpgv read. */
  readonly keyring: Buffer;

  /** @param keyFile secret keys without a passphrase. All of them sign, so a new key can overlap with the old one. @throws BuildError */
  constructor(keyFile: string) {
    try {
      this.#gpg('--import', keyFile);
      const listed = this.#gpg('--list-secret-keys', '--with-colons');
      this.#users = [...listed.matchAll(/^sec:.*\nfpr:+(\w+):/gm)].map(([, id]) => `--local-user=${id}`);
      if (this.#users.length === 0) throw new BuildError(`SIGNING_KEY: ${keyFile} contains no secret key`);
      const exported = join(this.#home, 'public.gpg');
      this.#gpg('--output', exported, '--export');
      this.keyring = readFileSync(exported);
      // Fail now rather than after the build, if a key has expired or has a passphrase.
      this.sign('--detach-sign', exported, `${exported}.sig`);
    } catch (error) {
      this[Symbol.dispose]();
      throw error;
    }
  }

  sign(kind: '--clearsign' | '--detach-sign', file: string, out: string): void {
    this.#gpg(...this.#users, '--digest-algo=SHA512', '--output', out, kind, file);
  }

  /** Whether at least one of the keys has signed the file. */
  hasSigned(file: string, signature: string): boolean {
    const args = ['--homedir', this.#home, '--status-fd=1', '--verify', signature, file];
    return /^\[GNUPG:\] GOODSIG /m.test(spawnSync('gpg', args, { encoding: 'utf8' }).stdout);
  }

  #gpg(...args: readonly string[]): string {
    return run('gpg', ['--batch', '--yes', '--pinentry-mode=error', '--homedir', this.#home, ...args]);
  }

  [Symbol.dispose](): void {
    run('gpgconf', ['--homedir', this.#home, '--kill', 'all']);
    rmSync(this.#home, { recursive: true, force: true });
  }
}

/** Creates a secret key without a passphrase in the new file `path`. @throws BuildError */
export function createKey(path: string): string {
  using home = mkdtempDisposableSync(join(tmpdir(), 'clusteros-gnupg-'));
  const gpg = (...args: readonly string[]) => run('gpg', ['--batch', '--homedir', home.path, ...args]);
  try {
    gpg('--passphrase', '', '--quick-generate-key', 'ClusterOS releases', 'ed25519', 'sign', 'never');
    writeFileSync(path, gpg('--armor', '--export-secret-keys'), { mode: 0o600, flag: 'wx', flush: true });
  } finally {
    run('gpgconf', ['--homedir', home.path, '--kill', 'all']);
  }
  return path;
}
