// Installs two BIOS machines with NVMe disks from the same stick, and boots them from their disks as two nodes of a cluster. Then boots a
// third machine from a copy of the second machine's disk. The third machine must detect that the disk is a copy, and join as a new node.
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { after, before } from 'node:test';
import { stringify } from 'yaml';
import { DiskMachine, type MachineDisk, makeDisk, makeKey } from '../../harness/disk/disk-machine.ts';
import { diskImage, ensureImage, missingForDisk } from '../../harness/disk/image.ts';
import {
  clusterTimeoutMs,
  installTimeoutMs,
  jobTimeoutMs,
  stickMib,
  targetMib,
  threeTimeoutMs,
} from '../../harness/disk/limits.ts';
import { clusterSlowdown, missingForSlowClock } from '../../harness/disk/slow-clock.ts';
import { type WatchedFolder, watchedFolder } from '../../harness/image/janitor.ts';
import { randomWire } from '../../harness/image/wire.ts';
import { testUnless } from '../../harness/test-unless.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { holdScript } from '../../unit/boot/install/hold-at.ts';

const missing = missingForDisk() ?? missingForSlowClock(clusterSlowdown);
const test = testUnless(missing);
const numbers = [1, 2, 3] as const;
type Which = (typeof numbers)[number];
const addressOf = (number: Which) => `100.64.0.${number}`;
const macOf = (number: Which) => `52:54:00:ab:02:0${number}`;
const group = randomWire();
let folder: WatchedFolder;
/** Numbers of the machines that were installed. The later tests need both 1 and 2. */
const installed = new Set<Which>();
const running: DiskMachine[] = [];

before(() => {
  if (missing !== undefined) return;
  ensureImage();
  folder = watchedFolder('clusteros-install-bios-');
  makeKey(folder.path);
  makeDisk(fileOf('stick'), stickMib, diskImage);
  for (const number of [1, 2]) makeDisk(fileOf(`nvme-${number}`), targetMib);
});
after(async () => {
  await Promise.all(running.map(each => each.powerOff()));
  folder?.remove();
});

function fileOf(name: string): string {
  return `${folder.path}/${name}.qcow2`;
}

const nvme = (number: Which): MachineDisk => ({
  file: fileOf(`nvme-${number}`),
  format: 'qcow2',
  bus: 'nvme',
  serial: `NVME${number}`,
});
const machineOf = (number: Which, name: string, disks: readonly MachineDisk[]) =>
  new DiskMachine({
    folder: folder.path,
    name,
    firmware: 'bios',
    disks,
    mac: `52:54:00:ab:01:0${number}`,
    uuid: `b2f0c0de-1111-4222-8333-44445555000${number}`,
    wire: { group, mac: macOf(number) },
  });

/** netplan settings that choose the IP address by MAC address, so that the same file works on all machines. */
const wire = stringify({
  network: {
    version: 2,
    renderer: 'networkd',
    ethernets: Object.fromEntries(
      numbers.map(number => [
        `wire${number}`,
        { match: { macaddress: macOf(number) }, addresses: [`${addressOf(number)}/24`] },
      ]),
    ),
  },
});

/** Boots a machine from the stick, and installs the system to the machine's own disk. */
async function install(number: Which, prepare: (machine: DiskMachine) => Promise<void>): Promise<void> {
  const stick: MachineDisk = { file: fileOf('stick'), format: 'qcow2', bus: 'usb', serial: 'STICK' };
  const machine = machineOf(number, `stick-${number}`, [stick, nvme(number)]);
  running.push(machine);
  await machine.whileOn(async () => {
    await prepare(machine);
    const argv = ['cluster-os-install', '--disk', `serial:NVME${number}`, '--yes'];
    const { exitCode, stdout, stderr } = await machine.run(argv, { timeoutMs: installTimeoutMs });
    assert.equal(exitCode, 0, `${stdout}${stderr}`);
    assert.match(stdout, /is ready\. Run "poweroff", remove the stick/);
    installed.add(number);
    await machine.shutDown();
  });
}

/** Boots a machine from its own disk, without the stick, and adds it to the cluster. */
async function join(number: Which): Promise<DiskMachine> {
  const machine = machineOf(number, `disk-${number}`, [nvme(number)]);
  running.push(machine);
  await machine.powerOn();
  await machine.heard(async () => {
    const settings = {
      bind: `${addressOf(number)}:7443`,
      peers: numbers.map(each => `${addressOf(each)}:7443`),
      // The first machine creates the cluster before the others start.
      bootstrap: number === 1 ? 'auto' : 'join',
      integrations: { tailscale: { enabled: false } },
    };
    await machine.must('umask 077; cat > /etc/clusteros/node.yaml', { input: stringify(settings) });
    await machine.must('systemctl restart tailscale-auth wait-for-tailscale node-agent', {
      timeoutMs: clusterTimeoutMs,
    });
  });
  return machine;
}

/** Values that must be different on each machine. */
async function identityOf(machine: DiskMachine) {
  const { stdout } = await machine.run(['clusterctl', 'status', '-o', 'json']);
  return {
    machineId: await machine.must('cat /etc/machine-id'),
    hostKey: await machine.must('cut -d" " -f2 /etc/ssh/ssh_host_ed25519_key.pub'),
    id: JSON.parse(stdout).id as string,
  };
}
type Identity = Awaited<ReturnType<typeof identityOf>>;
const identities: Identity[] = [];

