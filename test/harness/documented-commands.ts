// Reads the shell commands of the pages that operators follow, and lists which test runs each command. test/harness/guide.ts runs them.
import { readFileSync } from 'node:fs';

export interface DocumentedCommand {
  /** The command without its comment. */
  readonly line: string;
  /** The heading above the command's code block; undefined for a command in a sentence. */
  readonly task?: string;
}

export const taskPages = [
  'getting-started',
  'tailnet',
  'stick',
  'install',
  'cluster',
  'machines',
  'users',
  'files',
  'software',
  'slurm',
  'kubernetes',
  'boot',
  'guarantees',
];

const sections = taskPages
  .flatMap(page => readFileSync(new URL(`../../docs/${page}.md`, import.meta.url), 'utf8').split(/^## /m))
  .map(text => ({ task: text.slice(0, text.indexOf('\n')), text }));

const inBlocks = sections.flatMap(({ task, text }) =>
  [...text.matchAll(/```sh\n(.*?)```/gs)]
    .flatMap(([, block = '']) => block.trim().split('\n'))
    .map(line => ({ task, line: line.replace(/ +# .*/, '').trim() })),
);

/** Inline code that only looks like a command: names of subcommands, a message, and lists of packages. */
const notCommand = /^(member|user|home|atlas|openmpi-bin|slurmdbd|cp) /;

/** Inline code with a program and arguments, unless it only refers to a command in a code block. */
const inSentences = sections
  .flatMap(({ text }) => [...text.replace(/```.*?```/gs, '').matchAll(/`([^`]+)`/g)])
  .map(([, code = '']) => code)
  .filter(code => /^[a-z][\w./-]* /.test(code) && !notCommand.test(code))
  .filter(code => !inBlocks.some(({ line }) => `${line} `.startsWith(`${code.replace('NAME', 'atlas')} `)));

export const documentedCommands: readonly DocumentedCommand[] = [
  ...inBlocks,
  ...[...new Set(inSentences)].map(line => ({ line })),
];

/** Returns the first YAML example under a heading. */
export function exampleOf(task: string): string {
  return /```yaml\n(.*?)```/s.exec(sections.find(each => each.task === task)?.text ?? '')?.[1] ?? '';
}

/**
 * The commands that each file in `test/` runs. An entry is one command, or a heading. A heading stands for all commands in its code blocks
 * that do not have their own entry here or in `notRun`.
 */
export const runBy = {
  'faults/home/one-machine.test.ts': ['clusterctl home set replicated'],
  'faults/home/restores.test.ts': ['Back up the home folders', 'Restore files'],
  'faults/home/failover.test.ts': ['When a copy is lost'],
  'faults/home/data.test.ts': [
    'clusterctl home data add images atlas:/mnt/raid',
    'clusterctl home data list',
    'clusterctl home data remove images',
    'clusterctl project set vision --public',
  ],
  'faults/home/nas.test.ts': ['clusterctl home data add scans nas:/scans --read-only'],
  'faults/home/damage.test.ts': ['Repair the file system'],
  'faults/home/disks.test.ts': ['Compare the copies'],
  'faults/home/storage.test.ts': [
    'clusterctl user add cem --home /home/cem',
    'clusterctl home set /lustre/lab',
    'Cancel an operation',
  ],
  'faults/operations/operations.test.ts': [
    'Check the cluster',
    'node-agent doctor',
    'clusterctl wait --for healthy --timeout 5m',
    'Give people access from their own computers',
    'clusterctl user access grant tag:monitoring viewer',
    'Keep the configuration in git',
    'Label machines',
    'Drain a machine for maintenance',
    'Change SLURM settings',
    'Back up and restore',
    'Change Kubernetes settings',
    'Move the SLURM controller',
    'Release jobs after a failover',
    'Replace the munge key',
    'Replace the cluster key',
    'Add a user',
    'Run jobs',
    'Share the home folders',
    'Choose the voters',
    'Add a machine',
    'Replace a machine',
    'Recover from a lost majority',
    'Remove a machine',
  ],
  'faults/health/machines.test.ts': ['Add a health check'],
  'faults/health/reboots.test.ts': ['Reboot a machine'],
  'faults/health/causes.test.ts': ['Notice when all machines are off'],
  'faults/fleet/install.test.ts': [
    'Install from a published release',
    'Without Tailscale',
    'curl -fsSL RELEASE_URL/install.sh | sh -s image',
  ],
  'faults/slurm/patches.test.ts': ['Replace the SLURM of the distribution'],
  'faults/fleet/serve.test.ts': ['Add the other machines', 'Change the release'],
  'faults/fleet/releases.test.ts': [
    'Rename a machine',
    'systemctl restart node-agent',
    'Move to the next release',
    'Leave the cluster',
  ],
  'faults/fleet/used-machines.test.ts': ['Adopt an existing account', 'Undo a change of owners'],
  'e2e/1-install.test.ts': ['clusterctl invite stick /dev/sdX --ticket --auth-key auth.key --ssh-key me.pub'],
  'faults/fleet/packages.test.ts': ['Install software', 'Run a command everywhere, and read logs'],
  'e2e/5-upgrade.test.ts': ['Upgrade', "clusterctl upgrade --schedule 'Sun 03:00'"],
  'faults/health/crowding.test.ts': ['Change the scratch space'],
  'e2e/3-kubernetes.test.ts': ['clusterctl k3s enable'],
  'faults/gpu/cards.test.ts': ['Use GPUs', 'clusterctl member share set --tag use=course --gpu-shards 4'],
  'faults/people/guide-scripts.test.ts': ['Offer modules'],
  'faults/gpu/fair-part.test.ts': ['Let an account expire', 'Reserve a machine'],
  'faults/people/notebooks.test.ts': [
    'Open the page without Tailscale',
    'clusterctl user sign-in',
    'clusterctl user access disallow NETWORK',
  ],
  'faults/people/sharing.test.ts': [
    'Share the cluster fairly',
    'sacctmgr modify qos normal set MaxSubmitJobsPerUser=NUMBER',
    'Add a workstation or a laptop',
    'Get notifications',
  ],
  'e2e/4-homes.test.ts': [
    'Share a folder in a project',
    'Limit the space of a user or a project',
    'clusterctl home use-disk atlas /dev/sdb',
    'Read the files from one disk',
    'mount /dev/sdb /mnt',
  ],
  'faults/home/automatic-backup.test.ts': ['The automatic backup'],
  'faults/home/backup.test.ts': ['Restore a lost cluster'],
  'faults/gpu/drivers.test.ts': ['clusterctl gpu enable'],
  'faults/k3s/shares.test.ts': ['Divide machines between jobs and pods'],
  'faults/k3s/people.test.ts': [
    'Use kubectl on your laptop',
    "End somebody's access",
    'kubectl get namespaces',
    'kubectl get nodes',
    'kubectl describe quota',
    'clusterctl backup restore --kubernetes',
  ],
  'faults/k3s/services.test.ts': ['Run a web service'],
  'faults/k3s/operations.test.ts': [
    'Add Kubernetes',
    'systemctl restart k3s',
    'systemctl restart k3s-agent',
    'Snapshots',
    'Recover Kubernetes',
    'Replace the k3s server token',
    'clusterctl k3s forget',
  ],
  'faults/package/getting-started.test.ts': [
    'make package',
    'Install a package that you have built',
    'sudo apt-get install --no-install-recommends ./clusteros_VERSION_amd64.deb',
    'ssh root@NAME',
    'ssh -L 7480:127.0.0.1:7480 root@atlas',
    'clusterctl operations -w',
    'sacctmgr show runawayjobs',
    'clusterctl home set none',
    'Upgrade by hand',
    'apt-get upgrade',
    'hostnamectl set-hostname atlas',
    'first-boot --adopt',
    'journalctl -u first-boot',
    'apt-get remove clusteros',
    'apt-get purge clusteros',
  ],
  'faults/package/stick.test.ts': [
    'make cluster-key usb SETTINGS=lab WITH_KEY=1',
    'deploy/image/write-usb /dev/sdX',
    'mount /dev/sdX4 /mnt',
    'install -m 600 /etc/clusteros/cluster.key /mnt/etc/clusteros/',
    'umount /mnt',
    'Install a machine to its disk',
  ],
  'faults/tailnet/access.test.ts': [
    'tailscale-auth --dry-run',
    'tailscale-auth',
    'wait-for-tailscale --timeout 2m',
    'tailscale-auth --renew',
    'tailscale status',
    'clusterctl cluster add lab atlas',
    'clusterctl cluster use NAME',
  ],
  'faults/tailnet/owners.test.ts': ['clusterctl invite grants'],
  'faults/tailnet/agents.test.ts': ['clusterctl key tailnet create --ttl 15m'],
  'vm/image/nfs.test.ts': ['clusterctl home set fs1:/export/lab'],
  'vm/image/wifi.test.ts': [
    'node-agent wifi apply',
    'node-agent wifi set --file new.env --dry-run',
    'node-agent wifi set --file new.env',
  ],
  'vm/disk/install.test.ts': ['cluster-os-install --auto --yes'],
} as const;

/** The commands that no test takes from the pages, each with the reason. */
export const notRun: Readonly<Record<string, string>> = {
  'zcat cluster-os-*.raw.gz | dd of=/dev/sdX bs=4M conv=fsync status=progress': 'needs a stick',
  'chattr -a': 'needs a folder; faults/home/failover.test.ts runs it on one',
  poweroff: 'needs a virtual machine; the tests in disk/ use "systemctl poweroff"',
  'make image K3S=FILE': 'needs a k3s release; vm/disk/kubernetes.test.ts builds this image without make',
  'git pull && make serve': 'faults/fleet/serve.test.ts changes its clone, and runs the second command',
  'make serve': 'faults/fleet/serve.test.ts runs it in a clone, and not on a lab host',
  'clusterctl package add conntrack drbd-utils nfs-kernel-server xfsprogs':
    'the lab hosts have these packages already',
};

/** Returns the file in `test/` that runs the command; undefined if there is no such file. */
export function testOf({ line, task }: DocumentedCommand): string | undefined {
  const fileWith = (entry: string | undefined) =>
    Object.entries(runBy).find(([, entries]) => entries.some(each => each === entry))?.[0];
  return fileWith(line) ?? (Object.hasOwn(notRun, line) ? undefined : fileWith(task));
}
