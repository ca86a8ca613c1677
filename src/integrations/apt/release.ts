// The release from which this machine gets ClusterOS itself (deploy/release/README.md).
import { randomUUID } from 'node:crypto';
import { textOf, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { succeeds } from '../../host/run-checked.ts';
import { runUnconfined } from '../../host/systemd.ts';
import { type InstallScript, needsChecksum, releaseFiles } from '../../model/install-line.ts';
import type { ReleaseSource } from '../../model/packages.ts';
import { aptError, refresh, refreshOutput } from './apt.ts';

const downloadTimeoutS = 3;

/** @param url of the repository */
export const sourceText = (url: string, suite: string, keyring: string) =>
  `Types: deb\nURIs: ${url}\nSuites: ${suite}\nComponents: main\nSigned-By: ${keyring}\n`;

const releaseUrlOn = async (host: Host) =>
  /^URIs: ([\w:/.~%-]+)\/apt$/m.exec(await textOrEmpty(host, releaseFiles.source))?.[1];

/** Undefined if the server is off, or if the checksums do not have the release's signature. */
async function publishedSum(host: Host, url: string): Promise<string | undefined> {
  const sums = `/run/clusteros-sums-${randomUUID()}`;
  const signature = `${sums}.sig`;
  const options = { timeoutMs: commandTimeoutMs };
  const limits = ['--fail', '--fail-early', '--max-filesize', '1M', '--max-time', String(downloadTimeoutS)];
  // apt depends on one of the two.
  const verifier = (await host.which('gpgv')) ? 'gpgv' : 'sqv';
  const files = ['-o', sums, `${url}/SHA256SUMS`, '-o', signature, `${url}/SHA256SUMS.sig`];
  const isDownloaded = await succeeds(host, 'curl', [...limits, ...files], options);
  const isSigned =
    isDownloaded &&
    (await succeeds(host, verifier, ['--keyring', releaseFiles.keyring, signature, sums], options));
  const text = isSigned ? await textOrEmpty(host, sums) : '';
  for (const file of [sums, signature]) await host.removeFile(file);
  return /^([0-9a-f]{64}) {2}install\.sh$/m.exec(text)?.[1];
}

/** Returns where a new machine gets install.sh; undefined if this machine has no release, or cannot vouch for its script. */
export async function installScriptOf(host: Host): Promise<InstallScript | undefined> {
  const url = await releaseUrlOn(host);
  if (url === undefined || !needsChecksum(url)) return url === undefined ? undefined : { url };
  // The release may have been built again since this machine was installed.
  const sha256 =
    (await publishedSum(host, url)) ??
    /^[0-9a-f]{64}/.exec(await textOrEmpty(host, releaseFiles.scriptSum))?.[0];
  return sha256 === undefined ? undefined : { url, sha256 };
}

/**
 * Points this machine to another release. Does that once for each setting, so that the release's own packages can replace the keys later.
 * @param doneFile remembers the setting
 */
export async function useRelease(host: Host, release: ReleaseSource, doneFile: string): Promise<void> {
  if ((await textOf(host, doneFile)) === JSON.stringify(release)) return;
  // A machine that was installed from this release may have newer keys than the setting.
  const isSame = (await releaseUrlOn(host)) === release.url;
  const kept = (isSame && (await host.readFile(releaseFiles.keyring))) || new Uint8Array();
  const keys = Buffer.concat([kept, Buffer.from(release.key, 'base64')]);
  await host.writeFile(`${doneFile}.gpg`, keys, { mode: 0o644 });
  // The agent's own unit cannot write to /usr.
  await runUnconfined(host, ['mv', '--no-target-directory', `${doneFile}.gpg`, releaseFiles.keyring]);
  const text = sourceText(`${release.url}/apt`, 'stable', releaseFiles.keyring);
  await host.writeFile(releaseFiles.source, text, { mode: 0o644 });
  await host.writeFile(doneFile, JSON.stringify(release), { mode: 0o644 });
  // Each later use of apt downloads the lists again, and reports a failure.
  await refresh(host);
}

/** Like {@link refresh}, but it is no error if only the server of "make serve" is off, as it is most of the time. */
export async function refreshOthers(host: Host): ReturnType<typeof refresh> {
  const output = await refreshOutput(host);
  const url = await releaseUrlOn(host);
  if (output === undefined) return undefined;
  if (url === undefined || !needsChecksum(url) || !output.includes(url)) return aptError(output);
  const others = output
    .split('\n')
    .filter(line => !line.includes(url) && !line.startsWith('E: Some index files'));
  return others.some(line => line.startsWith('E: ')) ? aptError(others.join('\n')) : undefined;
}

/** Like {@link refresh}, and also says whether the release's own server has failed. */
export async function refreshAll(host: Host) {
  const output = await refreshOutput(host);
  const url = await releaseUrlOn(host);
  // apt also names the sources that have answered.
  const failures = output?.match(/^(Err:|E: ).*/gm) ?? [];
  const isReleaseOff = url !== undefined && failures.some(line => line.includes(`${url}/apt`));
  return { problem: output === undefined ? undefined : aptError(output), isReleaseOff };
}
