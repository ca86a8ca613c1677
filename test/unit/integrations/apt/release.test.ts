// Tests how a member treats the server of its release.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { installScriptOf, refreshOthers, sourceText } from '../../../../src/integrations/apt/release.ts';
import { installLine, releaseFiles } from '../../../../src/model/install-line.ts';
import { MemoryHost } from '../../host/memory-host.ts';

function hostWith(url: string): MemoryHost {
  const host = new MemoryHost();
  host.put(releaseFiles.source, sourceText(`${url}/apt`, 'stable', releaseFiles.keyring));
  return host;
}

test('with https, the line needs no checksum', async () => {
  const script = (await installScriptOf(hostWith('https://example.org/os'))) ?? assert.fail();
  assert.equal(
    installLine(script, 'join', 'A=b '),
    'curl -fsSL https://example.org/os/install.sh | A=b sh -s join',
  );
});

test("without https, a checksum that is not signed gives way to the package's, and without one there is no line", async () => {
  const host = hostWith('http://10.0.0.1:7490');
  host.programs.set('curl', args => {
    host.put(args[args.indexOf('-o') + 1] ?? '', `${'b'.repeat(64)}  install.sh\n`);
    return {};
  });
  host.programs.set('gpgv', () => ({ exitCode: 1 }));
  assert.equal(await installScriptOf(host), undefined);
  host.put(releaseFiles.scriptSum, `${'a'.repeat(64)}\n`);
  assert.equal((await installScriptOf(host))?.sha256, 'a'.repeat(64));
  host.programs.set('gpgv', () => ({}));
  assert.equal((await installScriptOf(host))?.sha256, 'b'.repeat(64));
});

test('a stopped "make serve" is no failure of the check for updates, and hides no other', async () => {
  const host = hostWith('http://10.0.0.1:7490');
  const failureWith = async (...urls: readonly string[]) => {
    const lines = urls.map(url => `E: Failed to fetch ${url}/InRelease  Connection refused\n`);
    host.programs.set('timeout', () => ({
      exitCode: 100,
      stderr: `${lines.join('')}E: Some index files failed to download.\n`,
    }));
    return (await refreshOthers(host))?.message;
  };
  assert.equal(await failureWith('http://10.0.0.1:7490/apt'), undefined);
  assert.match(
    (await failureWith('http://10.0.0.1:7490/apt', 'http://mirror')) ?? '',
    /cannot download http:..mirror/,
  );
});
