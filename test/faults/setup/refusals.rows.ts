// What the line refuses on a clean machine, which must stay as it is. test/unit/setup/checks.test.ts has every check.
import assert from 'node:assert/strict';
import { appendFileSync, readFileSync } from 'node:fs';
import { indexRepository } from '../../../deploy/release/repository.ts';
import { Signer } from '../../../deploy/release/signer.ts';
import { must } from '../../harness/command.ts';
import { exec } from '../../harness/exec.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { type } from '../../harness/release/clean-machines.ts';
import { scripted } from '../../harness/rows/faults.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { imageName } from './served.ts';
import type { Used } from './used.ts';

const filesOf = (host: Host) =>
  exec(
    host,
    "find /etc /usr /root /var/lib/{apt,dpkg} /var/cache ! -type d -printf '%p %s %T@\\n' | sort | md5sum",
  );
const flipByte = (content: Buffer) => content.fill((content[200] ?? 0) ^ 1, 200, 201);

async function assertRefused(host: Host, line: string, ...reasons: readonly RegExp[]): Promise<void> {
  const before = await filesOf(host);
  const { exitCode, text } = await type(host, line);
  assert.notEqual(exitCode, 0, text);
  for (const reason of reasons) assert.match(text, reason);
  assert.equal(await filesOf(host), before, 'the machine was changed');
}

export function refusalRows(row: Row<Used>): void {
  row(
    'a changed script, package or index, and a wrong signing key are refused',
    async ({ a, c, site, served, undo }) => {
      const { files, line } = served;
      const invitation = await asRoot(a, 'clusterctl invite');
      await files.withChanged(
        'release/install.sh',
        script => `touch /root/changed\n${script}`,
        async () => {
          for (const each of [line, invitation]) await assertRefused(c, each, /checksum did NOT match/);
        },
      );
      const refused = (reason: RegExp) => () => assertRefused(c, line, reason, /cannot download and verify/);
      for (const file of ['pool/clusteros_*', 'dists/stable/main/binary-amd64/Packages'])
        await files.withChanged(`release/apt/${file}`, flipByte, refused(/Hash Sum mismatch/));
      undo(() => {
        using signer = new Signer(served.keyFile);
        indexRepository(served.path('apt'), signer);
      });
      indexRepository(served.path('apt'), site.signer);
      await refused(/is not signed/)();
    },
  );

  row('a download that is cut off executes nothing', async ({ c, served }) => {
    const script = readFileSync(served.path('install.sh'));
    c.writeFile('/tmp/install.sh', script);
    const sizes = `$(seq 1 41 ${script.length - 2}) $(seq ${script.length - 40} ${script.length - 2})`;
    const trace = await exec(
      c,
      `for size in ${sizes}; do head -c $size /tmp/install.sh | sh -xs init 2>&1 || true; done`,
    );
    assert.match(trace, /Syntax error/);
    assert.doesNotMatch(trace, /^\+/m);
  });

  row('an image is kept only if it matches the signed checksums', async ({ c, served }) => {
    const sums = served.path('SHA256SUMS');
    const line = served.line.replace(/init .*/, 'image');
    appendFileSync(sums, must('sha256sum', [imageName], { cwd: served.path('') }));
    await assertRefused(c, line, /not signed with the key/).finally(() => {
      using signer = new Signer(served.keyFile);
      signer.sign('--detach-sign', sums, `${sums}.sig`);
    });
    await served.files.withChanged(`release/${imageName}`, flipByte, () =>
      assertRefused(c, line, /does not match/),
    );
    await followDocs('curl -fsSL RELEASE_URL/install.sh | sh -s image', shellOn(c, '/tmp'), {
      values: { RELEASE_URL: served.url },
    });
    assert.equal(c.readFile(`/tmp/${imageName}`), 'image'.repeat(100));
  });

  row(
    'a bad ticket is refused, and all failed checks are reported at once',
    async ({ a, c, seen, inject }) => {
      const expiring = await asRoot(a, 'clusterctl invite --ttl 1s');
      await assertRefused(c, seen.spentLine.replace(/.{5} sh \$f/, ' sh $f'), /missing or incomplete/);
      await assertRefused(c, seen.spentLine, /already used the ticket/);
      await inject(
        scripted(c, {
          cause:
            'echo ada:x:900:100::/:/bin/sh >>/etc/passwd; echo ClusterName=own >/etc/slurm/slurm.conf; ip address add 10.42.7.1/24 dev eth0',
          proof: 'id ada; ip route | grep 10.42.7',
          cure: 'sed -i /^ada:/d /etc/passwd; rm /etc/slurm/slurm.conf; ip address delete 10.42.7.1/24 dev eth0',
        }),
      );
      await assertRefused(
        c,
        expiring,
        /has expired/,
        /ada has UID 900 here/,
        /SLURM is already set up/,
        /10.42.7.0\/24 overlaps/,
      );
    },
  );
}
