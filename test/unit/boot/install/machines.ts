// Typical machines, in the format of lsblk.

const gb = 1e9;

function device(kname: string, type: string, size: number, more: object = {}, children: object[] = []) {
  const flags = { ro: false, rm: false, hotplug: false, mountpoints: [null] };
  const names = { model: null, serial: null, tran: null, parttype: null };
  return { kname, path: `/dev/${kname}`, type, size, ...flags, ...names, ...more, children };
}

const text = (blockdevices: readonly object[]) => JSON.stringify({ blockdevices });
const removable = { rm: true, hotplug: true };

/** A server that was booted from a stick, with a Windows disk (NVMe), a blank NVMe disk and a DVD drive. */
export const stickAndDisks = text([
  device('sda', 'disk', 15.5 * gb, { ...removable, model: 'Cruzer Blade    ', serial: '4C53', tran: 'usb' }, [
    device('sda1', 'part', 2 ** 20, { parttype: '21686148-6449-6e6f-744e-656564454649' }),
    device('sda2', 'part', 2 ** 26, {
      mountpoints: ['/boot/efi'],
      parttype: 'c12a7328-f81f-11d2-ba4b-00a0c93ec93b',
    }),
    device('sda3', 'part', 15.4 * gb, { mountpoints: ['/'] }),
  ]),
  device('sr0', 'rom', gb, removable),
  device('nvme0n1', 'disk', 512 * gb, { model: 'SAMSUNG MZVLB512', serial: 'S4EWNX0R', tran: 'nvme' }, [
    device('nvme0n1p1', 'part', 512 * gb),
  ]),
  device('nvme1n1', 'disk', 1024 * gb, { model: 'WDC PC SN730', serial: '20351M80', tran: 'nvme' }),
]);

const root = device('dm-0', 'lvm', 100 * gb, { mountpoints: ['/'] });
const raid = () => device('md0', 'raid1', 2000 * gb, {}, [root]);

/**
 * A server whose root is a volume on a RAID of two disks. A third disk is used as swap, a fourth contains an encrypted volume, and a fifth is
 * read-only.
 */
export const raidServer = text([
  device('sda', 'disk', 2000 * gb, { serial: 'ZC20A1B2' }, [raid()]),
  device('sdb', 'disk', 2000 * gb, { serial: 'ZC20C3D4' }, [raid()]),
  device('sdc', 'disk', 500 * gb, {}, [device('sdc1', 'part', 500 * gb, { mountpoints: ['[SWAP]'] })]),
  device('sdd', 'disk', 500 * gb, {}, [
    device('sdd1', 'part', 500 * gb, {}, [device('dm-1', 'crypt', 500 * gb)]),
  ]),
  device('sde', 'disk', 500 * gb, { ro: true }),
]);
