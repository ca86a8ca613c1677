// Tests what counts as a security update, and what a member says about software that lacks fixes. faults/fleet/security.test.ts uses real apt.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nextKernelWarning } from '../../../src/integrations/drbd/kernels.ts';
import { mungeFault } from '../../../src/integrations/slurm/vulnerabilities.ts';
import { pendingUpdates, securityUpdates, targetOf } from '../../../src/operations/upgrade/pending.ts';
import { newerSourcesOf, supportEndsIn } from '../../../src/operations/upgrade/support.ts';
import { planSoftware } from '../../../src/setup/software.ts';
import { MemoryHost } from './memory-host.ts';

/** A machine whose apt offers these updates, each as `NAME FROM TO [SUITE]`. @param levels the security level of each version */
function hostWith(updates: readonly string[], { levels = {} as Record<string, string>, madison = '' } = {}) {
  const host = new MemoryHost();
  const rows = updates.map(each => each.split(' '));
  const records = (column: number) =>
    rows
      .map(
        row =>
          `Package: ${row[0]}\n${levels[row[column] ?? ''] ? `Security-Level: ${levels[row[column] ?? '']}\n` : ''}`,
      )
      .join('\n');
  const lines = rows.map(
    ([name, from, to, suite = 'stable']) => `Inst ${name} [${from}] (${to} Origin:${suite} [amd64])\n`,
  );
  host.programs.set('apt-get', () => ({ stdout: lines.join('') }));
  host.programs.set('dpkg-query', () => ({ stdout: records(1) }));
  host.programs.set('apt-cache', args => ({ stdout: args.includes('madison') ? madison : records(2) }));
  return host;
}
const securityTargets = async (...args: Parameters<typeof hostWith>) =>
  (await securityUpdates(hostWith(...args))).map(targetOf);

test('an update of ours counts as a security update, unless its security level is the same', async () => {
  const levels = { '0.3.0': '2', '0.3.1': '2', '0.3.2': '3' };
  assert.deepEqual(await securityTargets(['clusteros 0.3.0 0.3.1', 'vim 1 2'], { levels }), []);
  assert.deepEqual(await securityTargets(['clusteros 0.3.0 0.3.2'], { levels }), ['clusteros=0.3.2']);
  assert.deepEqual(
    await securityTargets([
      'clusteros-slurm 24.11.5+c1 24.11.5+c2',
      'tailscale 1 2',
      'vim 1 2 trixie-security',
    ]),
    ['clusteros-slurm=24.11.5+c2', 'tailscale=2', 'vim=2'],
  );
});

test('a security update stays in the release of k3s and of SLURM, and an upgrade takes one minor release', async () => {
  const offers = ['1.37.2', '1.36.6', '1.35.10', '1.35.9'].map(
    each => `clusteros-k3s | ${each}+k3s1 | http://x/apt stable/main amd64 Packages\n`,
  );
  const from = (version: string) =>
    hostWith([`clusteros-k3s ${version}+k3s1 1.37.2+k3s1`], { madison: offers.join('') });
  const versions = async (changes: ReturnType<typeof pendingUpdates>) => (await changes).map(({ to }) => to);
  assert.deepEqual(await versions(securityUpdates(from('1.35.8'))), ['1.35.10+k3s1']);
  assert.deepEqual(await versions(securityUpdates(from('1.36.6'))), []);
  assert.deepEqual(await versions(pendingUpdates(from('1.35.8'))), ['1.36.6+k3s1']);
  assert.deepEqual(
    await versions(pendingUpdates(from('1.33.1'))),
    ['1.37.2+k3s1'],
    'the plan must explain its refusal',
  );
  assert.deepEqual(await securityTargets(['clusteros-slurm 24.11.5 26.05.5', 'vim 1 2 trixie-security']), [
    'vim=2',
  ]);
});

test('a package is past its support on the day after the last one', () => {
  const packages = [
    { Package: 'clusteros-k3s', Version: '1.35.10', 'Support-Ends': '2027-02-28' },
    { Package: 'clusteros-uv' },
  ];
  assert.deepEqual(supportEndsIn(packages, Date.parse('2027-02-28T23:59Z')), []);
  assert.deepEqual(supportEndsIn(packages, Date.parse('2027-03-01T00:00Z')), [
    { name: 'clusteros-k3s', version: '1.35.10', day: '2027-02-28' },
  ]);
});

