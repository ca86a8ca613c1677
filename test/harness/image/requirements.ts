// Checks whether this computer can run virtual machines.
import { accessSync, constants, readFileSync } from 'node:fs';
import { programsForPackages } from '../../../deploy/package/packages.ts';
import { missingFor } from '../lab/requirements.ts';

const programs: Readonly<Record<string, string>> = {
  'qemu-system-x86_64': 'qemu-system-x86',
  'qemu-img': 'qemu-utils',
  mmdebstrap: 'mmdebstrap',
  ...programsForPackages('amd64'),
  mke2fs: 'e2fsprogs',
  ssh: 'openssh-client',
  'ssh-keygen': 'openssh-client',
  setpriv: 'util-linux',
  unshare: 'util-linux',
};

/** Returns the reason to skip tests with virtual machines; undefined if this computer can run them. */
export function missingForImage(): string | undefined {
  return process.arch === 'x64' ? missingFor(programs) : 'needs x86-64';
}

/** Machines use KVM if it works, and emulation otherwise. CLUSTEROS_TEST_ACCEL=kvm or =tcg overrides this choice. */
export function isEmulated(): boolean {
  const wish = process.env.CLUSTEROS_TEST_ACCEL;
  return wish === undefined ? !hasRealKvm() : wish !== 'kvm';
}

/** Returns QEMU's processor options. */
export function acceleration(): readonly string[] {
  if (!isEmulated()) return ['-accel', 'kvm', '-cpu', 'host'];
  return [
    ['-accel', 'tcg,thread=multi'],
    // If an emulated machine gets no CPU time for a while, Linux stops trusting the TSC and switches to a much slower clock. To prevent
    // this, pretend to be VMware, where Linux always trusts the TSC. Linux recognises VMware by the serial number and by an I/O port that
    // QEMU also has (vmware_platform).
    ['-cpu', 'qemu64,-hypervisor', '-smbios', 'type=1,serial=VMware-emulated'],
    // QEMU 7.2 translates a library again for every address at which it is loaded, so turn off address randomisation.
    ['-smbios', 'type=11,value=io.systemd.credential:sysctl.extra=kernel.randomize_va_space=0'],
  ].flat();
}

/** Checks the CPU flags in addition to /dev/kvm, because on hosts without these flags KVM cannot boot an ordinary kernel. */
function hasRealKvm(): boolean {
  try {
    accessSync('/dev/kvm', constants.R_OK | constants.W_OK);
  } catch {
    return false;
  }
  return /^flags\s*:.*\b(svm|vmx)\b/m.test(readFileSync('/proc/cpuinfo', 'utf8'));
}