/** Waits until a job runs on all machines, and checks that their identities differ. */
async function together(machines: readonly DiskMachine[]): Promise<void> {
  const [first] = machines;
  assert.ok(first);
  const names = (await Promise.all(machines.map(each => each.must('hostname')))).sort();
  await waitFor(
    async () => {
      const argv = ['srun', '--immediate=60', `-N${machines.length}`, 'hostname'];
      const { stdout } = await first.run(argv, { timeoutMs: jobTimeoutMs });
      return stdout.trim().split('\n').sort().join() === names.join();
    },
    { what: `a job on all ${machines.length} machines`, timeoutMs: threeTimeoutMs * clusterSlowdown },
  );
  identities.splice(0, identities.length, ...(await Promise.all(machines.map(identityOf))));
  for (const what of ['machineId', 'hostKey', 'id'] as const) {
    const values = identities.map(each => each[what]);
    assert.equal(new Set(values).size, machines.length, `${what}: ${values.join(', ')}`);
    assert.ok(values.every(value => value !== ''));
  }
}

test('the installer finds an NVMe disk by its serial number, and installs to it on a BIOS machine', () =>
  install(1, async machine => {
    const wrong = await machine.run(['cluster-os-install', '--disk', 'serial:OTHER', '--yes']);
    assert.equal(wrong.exitCode, 4, wrong.stdout + wrong.stderr);
    assert.match(wrong.stderr, /no disk has the serial number OTHER/);
    await machine.must('clusterctl key create --out /etc/clusteros/cluster.key');
    await machine.must('umask 077; cat > /etc/netplan/60-wire.yaml', { input: wire });
  }));

test('a second machine can be installed after its first installation was killed while writing the boot loader', () =>
  install(2, async machine => {
    const hold = {
      words: '] install GRUB for UEFI',
      output: '/tmp/hold/output',
      marker: '/tmp/hold/marker',
    };
    await machine.must('mkdir /tmp/hold && cat > /tmp/hold/chroot && chmod +x /tmp/hold/chroot', {
      input: holdScript(hold),
    });
    await machine.must(
      `PATH=/tmp/hold:$PATH setsid cluster-os-install --disk serial:NVME2 --yes < /dev/null > ${hold.output} 2>&1 & echo $! > /run/cut.pid`,
    );
    await waitFor(async () => (await machine.run(['test', '-e', hold.marker])).exitCode === 0, {
      what: 'the installer to write the boot loader',
      timeoutMs: installTimeoutMs,
      explain: () => machine.must(`cat ${hold.output}`),
    });
    await machine.must('kill -KILL "$(cat /run/cut.pid)"');
    const isOver = async () =>
      (await machine.run(['sh', '-c', 'pidof grub-install || pgrep -f "[c]luster-os-install --disk"']))
        .exitCode === 1;
    await waitFor(isOver, {
      what: 'the processes of the killed installation to exit',
      timeoutMs: clusterTimeoutMs,
    });
    assert.equal(await machine.must('findmnt -rno TARGET | grep ^/mnt || true'), '');
    // This takes a while: the killed installation has evicted the program from the page cache, so it is read from the stick again.
    const list = await machine.must('cluster-os-install --list', { timeoutMs: clusterTimeoutMs });
    assert.match(list, /serial NVME2.*an interrupted installation/);
  }));

test('both machines boot from their own disks, grow their root partitions and form a cluster', async () => {
  assert.deepEqual([...installed], [1, 2]);
  const machines = [await join(1), await join(2)];
  for (const machine of machines)
    await machine.heard(async () => {
      assert.match(await machine.must('findmnt -no SOURCE /'), /^\/dev\/nvme0n1p\d$/);
      assert.equal((await machine.run(['test', '-d', '/sys/firmware/efi'])).exitCode, 1);
      assert.ok(Number(await machine.must('df --output=size -m / | tail -1')) > targetMib * 0.8);
    });
  await together(machines);
  for (const machine of machines) assert.equal(await machine.must('systemctl --failed --no-legend'), '');
  await machines[1]?.must('sync');
});

test('a third machine detects that its disk is a copy, and joins as a new node', async () => {
  assert.equal(identities.length, 2, 'the first two machines did not form a cluster');
  const second = running.at(-1);
  await second?.shutDown();
  copyFileSync(fileOf('nvme-2'), fileOf('nvme-3'));
  await second?.powerOn();
  const copy = await join(3);
  await copy.heard(async () => {
    // first-boot logs this before it changes the machine-id, so journalctl only finds it with --merge.
    const thisBoot = '_BOOT_ID="$(tr -d - < /proc/sys/kernel/random/boot_id)"';
    const said = await copy.must(`journalctl --merge ${thisBoot} -u first-boot --no-pager`);
    assert.match(said, /this disk comes from another machine, so this machine will get a new identity/);
    // The old identity is kept, readable by root only.
    assert.match(await copy.must('stat -c "%a" /var/lib/clusteros/former-*'), /^700$/m);
  });
  await together([running.at(-3), second, copy].filter(each => each !== undefined));
});
