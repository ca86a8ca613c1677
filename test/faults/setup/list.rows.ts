// The package list, also while apt or dpkg is broken. The faults are on node-d, which gets the packages for the tag gpu=yes.
import assert from 'node:assert/strict';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { type Site, versionsOf, withPostinst } from '../../harness/release/site.ts';
import { powerCut, scripted } from '../../harness/rows/faults.ts';
import { askJson } from '../../harness/rows/problems.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { assertExits, installByHand, offer, untilVersions } from './commands.ts';

const addOnD = (names: string) => `clusterctl package add ${names} --tag gpu=yes`;
const notInstalled = (cause: RegExp) => ({ reporter: 'node-d', args: { cause } });
const lock = `python3 -c 'import fcntl, time; f = open("/var/lib/dpkg/lock-frontend", "w"); fcntl.lockf(f, fcntl.LOCK_EX); time.sleep(600)'`;

const obstacles = [
  {
    title: 'a held dpkg lock',
    name: 'locked',
    cause: `systemd-run --unit=lock ${lock}`,
    proof: '! dpkg --configure --pending',
    cure: 'systemctl stop lock',
    token: /another program is using apt/,
  },
  {
    title: 'an unreachable mirror',
    name: 'remote',
    cause: 'iptables -A OUTPUT -p tcp --dport 8000 -j REJECT',
    proof: '! curl -s 100.64.0.5:8000',
    cure: 'iptables -F OUTPUT',
    token: /cannot download/,
  },
  {
    title: 'a full disk',
    name: 'large',
    cause: 'mount -t tmpfs -o size=1m full /var/cache/apt/archives',
    proof: 'mountpoint /var/cache/apt/archives',
    cure: 'umount -l /var/cache/apt/archives',
    token: /MiB of free space/,
  },
];

/** Its installation takes longer than a machine needs to start a job. */
const late = (name: string) => withPostinst(name, `sleep 5; touch /usr/share/${name}`);

async function assertFirstJobHas(name: string, { name: node }: Host, from: Host): Promise<void> {
  const srun = `srun -Q -D / --mem=10 -w ${node} sh -c 'ls /usr/share/${name}; echo ran'`;
  assert.equal(await untilOutput(from, srun, /^ran$/m), `/usr/share/${name}\nran\n`);
}

