// The architectures that packages and images can be built for, keyed by Debian architecture name.

export interface Architecture {
  /** Node's name, as in `process.arch` and in the npm package `node-linux-ARCH`. */
  readonly node: 'x64' | 'arm64';
  /**
   * Integrity hash of the npm package with this Node version (`npm view node-linux-ARCH@VERSION dist.integrity`). Update this value when
   * package.json changes the version of Node.
   */
  readonly nodeIntegrity: string;
  /** Prefix of the `strip` program, and the Debian package that contains it. */
  readonly binutils: { readonly prefix: string; readonly package: string };
  /** Prebuilt classic-level addon for glibc. */
  readonly addon: string;
  /** Architecture name in the file names of shim and the signed GRUB. */
  readonly efiName: string;
  /** GRUB packages, in addition to the common ones. */
  readonly grubPackages: readonly string[];
  /** Whether to install GRUB for BIOS. */
  readonly hasBios: boolean;
  /** sgdisk type code that systemd-repart uses to identify the root partition. */
  readonly rootType: string;
  /** Kernel name and speed of the serial console. */
  readonly serial: string;
  /** Whether GRUB can use the serial port directly, rather than only through the firmware's console. */
  readonly hasGrubSerial: boolean;
  /** CPU microcode packages. */
  readonly microcode: readonly string[];
  /** Value of the e_machine field in the ELF header of this architecture's programs (see elf(5)). */
  readonly elfMachine: number;
  /** Entry in /proc/sys/fs/binfmt_misc that runs these programs on other architectures. */
  readonly emulator: string;
}

export type ArchitectureName = 'amd64' | 'arm64';

export const architectures: Readonly<Record<ArchitectureName, Architecture>> = {
  amd64: {
    node: 'x64',
    nodeIntegrity:
      'sha512-82fwYN3CqtVzekJVN9X42nvUc15qwR7kfgT0+njmxH/edUbwyqicOE+8pZ0CMxFqb1lZRi6kUjpoN7JQ5fkmLQ==',
    binutils: { prefix: 'x86_64-linux-gnu-', package: 'binutils-x86-64-linux-gnu' },
    addon: 'linux-x64/classic-level.node',
    efiName: 'x64',
    grubPackages: ['grub-efi-amd64-bin', 'grub-efi-amd64-signed', 'grub-pc-bin'],
    hasBios: true,
    rootType: '8304',
    serial: 'ttyS0,115200',
    hasGrubSerial: true,
    microcode: ['intel-microcode', 'amd64-microcode'],
    elfMachine: 62,
    emulator: 'qemu-x86_64',
  },
  arm64: {
    node: 'arm64',
    nodeIntegrity:
      'sha512-NK7EaNKQmgpHGI3bk48eZsXdgLUlg5Bj3kFw0xZqdDcNnZqlIZzcmUeR9NmMTIanFSIpVzrcTi9zOzfdFoyxFQ==',
    binutils: { prefix: 'aarch64-linux-gnu-', package: 'binutils-aarch64-linux-gnu' },
    addon: 'linux-arm64/classic-level.armv8.node',
    efiName: 'aa64',
    grubPackages: ['grub-efi-arm64-bin', 'grub-efi-arm64-signed'],
    hasBios: false,
    rootType: '8305',
    serial: 'ttyAMA0,115200',
    hasGrubSerial: false,
    microcode: [],
    elfMachine: 183,
    emulator: 'qemu-aarch64',
  },
};

/** The architecture of this machine. */
export const ownArchitecture: ArchitectureName = process.arch === 'arm64' ? 'arm64' : 'amd64';
