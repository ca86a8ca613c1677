// The faults of the replicated shared folders, for the rows in test/faults/copies and for the soak. ../rows/faults.ts has the common ones.
import { readFileSync } from 'node:fs';
import { exec } from '../exec.ts';
import { asRoot } from '../journey.ts';
import type { Child } from '../lab/child.ts';
import type { Host } from '../lab/host.ts';
import { type Fault, powerCut, scripted } from '../rows/faults.ts';
import { waitFor } from '../wait-for.ts';
import { boot, resyncsOn, shutDown, untilDrbd } from './replicated.ts';

/** For bash: the image of a machine's copy, on its system disk or on another one. */
export const image = '$(find /srv/clusteros -type f -name files.img)';
const volume = '/run/clusteros-home/volume';

export function installFixture(host: Host, name: string): void {
  host.writeFile(`/opt/${name}`, readFileSync(new URL(`../fixtures/${name}`, import.meta.url)));
}

export const oneWayCut = (from: Host, to: Host): Fault => ({
  name: `a cut from ${from.name} to ${to.name}`,
  cause: lab => lab.cutOneWay(from.name, to.name),
  hasHappened: async () => !(await from.reaches(to.ip)),
  cure: lab => lab.heal(),
});

/** A plain poweroff. */
export const shutdown = (host: Host): Fault => ({
  ...powerCut(host),
  name: `a shutdown of ${host.name}`,
  cause: lab => shutDown(lab, host),
});

/** `clusterctl member reboot`. The machine stays off until the cure. */
export const reboot = (host: Host, flags = ''): Fault => ({
  ...powerCut(host),
  name: `a reboot of ${host.name}`,
  async cause(lab) {
    await asRoot(host, `clusterctl member reboot ${host.name} --yes --no-wait ${flags}`);
    await waitFor(() => !host.isOn, { what: `the shutdown of ${host.name}`, timeoutMs: 600_000 });
    await lab.powerOff(host.name);
  },
});

/** A power cut, after which the machine has the address that ends in `number`. */
export const newAddress = (host: Host, number: number): Fault => ({
  ...powerCut(host),
  async cure(lab) {
    const former = host.ip;
    await lab.renumber(host.name, number);
    await boot(lab, host);
    await exec(
      host,
      `sed -i '/^bind:/s/${former}:/${host.ip}:/' ${host.paths.config}; sync ${host.paths.config}`,
    );
    await exec(host, 'systemctl restart node-agent');
  },
});

/** Only DRBD loses its packets. A reboot also ends this. */
export const blockedReplication = (host: Host) =>
  scripted(host, {
    cause:
      "nft 'table ip test { chain in { type filter hook input priority 0; tcp dport 650-651 drop; tcp sport 650-651 drop; }; }'",
    proof: "grep -q 'ds:.*/DUnknown' /proc/drbd",
    cure: 'nft add table ip test; nft delete table ip test',
  });

/** DRBD loses its connection once. A resync follows. */
export function droppedConnection(standby: Host): Fault {
  let resyncs = 0;
  const ends = '$(drbdsetup show all | awk \'$1 == "address" { sub(/;/, ""); print $2 ":" $3 }\' | tac)';
  return {
    name: `a dropped connection on ${standby.name}`,
    async cause() {
      resyncs = await resyncsOn(standby);
      await exec(standby, `drbdsetup disconnect ${ends} --force`);
    },
    hasHappened: async () => (await resyncsOn(standby)) > resyncs,
  };
}

/** The next resync stops halfway, until the server boots. */
export const pausedResync = (server: Host) =>
  scripted(server, { cause: 'drbdsetup pause-sync /dev/drbd14?', proof: "grep -q ' r--u' /proc/drbd" });

/** Keeps empty flushes in flight while the host serves. DRBD 8.4 has lost those, so the cure fails unless all of them return. */
export function flushes(host: Host): Fault {
  let flusher: Child | undefined;
  const hasSaid = (line: string) => flusher?.stdout.includes(line) === true;
  const stop = '/run/stop-flushing';
  return {
    name: `flushes on ${host.name}`,
    async cause() {
      installFixture(host, 'flusher.py');
      await exec(host, `rm -f ${stop}`);
      flusher = await host.spawn(['python3', '/opt/flusher.py', stop]);
    },
    hasHappened: () => hasSaid('waiting'),
    async cure() {
      await exec(host, `touch ${stop}`);
      await waitFor(() => hasSaid('all flushes have returned'), { what: 'the flushes', timeoutMs: 120_000 });
    },
  };
}

/** Leaves 250 MiB. SLURM keeps memory for the system, so jobs alone would never make the kernel reclaim any. */
export function memoryPressure(host: Host): Fault {
  const availableMib = "$(awk '/^MemAvailable/ { print int($2 / 1024) }' /proc/meminfo)";
  const hold = `import time; held = b'x' * ((${availableMib} - 250) << 20); time.sleep(3600)`;
  return scripted(host, {
    cause: `systemd-run --quiet --collect --unit=holder python3 -c "${hold}"`,
    proof: `test ${availableMib} -lt 400`,
    cure: 'systemctl stop holder',
  });
}

/** The first sector of a file in ada's home, which must be synced. */
export async function sectorOf(server: Host, name: string): Promise<number> {
  return Number(/\]: (\d+)\.\./.exec(await exec(server, `xfs_bmap ${volume}/files/home/ada/${name}`))?.[1]);
}

