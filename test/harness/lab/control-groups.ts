// The control groups of hosts with systemd. They have the same names as the network namespaces, and systemd-init.sh creates them.
import { readFileSync } from 'node:fs';
import { runOutside } from './network.ts';

/** Every mount of cgroup2 sets options such as nsdelegate for the whole computer (cgroups(7)), so ours must repeat the present ones. */
export function cgroupMountOptions(): string {
  const [, more = ''] = / cgroup2 r[ow](\S*) /.exec(readFileSync('/proc/self/mounts', 'utf8')) ?? [];
  return `rw${more}`;
}

export async function removeControlGroups(names: readonly string[]): Promise<void> {
  const script = `mount -t cgroup2 -o "$0" cgroup2 /mnt 2>/dev/null || exit 0
for group; do [ ! -d "/mnt/$group" ] || find "/mnt/$group" -depth -type d -exec rmdir {} +; done`;
  await runOutside('unshare', ['--mount', 'bash', '-c', script, cgroupMountOptions(), ...names]);
}
