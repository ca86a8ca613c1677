// Builds several releases into one folder.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createKey } from '../../../deploy/release/signer.ts';
import { shipped } from '../../../src/model/shipped.ts';
import { must } from '../../harness/command.ts';
import { missingForBuild } from '../../harness/package/requirements.ts';
import { missingForFleet, Site } from '../../harness/release/site.ts';
import { testUnless } from '../../harness/test-unless.ts';

testUnless(missingForFleet() ?? missingForBuild('arm64'))(
  'a release keeps three versions, signs nothing that was changed, and can get a new key',
  async t => {
    const site = new Site('127.0.0.1');
    t.after(() => site.stop());
    const cwd = join(site.folder, 'release');
    for (const VERSION of ['0.8.0', '0.9.0']) site.release({ VERSION });
    assert.throws(() => site.release({ VERSION: '0.9.0' }), /already contains version 0.9.0/);
    assert.throws(() => site.release({ VERSION: '' }), /VERSION=1.2.3/);
    await site.withChanged(
      'release/apt/pool/clusteros_*',
      () => 'evil',
      async () => assert.throws(() => site.release({ VERSION: '1.0.0' }), /has changed since/),
    );

    const [next, both, old] = [
      createKey(join(site.folder, 'next.key')),
      join(site.folder, 'both.key'),
      join(site.folder, 'old.gpg'),
    ];
    assert.throws(
      () => site.release({ VERSION: '1.0.0', SIGNING_KEY: next }),
      /no release that SIGNING_KEY has signed/,
    );
    writeFileSync(both, `${readFileSync(site.keyFile)}${readFileSync(next)}`);
    writeFileSync(old, site.signer.keyring);
    const update = (keyring: string) => {
      writeFileSync(
        join(site.folder, 'sources.list'),
        `deb [signed-by=${keyring}] file://${cwd}/apt stable main\n`,
      );
      const options =
        '-oDir::Etc::SourceList=$PWD/sources.list -oDir::Etc::SourceParts=- -oDir::State::Lists=$PWD/lists -oDir::Cache=$PWD -oAPT::Sandbox::User=root';
      must('sh', ['-ec', `rm -rf lists; mkdir -p lists/partial; apt-get update ${options}`], {
        cwd: site.folder,
      });
    };
    site.release({ VERSION: '0.10.0', SIGNING_KEY: both });
    update(old);
    must('dpkg-deb', ['--extract', 'apt/pool/clusteros-archive-keyring_0.10.0_all.deb', '../keyring'], {
      cwd,
    });
    site.release({ VERSION: '0.11.0', SIGNING_KEY: next, ARCH: '' });
    update(join(site.folder, 'keyring/usr/share/keyrings/clusteros-archive-keyring.gpg'));
    assert.throws(() => update(old), /is not signed/);

    must(
      'sh',
      ['-ec', 'gpgv --keyring ./clusteros.gpg SHA256SUMS.sig SHA256SUMS; sha256sum --check SHA256SUMS'],
      { cwd },
    );
    assert.deepEqual(
      readdirSync(join(cwd, 'apt/pool'))
        .filter(name => !name.endsWith('_all.deb'))
        .map(name => name.replace(/restic_.*_/, 'restic_')),
      [
        `-apptainer_${shipped.apptainer.version}_amd64`,
        ...shipped.k3s
          .toReversed()
          .flatMap(({ version }) => [`-k3s_${version}_amd64`, `-k3s_${version}_arm64`]),
        '-restic_amd64',
        '-restic_arm64',
        '-uv_0.14.0_amd64',
        '-uv_0.14.0_arm64',
        '_0.10.0_amd64',
        '_0.11.0_amd64',
        '_0.11.0_arm64',
        '_0.9.0_amd64',
      ].map(each => `clusteros${each}.deb`),
    );
  },
);
