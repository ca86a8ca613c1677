// The programs in the executable, by name. Each program is loaded only when it is called, so that it starts without the dependencies of the
// other programs.
export const programs: Readonly<Record<string, () => Promise<unknown>>> = {
  'node-agent': () => import('../../../src/agent/main.ts'),
  clusterctl: () => import('../../../src/cli/main.ts'),
  'clusteros-job': () => import('../../../src/jobs/main.ts'),
  'tailscale-auth': () => import('../../../src/boot/tailscale-auth.ts'),
  'wait-for-tailscale': () => import('../../../src/boot/wait-for-tailscale.ts'),
  'first-boot': () => import('../../../src/boot/first-boot.ts'),
  'import-settings': () => import('../../../src/boot/import-settings.ts'),
  'wifi-setup': () => import('../../../src/boot/wifi-setup.ts'),
  'renew-boot-loader': () => import('../../../src/boot/renew-boot-loader.ts'),
  'cluster-os-install': () => import('../../../src/boot/cluster-os-install.ts'),
};
