// Tests what counts as a security update, and what a member says about software that lacks fixes. faults/setup/security.rows.ts uses real apt.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { supportFields } from '../../../deploy/package/security-fields.ts';
import { revision } from '../../../deploy/slurm/sources.ts';
import { Installer } from '../../../src/integrations/apt/install.ts';
import { sourceText } from '../../../src/integrations/apt/release.ts';
import { k3sBranchOf } from '../../../src/integrations/k3s/view.ts';
import { mungeFault } from '../../../src/integrations/slurm/vulnerabilities.ts';
import { releaseFiles } from '../../../src/model/install-line.ts';
import { controlFields, shipped } from '../../../src/model/shipped.ts';
import type { Survey } from '../../../src/model/upgrade.ts';
import type { ClusterView } from '../../../src/model/view.ts';
import { pendingUpdates, securityUpdates, targetOf } from '../../../src/operations/upgrade/pending.ts';
import { planFrom, suits } from '../../../src/operations/upgrade/plan.ts';
import { newerSourcesOf, supportEndsIn } from '../../../src/operations/upgrade/support.ts';
import { survey } from '../../../src/operations/upgrade/survey.ts';
import { planSoftware } from '../../../src/setup/software.ts';
import { MemoryHost } from '../host/memory-host.ts';
import { clusterView, said, storageOn, viewNode } from '../model/views.ts';
import { Cluster, services } from './deciding-cluster.ts';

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

const self = { id: 'a', name: 'a', ip: '100.64.0.1' };

/** Like {@link hostWith}, with all that a survey runs. */
async function surveyed(updates: readonly string[]) {
  const host = hostWith(updates);
  await host.ensureFolder('/run', { mode: 0o755 });
  host.programs.set('dpkg', () => ({ stdout: 'amd64\n' }));
  return host;
}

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

test("the present revision of SLURM's patches is a security update for a lab with the second one", async () => {
  const [from, to] = [2, revision.number].map(number => `${shipped.slurm.version}+pmix5.0.7.1+c${number}`);
  const level = supportFields(shipped.slurm)[controlFields.securityLevel] ?? '';
  const levels = { [`${from}`]: level, [`${to}`]: level };
  assert.ok(revision.number > 2);
  assert.deepEqual(await securityTargets([`clusteros-slurm ${from} ${to}`], { levels }), [
    `clusteros-slurm=${to}`,
  ]);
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

test("a new member installs the servers' minor release of k3s", async () => {
  const offers = ['1.37.2', '1.35.10'].map(
    each => `clusteros-k3s | ${each} | http://x/apt stable/main amd64 Packages\n`,
  );
  const host = await surveyed([]);
  host.programs.set('apt-get', () => ({ stdout: 'Inst clusteros-k3s (1.37.2 stable [amd64])\n' }));
  host.programs.set('apt-cache', () => ({ stdout: offers.join('') }));
  const nodes = [viewNode({ id: 'b', facts: { versions: { k3s: 'v1.35.9+k3s1' } } })];
  const assignments = [{ service: 'k3s', role: 'server', node: 'b', token: 1 }] as ClusterView['assignments'];
  const branches = k3sBranchOf(clusterView({ self, nodes, assignments }));
  await new Installer(host, '/run/owned.json', () => {}, branches).match(['clusteros-k3s']);
  assert.match(host.commands.join('\n'), /apt-get .* install .* clusteros-k3s=1\.35\.10$/m);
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
    assert.match(said(mungeFault(version)), /CVE-2026-25506/, version);
  for (const version of '0.5.14-6ubuntu0.1 0.5.15-2+deb12u1 0.5.15-4ubuntu0.1 0.5.16-1.1~deb13u1 0.5.16-1.1 0.5.18-1'.split(
    ' ',
  ))
    assert.equal(mungeFault(version), undefined, version);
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

test("the plan warns before a copy's machine gets a kernel that has DRBD 9, or may have it", async () => {
  const notesFor = async (
    storage: ClusterView['storage'],
    update: string,
    ...installed: readonly string[]
  ) => {
    const host = await surveyed([`${update} 1 2`]);
    host.put('/proc/sys/kernel/osrelease', '7.5.1-amd64\n');
    for (const kernel of ['7.5.1-amd64', ...installed]) host.put(`/boot/vmlinuz-${kernel}`, '');
    await host.ensureFolder('/boot', { mode: 0o755 });
    host.programs.set('systemd-run', args => {
      const [, output = ''] = /StandardOutput=append:(\S+)/.exec(args.join(' ')) ?? [];
      host.put(output, args.includes('7.5.9-amd64') ? '9.3.3\n' : '8.4.11\n');
      return {};
    });
    const { notes } = await survey(
      host,
      clusterView({ self, nodes: [viewNode({ id: 'a' })], storage }),
      false,
    );
    return notes.filter(each => each.includes('DRBD')).join();
  };
  const [own, others] = [storageOn('a', 'b'), storageOn('b', 'c')];
  assert.match(await notesFor(own, 'linux-image-7.10.0-amd64'), /^Linux 7.10 may have DRBD 9/);
  assert.match(await notesFor(own, 'vim', '7.5.9-amd64'), /^the kernel 7.5.9-amd64 has DRBD 9.3.3/);
  assert.equal(await notesFor(own, 'linux-image-7.5.3-amd64', '7.5.2-amd64'), '');
  assert.equal(await notesFor(others, 'linux-image-7.10.0-amd64'), '');
});

test('our packages wait while their own server is off, and not for another dead source', async () => {
  const planWith = async (dead: string) => {
    const host = await surveyed(['clusteros 1 2', 'vim 1 2']);
    host.put(releaseFiles.source, sourceText('http://lab/apt', 'stable', 'key'));
    const stderr = `Hit:1 http://lab/apt stable InRelease\nE: Failed to fetch ${dead}/InRelease  Connection refused\n`;
    host.programs.set('timeout', () => ({ exitCode: 100, stderr }));
    return (await survey(host, clusterView({ self, nodes: [] }), false)).changes.map(({ name }) => name);
  };
  assert.deepEqual(await planWith('http://other'), ['clusteros', 'vim']);
  assert.deepEqual(await planWith('http://lab/apt'), ['vim']);
});

test('members with different minor releases of k3s get their patches, and only the oldest takes a step', () => {
  const k3s = (from: string, to: string) => ({ name: 'clusteros-k3s', from, to });
  const planFor = (...all: readonly ReturnType<typeof k3s>[]) => {
    const surveys = all.map(
      (change, at) =>
        [`m${at}`, { platform: '', changes: [change], heldBack: [], needsReboot: false, notes: [] }] as [
          string,
          Survey,
        ],
    );
    const plan = planFrom(new Cluster().view, services, new Map(surveys));
    return plan.refused ?? plan.changes.map(({ to }) => to);
  };
  assert.deepEqual(planFor(k3s('1.35.9', '1.35.10'), k3s('1.37.1', '1.37.2')), ['1.35.10', '1.37.2']);
  assert.deepEqual(planFor(k3s('1.35.9', '1.36.6'), k3s('1.36.6', '1.37.2')), ['1.36.6']);
  assert.match(String(planFor(k3s('1.35.9', '1.35.10'), k3s('1.35.9', '1.35.11'))), /different versions/);
  assert.deepEqual(
    ['1.35.9', '1.36.2'].map(installed => suits(k3s('1.36.5', '1.36.6'), installed)),
    [false, true],
  );
});