export function listRows(row: Row<{ site: Site }>): void {
  row(
    'a package reaches all members, one with a tag only its member, and one by hand stays',
    async cluster => {
      const { a, d, members, site, undo } = cluster;
      offer(cluster, [
        { name: 'nvtop', fields: { Depends: 'libtop' } },
        ...['r-base', 'libtop', 'by-hand'].map(name => ({ name })),
      ]);
      site.publish('lab', [{ name: 'in-house' }]);
      a.writeFile('/root/lab.asc', site.signer.keyring);
      await installByHand([d], 'by-hand', undo);
      const before = async (line: string) =>
        line.includes('remove') && assert.deepEqual(await versionsOf([a, d], 'libtop'), ['', '1']);
      undo(() => asRoot(a, 'clusterctl package source remove lab --yes'));
      await followDocs('Install software', shellOn(a, '/root'), {
        values: { URL: `${site.url}/lab` },
        before,
      });
      assert.deepEqual(await versionsOf(members, 'r-base'), ['1', '1', '1', '1']);
      assert.deepEqual(await versionsOf([d], 'libtop'), ['']);

      await asRoot(a, 'clusterctl package add in-house by-hand');
      assert.deepEqual(await versionsOf(members, 'in-house'), ['1', '1', '1', '1']);
      assert.match(await asRoot(a, 'clusterctl backup export -'), /"in-house"/);
      await asRoot(a, 'clusterctl package remove r-base in-house by-hand --yes');
      assert.deepEqual(await versionsOf([a, d], 'by-hand'), ['', '1']);
    },
  );

  row(
    'a misspelt name, a removal, a change to SLURM and a wrong key are refused before they are saved',
    async cluster => {
      const { a, site } = cluster;
      offer(cluster, [
        { name: 'rival', fields: { Conflicts: 'git' } },
        { name: 'greedy', fields: { Depends: 'munge (>= 99)' } },
        { name: 'munge', version: '99' },
      ]);
      const before = await askJson(a, 'config show');
      await assertExits(2, a, addOnD('riv.l'), /no apt source has a package named riv.l/);
      await assertExits(2, a, addOnD('rival'), /apt would remove git/);
      await assertExits(2, a, addOnD('greedy'), /apt would change SLURM \(munge\)/);
      const key = '/etc/apt/trusted.gpg.d/debian-archive-trixie-stable.asc';
      await assertExits(
        2,
        a,
        `clusterctl package source add x ${site.url}/stand-ins trixie main --yes --key ${key}`,
        /is not signed/,
      );
      assert.deepEqual(await askJson(a, 'config show'), before);
    },
  );

  row('a failing postinst is reported, and leaves dpkg and the jobs working', async cluster => {
    const { a, d, shows, undo } = cluster;
    offer(cluster, [withPostinst('broken', 'exit 1')]);
    undo(() => asRoot(a, 'clusterctl package remove broken --yes'));
    await assertExits(6, a, addOnD('broken'));
    await shows(a, 'not-installed', notInstalled(/broken: .*post-installation script/));
    assert.equal(await asRoot(a, 'srun --mem=10 -w node-d hostname'), 'node-d\n');
    await untilOutput(d, 'dpkg --audit && echo end', /^end/);
  });

  for (const { title, name, token, ...scripts } of obstacles)
    row(`${title} is named, and the package arrives when the cause is gone`, async cluster => {
      const { a, d, inject, shows } = cluster;
      offer(cluster, [{ name }]);
      await asRoot(d, 'apt-get update');
      const cure = await inject(scripted(d, scripts));
      await assertExits(6, a, addOnD(name));
      await shows(a, 'not-installed', notInstalled(token));
      const { checks } = await askJson(a, 'status');
      assert.equal(checks.find((each: { name: string }) => each.name === 'slurm').ok, true);
      await cure();
      await untilVersions([d], name, ['1']);
    });

  row(
    'the repair on a full disk removes nothing that has worked, or that the cluster runs on',
    async cluster => {
      const { a, d, inject, shows } = cluster;
      const failing = "[ ! -e /run/full ] || { echo 'No space left on device' >&2; exit 1; }";
      const names = 'drbd-utils-stand-in viewer';
      offer(
        cluster,
        [...names.split(' '), 'newcomer'].map(name => withPostinst(name, failing)),
      );
      await asRoot(a, addOnD(names));
      const states = `dpkg-query -Wf '\${db:Status-Status} ' ${names}`;
      const cure = await inject(
        scripted(d, {
          cause: `touch /run/full; ! apt-get -o DPkg::Lock::Timeout=60 install --reinstall --yes ${names}`,
          proof: `${states} | grep half-configured`,
          cure: 'rm /run/full',
        }),
      );
      await assertExits(6, a, addOnD('newcomer'));
      await shows(a, 'not-installed', notInstalled(/the disk is full/));
      assert.equal(await asRoot(d, states), 'half-configured half-configured \n');
      await cure();
      for (const name of [...names.split(' '), 'newcomer']) await untilVersions([d], name, ['1']);
    },
  );

  row(
    'a power cut in dpkg is repaired, and the member gets what it has missed before its first job',
    async cluster => {
      const { a, d, inject, shows } = cluster;
      const once = '[ -e /var/tmp/begun ] || { touch /var/tmp/begun; sync -f /var/tmp; sleep 600; }';
      offer(cluster, [withPostinst('slow', once), late('missed')]);
      const adding = attempt(a, addOnD('slow'));
      await untilOutput(d, 'ls /var/tmp/begun && sync -f /var/tmp', /^\/var/);
      const boot = await inject(powerCut(d));
      await shows(a, 'member-dead', { member: d.name });
      await adding;
      await assertExits(0, a, addOnD('missed'), /node-d +offline/);
      await boot();
      await assertFirstJobHas('missed', d, a);
      assert.deepEqual(await versionsOf([d], 'slow'), ['1']);
    },
  );

  row(
    'a machine can use nothing until it is a member, and gets the packages before its first job',
    async cluster => {
      const { a, e, undo } = cluster;
      offer(cluster, [late('listed')]);
      undo(() => asRoot(a, 'clusterctl invite approval off'));
      await asRoot(a, 'clusterctl invite approval on; clusterctl package add listed');
      await asRoot(e, 'systemctl start node-agent');
      undo(() => asRoot(e, 'clusterctl leave --yes --keep-packages'));
      await untilOutput(a, 'clusterctl invite approval', /node-e/);
      for (const args of [
        'run -- touch /root/ran',
        'logs node-a',
        'package add listed',
        'upgrade --schedule "Sun 03:00" --yes',
      ]) {
        await assertExits(4, a, `runuser -u ada -- clusterctl ${args}`);
        assert.match(String((await attempt(e, `clusterctl ${args}`)).exitCode), /^[1-7]$/, args);
      }
      await asRoot(a, 'test ! -e /root/ran; clusterctl member approve node-e');
      await assertFirstJobHas('listed', e, a);
    },
  );
}
