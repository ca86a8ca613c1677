// Runs tests on a different Debian release, with its version of SLURM and other programs, but with this computer's kernel. `make test-faults
// SUITE=trixie` uses this program. Needs root.
// usage: node test/harness/lab/on-debian.ts SUITE [arguments of test/run.ts]
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cacheFolder } from '../cache-folder.ts';
import { debianTree } from './debian-tree.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url)).replace(/\/$/, '');

/**
 * Runs a command in the Debian system. $1 is the folder of the system, $2 the checkout and $3 the cache. The remaining arguments are the
 * command. Mounts and processes are private to the command, and are removed when it exits.
 */
const enter = `
tree=$1 checkout=$2 cache=$3
shift 3
mount --make-rprivate /
mount --bind "$tree" "$tree"
mount -t proc proc "$tree/proc"
mount --rbind /sys "$tree/sys"
mount --rbind /dev "$tree/dev"
mount -t tmpfs -o mode=0755 tmpfs "$tree/run"
mount -t tmpfs -o mode=1777 tmpfs "$tree/tmp"
mkdir -p "$tree$checkout" "$tree$cache"
mount --bind "$checkout" "$tree$checkout"
mount --bind "$cache" "$tree$cache"
ip link set lo up
# This shell is PID 1 of its namespace and reaps orphaned processes. bash replaces itself with the last command, so chroot must not be last.
status=0
chroot "$tree" env --chdir="$checkout" "$@" || status=$?
exit "$status"`;

const [suite = '', ...args] = process.argv.slice(2);
if (!['bookworm', 'trixie'].includes(suite) || process.getuid?.() !== 0) {
  console.error('usage: node test/harness/lab/on-debian.ts SUITE [arguments of test/run.ts]');
  console.error('SUITE is bookworm or trixie. This program needs root.');
  process.exit(2);
}
const namespaces = ['--mount', '--uts', '--ipc', '--net', '--pid', '--fork', '--kill-child=KILL'];
const command = [join(root, 'node_modules/.bin/node'), 'test/run.ts', ...args];
const shell = ['bash', '-euc', enter, 'bash', debianTree(suite), root, cacheFolder];
const { status } = spawnSync('unshare', [...namespaces, ...shell, ...command], { stdio: 'inherit' });
process.exit(status ?? 1);
