// The Debian packages that test/run.ts installs before it runs tests. Some packages are left out on purpose, because they would change this
// computer at its next boot: cloud-init, docker-registry and prometheus. A test that needs one of them fails,
// and names it. .ci/install installs them too.
import { kernelPackages } from './kernel/build.ts';
import { clusterPackages } from './lab/requirements.ts';

const diskTools = ['dosfstools', 'e2fsprogs', 'fdisk', 'gdisk', 'mtools', 'openssh-client', 'rsync'];
const compiler = ['gcc', 'libc6-dev'];
const k3sCompiler = [...compiler, 'busybox-static', 'libseccomp-dev', 'libsqlite3-dev', 'zstd'];
const virtualMachines = [...clusterPackages, ...diskTools, 'qemu-system-x86', 'qemu-utils', 'socat'];

const pythonClient = ['protobuf-compiler', 'protobuf-compiler-grpc', 'python3-grpcio', 'python3-protobuf'];

const journeys = [
  ...clusterPackages,
  ...diskTools,
  ...k3sCompiler,
  ...kernelPackages,
  ...pythonClient,
  'apt-utils',
  'curl',
  'gnupg',
  'gpgv',
  'python3',
  'unzip',
];

/** The packages of each suite. `quick` is "make test". */
export const suitePackages: Readonly<Record<string, readonly string[]>> = {
  quick: [
    ...clusterPackages,
    ...compiler,
    ...diskTools,
    'curl',
    'fish',
    'lua-check',
    'lua5.1',
    'netplan.io',
    'patch',
    'pyflakes3',
    'shellcheck',
    'wpasupplicant',
    'zsh',
  ],
  e2e: journeys,
  faults: [
    ...journeys,
    'apache2-utils',
    'binutils-aarch64-linux-gnu',
    'chromium',
    'gcc-aarch64-linux-gnu',
    'iptables',
    'libc6-dev-arm64-cross',
  ],
  vm: [...virtualMachines, ...k3sCompiler, 'libfaketime', 'ovmf'],
};
