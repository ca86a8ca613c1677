// Reads the shell commands of the pages that operators follow. test/lab/operations.test.ts runs them on a real cluster, except for those
// that need something that its lab does not have.
import { readFileSync } from 'node:fs';

export interface DocumentedCommand {
  /** The heading above the command. */
  readonly task: string;
  /** The command without its comment. */
  readonly line: string;
}

export const documentedCommands: readonly DocumentedCommand[] = ['getting-started', 'operations']
  .flatMap(page => readFileSync(new URL(`../../docs/${page}.md`, import.meta.url), 'utf8').split(/^## /m))
  .flatMap(section =>
    [...section.matchAll(/```sh\n([\s\S]*?)```/g)]
      .flatMap(([, block = '']) => block.trim().split('\n'))
      .map(line => ({
        task: section.slice(0, section.indexOf('\n')),
        line: line.replace(/ +# .*/, '').trim(),
      })),
  );

/** Tasks that need an image, a package, a tailnet or Kubernetes, with the tests that run their commands. */
const otherTasks: Readonly<Record<string, readonly string[]>> = {
  'New machines, from a USB stick': [
    'deploy/usb.test.ts',
    'deploy/write-usb.test.ts',
    'disk/install.test.ts',
    'boot/install/loop-disk.test.ts',
  ],
  'Machines that already run Debian or Ubuntu': ['package/package.test.ts', 'image/boot-chain.test.ts'],
  Upgrade: ['disk/upgrade.test.ts'],
  'Replace the k3s server token': ['lab/k3s-lost-datastores.test.ts', 'lab/k3s-cluster.ts'],
  'Add Kubernetes': ['lab/k3s.test.ts'],
  'Use kubectl': ['lab/k3s.test.ts'],
  Snapshots: ['lab/k3s.test.ts', 'lab/k3s-recovery.test.ts'],
  'Recover Kubernetes': ['lab/k3s-recovery.test.ts'],
  'Install a machine to its disk': ['disk/install.test.ts', 'boot/install/loop-disk.test.ts'],
  'Connect a machine by WiFi': ['image/wifi.test.ts', 'boot/wifi-setup.test.ts'],
  'Sign a machine in to the tailnet': ['tailnet/tailnet.test.ts', 'boot/tailscale-auth.test.ts'],
};

/** The same for single commands of the remaining tasks. */
const otherLines: readonly (readonly [RegExp, readonly string[]])[] = [
  [/apt-get install|^clusterctl cluster add/, ['package/package.test.ts', 'tailnet/access.test.ts']],
  [/^clusterctl tailnet-key create/, ['tailnet/agents.test.ts']],
  [/^clusterctl home set \S+:/, ['image/nfs.test.ts']],
  [/\/mnt\b/, ['disk/import-settings.test.ts']],
];

/** Returns the files in `test/` that run the command. Empty if the command belongs to test/lab/operations.test.ts. */
export function otherTestsOf({ task, line }: DocumentedCommand): readonly string[] {
  return otherTasks[task] ?? otherLines.find(([pattern]) => pattern.test(line))?.[1] ?? [];
}
