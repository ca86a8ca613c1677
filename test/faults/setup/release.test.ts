// What `make release` keeps of earlier releases, and that the signing key can be replaced.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { indexRepository } from '../../../deploy/release/repository.ts';
import { createKey, Signer } from '../../../deploy/release/signer.ts';
import { shipped } from '../../../src/model/shipped.ts';
import { must } from '../../harness/command.ts';
import { missingForBuild } from '../../harness/package/requirements.ts';
import { missingForFleet, Site } from '../../harness/release/site.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForFleet() ?? missingForBuild('arm64'), 600_000);
const earlier = ['0.7.0', '0.8.0', '0.9.0'];

/** Stand-ins for the earlier releases save three builds. */
function siteWithReleases(): Site {
  const site = new Site('127.0.0.1');
  const cwd = join(site.folder, 'release');
  site.publish(
    'release/apt',
    earlier.map(version => ({ name: 'clusteros', version, architecture: 'amd64' })),
    'stable',
  );
  must('sh', ['-c', 'sha256sum apt/pool/* >SHA256SUMS'], { cwd });
  site.signer.sign('--detach-sign', join(cwd, 'SHA256SUMS'), join(cwd, 'SHA256SUMS.sig'));
  return site;
}

/** @throws Error unless apt trusts the release with these public keys */
function updateWith(site: Site, keyring: string): void {
  const source = `deb [signed-by=${join(site.folder, keyring)}] file://${site.folder}/release/apt stable main\n`;
  writeFileSync(join(site.folder, 'sources.list'), source);
  const options =
    '-oDir::Etc::SourceList=$PWD/sources.list -oDir::Etc::SourceParts=- -oDir::State::Lists=$PWD/lists -oDir::Cache=$PWD -oAPT::Sandbox::User=root';
  must('sh', ['-ec', `rm -rf lists; mkdir -p lists/partial; apt-get update ${options}`], {
    cwd: site.folder,
  });
}

test('a release refuses an old version, a changed package and a key that has not signed the last one', async t => {
  const site = siteWithReleases();
  t.after(() => site.stop());
  assert.throws(() => site.release({ VERSION: '0.9.0' }), /already contains version 0.9.0/);
  assert.throws(() => site.release({ VERSION: '' }), /VERSION=1.2.3/);
  const SIGNING_KEY = createKey(join(site.folder, 'other.key'));
  assert.throws(
    () => site.release({ VERSION: '1.0.0', SIGNING_KEY }),
    /no release that SIGNING_KEY has signed/,
  );
  await site.withChanged(
    'release/apt/pool/clusteros_*',
    () => 'changed',
    async () => assert.throws(() => site.release({ VERSION: '1.0.0' }), /has changed since/),
  );
});

test('a release for both architectures keeps three versions, and hands over to a new key', t => {
  const site = siteWithReleases();
  t.after(() => site.stop());
  const path = (name: string) => join(site.folder, name);
  const cwd = path('release');
  using next = new Signer(createKey(path('next.key')));
  writeFileSync(path('both.key'), `${readFileSync(site.keyFile)}${readFileSync(path('next.key'))}`);
  site.release({ VERSION: '0.10.0', SIGNING_KEY: path('both.key'), ARCH: '' });

  must(
    'sh',
    ['-ec', 'gpgv --keyring ./clusteros.gpg SHA256SUMS.sig SHA256SUMS; sha256sum --check SHA256SUMS'],
    { cwd },
  );
  const both = (start: string) => [`${start}_amd64`, `${start}_arm64`];
  assert.deepEqual(
    readdirSync(join(cwd, 'apt/pool'))
      .filter(name => !name.endsWith('_all.deb'))
      .map(name => name.replace(/restic_.*_/, 'restic_')),
    [
      `-apptainer_${shipped.apptainer.version}_amd64`,
      ...shipped.k3s.toReversed().flatMap(({ version }) => both(`-k3s_${version}`)),
      ...both('-restic'),
      ...both(`-uv_${shipped.uv.version}`),
      ...both('_0.10.0'),
      '_0.8.0_amd64',
      '_0.9.0_amd64',
    ].map(each => `clusteros${each}.deb`),
  );

  // A machine with only the old key gets this release, and with it the key of the next one.
  writeFileSync(path('old.gpg'), site.signer.keyring);
  updateWith(site, 'old.gpg');
  must('dpkg-deb', ['--extract', 'apt/pool/clusteros-archive-keyring_0.10.0_all.deb', '../keyring'], { cwd });
  assert.ok(next.hasSigned(join(cwd, 'SHA256SUMS'), join(cwd, 'SHA256SUMS.sig')));
  indexRepository(join(cwd, 'apt'), next);
  updateWith(site, 'keyring/usr/share/keyrings/clusteros-archive-keyring.gpg');
  assert.throws(() => updateWith(site, 'old.gpg'), /is not signed/);
});
