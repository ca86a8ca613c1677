// A desktop with an owner. The display manager and snapd are stand-ins.
import { asRoot } from '../journey.ts';
import type { Host } from '../lab/host.ts';

/** Root's key, /root/.ssh/id_ed25519, lets the owner in. The calls of snap go to /root/snap.log. */
export async function makeDesktop(host: Host): Promise<void> {
  host.writeFile(
    '/etc/systemd/system/display-manager.service',
    '[Unit]\nAfter=systemd-user-sessions.service\n[Service]\nExecStart=sleep infinity\n',
  );
  host.writeFile('/usr/bin/snap', '#!/bin/sh\necho "$*" >>/root/snap.log\n', { mode: 0o755 });
  host.writeFile('/etc/systemd/system/snapd.socket', '[Socket]\nListenStream=/run/snapd.socket\n');
  host.writeFile('/etc/systemd/system/snapd.service', '[Service]\nExecStart=sleep infinity\n');
  await asRoot(
    host,
    `systemctl daemon-reload; systemctl start snapd.socket; useradd -m -u 1000 -G sudo -s /bin/bash owner
echo 'owner ALL=NOPASSWD: ALL' >/etc/sudoers.d/owner
ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; install -D -o owner .ssh/id_ed25519.pub ~owner/.ssh/authorized_keys`,
  );
}

/** Turns a script of root into one that runs in an SSH login on the same machine. */
export const inLogin = (user: string, script: string) =>
  `ssh -q -o StrictHostKeyChecking=no ${user}@localhost bash -el <<'LOGIN'\n${script}\nLOGIN`;
