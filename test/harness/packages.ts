// The Debian packages that test/run.ts installs before it runs tests. Some packages are left out on purpose, because they would change this
// computer at its next boot: cloud-init, mariadb-server, prometheus and qemu-user-static. Tests that need a missing package are skipped
// with the reason.
import { clusterPackages } from './lab/requirements.ts';

const diskTools = ['dosfstools', 'e2fsprogs', 'fdisk', 'gdisk', 'mtools', 'openssh-client', 'rsync'];
const debianBuilder = ['binutils', 'mmdebstrap'];
const compiler = ['gcc', 'libc6-dev'];
const k3sCompiler = [...compiler, 'libsqlite3-dev'];
const virtualMachines = [...debianBuilder, ...diskTools, 'qemu-system-x86', 'qemu-utils', 'socat'];

/** Packages for a run without arguments. */
export const quickPackages = [...clusterPackages, ...diskTools, 'fish', 'netplan.io', 'wpasupplicant', 'zsh'];

/** Packages for each tier that needs any. */
export const tierPackages: Readonly<Record<string, readonly string[]>> = {
  unit: quickPackages,
  k3s: [...clusterPackages, ...k3sCompiler, 'curl', 'iptables', 'python3'],
  package: [...clusterPackages, ...debianBuilder, ...diskTools],
  lab: [...clusterPackages, ...debianBuilder, ...compiler, 'chromium', 'curl'],
  soak: [...clusterPackages, ...debianBuilder, ...compiler],
  health: [...clusterPackages, ...debianBuilder, ...compiler],
  fleet: [...clusterPackages, ...debianBuilder, ...compiler, 'apt-utils', 'curl', 'gnupg', 'gpgv', 'unzip'],
  people: [...clusterPackages, ...debianBuilder, ...compiler, 'chromium', 'curl', 'unzip'],
  gpu: [...clusterPackages, ...debianBuilder, ...compiler, 'apt-utils', 'gnupg', 'gpgv'],
  tailnet: clusterPackages,
  image: virtualMachines,
  disk: [...virtualMachines, ...k3sCompiler, 'busybox-static', 'libfaketime', 'libseccomp-dev', 'ovmf'],
};