export const firstLineAt = (host: Host, sector: number) =>
  exec(host, `dd if=${image} skip=${sector} count=1 iflag=direct status=none | sed -n 1p`);

/** One disk changes a block without an error. */
export const rottenBlock = (host: Host, sector: number): Fault => ({
  name: `a rotten block on ${host.name}`,
  cause: () =>
    exec(
      host,
      `dd if=<(yes rot) of=${image} bs=4k seek=${sector / 8} count=1 iflag=fullblock conv=notrunc,fsync`,
    ),
  hasHappened: async () => (await firstLineAt(host, sector)) === 'rot\n',
});

/** Lets DRBD compare one block, which is faster than `clusterctl home verify`. */
export async function compareBlock(server: Host, sector: number): Promise<void> {
  await exec(server, `drbdsetup verify /dev/drbd14? --start=${sector} --stop=${sector + 72}`);
  await untilDrbd(server, /cs:Connected/);
}

export const shutDownVolume = (server: Host) =>
  scripted(server, {
    cause: `dmesg | wc -l >/run/lines; xfs_io -x -c 'shutdown -f' ${volume}`,
    proof: "dmesg | tail -n +$(</run/lines) | grep -qi 'XFS.*shut'",
  });

/** Where `damagedVolume` writes, in bytes. `inodes` is their header in the first allocation group. */
export const partsOfXfs = {
  superblock: { from: 0, count: 3 },
  inodes: { from: 8192, count: 3 },
  log: { from: 2 ** 20, count: 60 * 2 ** 20 },
};

/** Writes to the device while the volume is not mounted, so both copies get the damage. */
export function damagedVolume(server: Host, part: keyof typeof partsOfXfs): Fault {
  const { from, count } = partsOfXfs[part];
  const signal = (name: string) => `systemctl kill --signal=${name} --kill-whom=main node-agent`;
  const write = `dd if=<(yes bad) of=$device bs=1M seek=${from}B count=${count}B iflag=fullblock conv=notrunc,fsync`;
  return {
    name: `damage to the ${part} of XFS`,
    cause: () =>
      exec(
        server,
        `device=$(findmnt -no SOURCE ${volume}); ${signal('STOP')}; trap '${signal('CONT')}' EXIT
systemctl stop clusteros-home-volume; ${write}`,
      ),
    hasHappened: async () => (await firstLineAt(server, from / 512)).startsWith('bad'),
  };
}

/** DRBD does this after an I/O error. The agent attaches the copy again. */
export const detachedDisk = (host: Host) =>
  scripted(host, {
    cause: 'dmesg | wc -l >/run/lines; drbdsetup detach /dev/drbd14? --force',
    proof: "dmesg | tail -n +$(</run/lines) | grep -q -- '-> Diskless'",
  });

export const deletedCopy = (host: Host) =>
  scripted(host, {
    cause: `file=${image}; chattr -a $(dirname $file); rm $file`,
    proof: `test -z "${image}"`,
  });

/** Adds a disk for `clusterctl home use-disk`, which is there after each boot. The next three faults need the copy on it. */
export async function addSecondDisk(host: Host): Promise<string> {
  host.writeFile(
    '/etc/systemd/system/second-disk.service',
    `[Unit]\nBefore=node-agent.service
[Service]\nType=oneshot\nRemainAfterExit=yes\nExecStart=losetup --direct-io=on ${secondDisk} /second.img
[Install]\nWantedBy=node-agent.service\n`,
  );
  await exec(
    host,
    'truncate --size=1800M /second.img; systemctl enable --now second-disk; sync --file-system /',
  );
  return secondDisk;
}

const secondDisk = '/dev/loop7';
const onSecondDisk = 'cd /srv/clusteros/disk-*';

export const fullDisk = (host: Host) =>
  scripted(host, {
    cause: `${onSecondDisk}; fallocate -l 1T filler || true`,
    proof: `${onSecondDisk}; df --output=avail . | grep -qx ' *0'`,
    cure: `${onSecondDisk}; rm filler`,
  });

export const hangingDisk = (host: Host) =>
  scripted(host, {
    cause: `${onSecondDisk}; fsfreeze --freeze .`,
    proof: `${onSecondDisk}; LC_ALL=C fsfreeze --freeze . 2>&1 | grep -q busy`,
    cure: `${onSecondDisk}; fsfreeze --unfreeze .`,
  });

/** Every request fails, because the device shrinks to one sector. The data is still there after a power cycle. */
export function failingDisk(host: Host): Fault {
  // LOOP_GET_STATUS64, and LOOP_SET_STATUS64 with another lo_sizelimit (loop(4)).
  const shrink = `import fcntl, struct; disk = open("${secondDisk}"); info = bytearray(232); fcntl.ioctl(disk, 0x4C05, info); struct.pack_into("Q", info, 32, 512); fcntl.ioctl(disk, 0x4C04, info)`;
  return {
    ...scripted(host, {
      cause: `python3 -c '${shrink}'`,
      proof: `test $(blockdev --getsz ${secondDisk}) = 1`,
    }),
    async cure(lab) {
      await lab.powerOff(host.name);
      await boot(lab, host);
    },
  };
}
