// A cluster with a fourth machine that is not a member: the users' laptop, and the lab's server.
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { ownArchitecture } from '../../../deploy/package/architectures.ts';
import { downloadUv } from '../../../deploy/package/uv.ts';
import { cacheFolder } from '../cache-folder.ts';
import { must } from '../command.ts';
import { exec } from '../exec.ts';
import { debianTree } from '../lab/debian-tree.ts';
import type { Host } from '../lab/host.ts';
import { atHome, loginPackages, withoutTimeNote } from './cluster.ts';
import { untilOutput } from './observe.ts';
import { type ClusterOptions, startCluster, usualLab } from './start.ts';
import { wheelsOf } from './wheels.ts';

export async function startLab(options: ClusterOptions = {}) {
  const lab = await startCluster({ ...usualLab, hosts: 4, packages: loginPackages, ...options });
  const [a, b, c, outside] = lab.hosts as [Host, Host, Host, Host];
  outside.writeFile('/root/.ssh/id_ed25519', await exec(a, 'cat /root/key'), { mode: 0o600 });
  outside.writeFile('/root/.ssh/config', 'StrictHostKeyChecking accept-new\nBatchMode yes\nLogLevel ERROR\n');
  /** Runs a script in an SSH login from the laptop. Resolves with its exit code and all its output. */
  const login = async (user: string, host: Host, script: string) => {
    const { exitCode, stdout } = await outside.run(
      ['ssh', `${user}@${host.ip}`, `exec 2>&1; set -e; ${script}`],
      { timeoutMs: 600_000 },
    );
    return { exitCode, text: withoutTimeNote(stdout) };
  };
  /** The same, for a script that must succeed. */
  const ssh = async (user: string, host: Host, script: string) => {
    const { exitCode, text } = await login(user, host, script);
    if (exitCode !== 0) throw new Error(`"${script}" failed for ${user} with exit code ${exitCode}\n${text}`);
    return text;
  };
  return { lab, a, b, c, outside, login, ssh };
}

export type People = Awaited<ReturnType<typeof startLab>>;

const sciencePackages = ['numpy', 'scipy', 'pandas'];

/** Installs uv on the members. The outside machine stands in for PyPI. */
export const giveUv = ({ a, b, c, outside }: People) => installUv([a, b, c], outside);

/** Adds packages to the stand-in for PyPI. */
export const giveWheels = (outside: Host, names: readonly string[]) =>
  must('cp', ['-aT', wheelsOf(debianTree('trixie', loginPackages), names), outside.outside('/opt/wheels')]);

/** @param outside stands in for PyPI, at the address `ip` */
export async function installUv(members: readonly Host[], outside: Host, ip = outside.ip): Promise<void> {
  for (const names of [[...sciencePackages, 'jupyter', 'tzdata', 'six==1.17.0'], ['six==1.16.0']])
    giveWheels(outside, names);
  await exec(outside, 'systemd-run python3 -m http.server -d /opt/wheels 8000');
  for (const host of members) {
    copyFileSync(join(await downloadUv(ownArchitecture, cacheFolder), 'uv'), host.outside('/usr/bin/uv'));
    host.writeFile('/etc/uv/uv.toml', `no-index = true\nfind-links = ["http://${ip}:8000/"]\n`);
  }
}

/** Creates files that are hard to back up. The user must be in the group `vision`. */
export const fillHome = `echo thesis >thesis.tex; echo old >notes; echo '# mine' >>.bashrc; mkdir -m 2750 data; chgrp vision data
head -c 3M /dev/urandom >'data/a [1] $x*'; echo code >data/planted; chmod 400 data/a*; ln -s /etc etc; ln -s /etc/shadow shadow`;

/** The names, owners, modes and contents of everything in the user's home folder. */
export const homeListing = (host: Host) =>
  atHome(host, "{ find . -printf '%p %y %U %G %m %l\\n'; find . -type f -exec sha256sum {} +; } | sort");

/** Leaves on a home what a killed sshfs does: a mount of its owner, whose daemon is gone. */
export const leaveFuseMount = (host: Host, name: string, path = `/cluster/home/${name}`) =>
  exec(
    host,
    // mount(8) fails afterwards, because root cannot look at the mount.
    `python3 -c 'import ctypes, os, sys; sys.exit(ctypes.CDLL(None).mount(b"sshfs", os.fsencode(sys.argv[1]), b"fuse", 0, sys.argv[2].encode()))' \\
${path} fd=3,rootmode=40000,user_id=$(id -u ${name}),group_id=$(id -g ${name}) 3<>/dev/fuse`,
  );

/** Creates a file whose path has 5,000 bytes, which is more than PATH_MAX. */
export const makeLongPath =
  '(n=$(printf %0199d 0); for _ in {1..25}; do mkdir $n; cd $n; done; echo deep >file)';

/** Prints the arguments of the `sleep` commands of {@link leaveProgramsRunning}. */
export const sleepers = `ps -C sleep -o args= | awk '$2 ~ /^900./ { print $2 }' | sort | xargs`;

/**
 * Leaves behind an open login, a detached program, a root shell, a user service, and what cron would have started.
 * @param user has sudo, and the key /root/key of `from`
 */
export async function leaveProgramsRunning(user: string, from: Host, host: Host): Promise<void> {
  const ssh = `ssh -q -i /root/key -o StrictHostKeyChecking=no -o BatchMode=yes ${user}@${host.ip}`;
  await exec(host, `loginctl enable-linger ${user}; systemd-run --uid=${user} sleep 9005`);
  await exec(
    from,
    `systemd-run ${ssh} sleep 9001; ${ssh} bash -el <<'LOGIN'
setsid sh -c 'trap "" TERM HUP; exec sleep 9002' </dev/null &>/dev/null &
sudo setsid sleep 9003 </dev/null &>/dev/null &
mkdir -p .config/systemd/user
printf '[Service]\nExecStart=sleep 9004\n[Install]\nWantedBy=default.target\n' >.config/systemd/user/mine.service
systemctl --user enable --now mine
LOGIN`,
  );
  await untilOutput(host, sleepers, /9001 9002 9003 9004 9005/);
}