test('a newer source counts only if our build would take it', async () => {
  const newerWith = async (version: string, suite: string) => {
    const host = hostWith([], {
      madison: ` libpmix-dev | ${version} | http://x/debian ${suite}/main amd64 Packages\n`,
    });
    host.put('/etc/os-release', 'VERSION_CODENAME=trixie\n');
    host.programs.set('dpkg', ([, a = '', , b = '']) => ({ exitCode: a < b ? 0 : 1 }));
    return await newerSourcesOf(host, [{ Package: 'clusteros-slurm', 'Built-Using': 'pmix (= 5.0.7-1)' }]);
  };
  assert.deepEqual(await newerWith('5.0.7-1+deb13u1', 'trixie-security'), [
    { name: 'pmix', version: '5.0.7-1+deb13u1', ours: 'clusteros-slurm' },
  ]);
  assert.deepEqual(await newerWith('5.0.7-1+b2', 'trixie'), []);
  assert.deepEqual(await newerWith('6.0.0-1', 'trixie-backports'), []);
  assert.deepEqual(await newerWith('5.0.6-1', 'trixie'), []);
});

test('munge is faulty until upstream or the distribution has fixed it', () => {
  for (const version of '0.5.14-6 0.5.15-2 0.5.15-4build1 0.5.16-1 0.5.16-1+b1 0.5.17-1'.split(' '))
    assert.match(mungeFault(version), /CVE-2026-25506/, version);
  for (const version of '0.5.14-6ubuntu0.1 0.5.15-2+deb12u1 0.5.15-4ubuntu0.1 0.5.16-1.1~deb13u1 0.5.16-1.1 0.5.18-1'.split(
    ' ',
  ))
    assert.equal(mungeFault(version), '', version);
});

test('the setup updates a faulty munge, or says that the distribution has no fix', async () => {
  const planFor = async (
    installed: string,
    candidate: string,
    installer: 'preview' | 'nobody' = 'preview',
  ) => {
    const host = hostWith([]);
    host.programs.set('slurmd', () => ({}));
    host.programs.set('dpkg', () => ({ stdout: 'amd64\n' }));
    host.programs.set('dpkg-query', () => ({
      stdout: installed && `munge ${installed} installed install ${installed}\n`,
    }));
    host.programs.set('apt-cache', ([, name]) => ({
      stdout: name === 'munge' ? `Candidate: ${candidate}\n` : '',
    }));
    const wish = {
      storage: 'none',
      hasAccounting: false,
      hasMpi: false,
      usesTailnet: false,
      clusterSlurm: undefined,
      installer,
    };
    const { packages, findings } = await planSoftware(host, wish);
    return [...packages, ...findings.map(({ why, fix }) => `${why}: ${fix}`)].join('\n');
  };
  const [faulty, fixed] = ['0.5.15-2', '0.5.15-2+deb12u1'];
  assert.equal(await planFor(fixed, fixed), '');
  assert.equal(await planFor(faulty, fixed), 'munge');
  assert.match(
    await planFor(faulty, fixed, 'nobody'),
    /^munge 0.5.15-2 lets any user .*apt-get install munge"$/,
  );
  assert.match(await planFor(faulty, faulty), /^munge 0.5.15-2 .* package lists have no fix/);
  assert.match(await planFor('', faulty), /^munge\nmunge 0.5.15-2 .* package lists have no fix/);
});

test('a kernel that has DRBD 9, or may have it, gets a warning', async () => {
  const host = new MemoryHost();
  await host.ensureFolder('/run', { mode: 0o755 });
  host.programs.set('systemd-run', args => {
    const [, output = ''] = /StandardOutput=append:(\S+)/.exec(args.join(' ')) ?? [];
    host.put(output, args.includes('7.3.9-amd64') ? '9.3.3\n' : '8.4.11\n');
    return {};
  });
  assert.equal(
    await nextKernelWarning(host, ['linux-image-amd64', 'linux-image-7.3.11-amd64'], '6.12.1-amd64'),
    '',
  );
  assert.match(
    await nextKernelWarning(host, ['linux-image-7.10.0-5-generic'], undefined),
    /^Linux 7.10 may have DRBD 9/,
  );
  assert.match(await nextKernelWarning(host, [], '7.3.9-amd64'), /^the kernel 7.3.9-amd64 has DRBD 9.3.3/);
});
