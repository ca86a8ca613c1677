// ada and root have secrets in their command lines, and bob looks for them.
import assert from 'node:assert/strict';
import { askPage } from '../../harness/cluster/browser.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { loginOf } from '../../harness/cluster/operator.ts';
import { together } from '../../harness/cluster/researchers.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import { scripted } from '../../harness/rows/faults.ts';
import type { Row, Run } from '../../harness/rows/shared-cluster.ts';

const doors = [
  'ps axww',
  'cat /proc/[0-9]*/cmdline',
  'systemctl status --full',
  'systemctl status --full user.slice',
  'loginctl user-status --full ada',
  'systemd-cgls --full',
];

export const procOptions = 'findmnt -no FS-OPTIONS /proc';
export const hidingFiles = "find /etc -name '*clusteros-hide*' -printf '%f\\n' | sort -u";

/** Starts a program of ada, and resolves with the doors through which bob then sees its token. */
async function openDoors(a: Host, host: Host): Promise<readonly string[]> {
  const ada = loginOf('ada', a, host);
  const pid = await ada(
    "nohup python3 -c 'import time; time.sleep(300)' --token ps-secret &>/dev/null </dev/null & echo $!",
  );
  assert.match(await ada('ps axww'), /ps-secret/);
  const open = [];
  for (const door of doors) {
    assert.match((await attempt(host, door)).text, /ps-secret/, `root: ${door}`);
    if ((await loginOf('bob', a, host)(door)).includes('ps-secret')) open.push(door);
  }
  await asRoot(host, `kill ${pid}`);
  return open;
}

/** Also checks that logind, polkit, his own systemd and the monitoring still work. */
export async function assertProcessesHidden(a: Host, host: Host): Promise<void> {
  assert.deepEqual(await openDoors(a, host), []);
  const bob = loginOf('bob', a, host);
  assert.equal(await bob('loginctl show-session self -P Name'), 'bob');
  const ownService =
    'systemd-run --user --quiet --unit=own sleep 60; systemctl --user status own; systemctl --user stop own';
  assert.match(await bob(ownService), /active \(running\).*CGroup:.*sleep 60/s);
  assert.match(await bob('systemctl status ssh; echo "exit $?"'), /active \(running\).*exit 0$/s);
  // polkit looks at the process that asks. Its rules allow the first two, and not the third.
  assert.equal(await bob('loginctl enable-linger && loginctl disable-linger && echo allowed'), 'allowed');
  assert.equal(
    await bob('pkcheck --process $$ --action-id org.freedesktop.login1.set-self-linger; echo $?'),
    '0',
  );
  assert.match(await bob('systemctl --no-ask-password restart ssh'), /authentication required/);
  const metrics = await untilOutput(host, 'curl -sS 127.0.0.1:9100/metrics', /^node_processes_pids/m);
  assert.ok(Number(/^node_processes_pids (\d+)/m.exec(metrics)?.[1]) > 10, metrics);
}

const installDesktop: Run<object> = async ({ a, b, inject }) => {
  const link = '/etc/systemd/system/display-manager.service';
  const remove = await inject(
    scripted(b, {
      cause: `ln -s /usr/lib/systemd/system/getty@.service ${link}`,
      proof: `test -L ${link}`,
      cure: `rm ${link}`,
    }),
  );
  await untilOutput(b, hidingFiles, /^$/);
  assert.deepEqual(await openDoors(a, b), doors);
  await remove();
  await untilOutput(b, procOptions, /hidepid=invisible/);
};

const editFstab: Run<object> = async ({ a, c, inject }) => {
  const restore = await inject(
    scripted(c, {
      cause: "echo 'proc /proc proc hidepid=noaccess 0 0' >>/etc/fstab",
      proof: 'findmnt --fstab /proc | grep noaccess',
      cure: 'sed -i /hidepid/d /etc/fstab',
    }),
  );
  await untilOutput(c, procOptions, /hidepid=noaccess/);
  await untilOutput(c, hidingFiles, /^clusteros-hide-processes.conf\n$/);
  await asRoot(c, 'mount -o remount,hidepid=off /proc; sed -i s/noaccess/off/ /etc/fstab');
  await untilOutput(c, hidingFiles, /^$/);
  assert.match(await loginOf('bob', a, c)('ps -e -o user='), /root/);
  await restore();
  await untilOutput(c, procOptions, /hidepid=invisible/);
};

export function processRows(row: Row): void {
  row('bob sees only his own processes, also in a job and through systemd', async ({ a, undo }) => {
    await assertProcessesHidden(a, a);
    const bob = loginOf('bob', a);
    const users = 'ps -e -o user= | sort -u';
    assert.equal(await bob(`${users}; srun -Q -i none -D / --mem=50 sh -c '${users}'`), 'bob\nbob');
    // The agent reads files for him in its own mount namespace.
    const inAgent = 'nsenter --mount --target "$(systemctl show -P MainPID node-agent)"';
    assert.equal(
      await asRoot(a, `${inAgent} setpriv --reuid=bob --regid=bob --clear-groups sh -c '${users}'`),
      'bob\n',
    );
    a.writeFile('/etc/sudoers.d/test', 'bob ALL=NOPASSWD: /usr/bin/ps\n', { mode: 0o440 });
    undo(() => asRoot(a, 'rm /etc/sudoers.d/test'));
    assert.match(await bob('sudo ps axww'), /node-agent/);
  });

  row('only an administrator reads the command of "clusterctl run"', async ({ a }) => {
    const bob = loginOf('bob', a);
    await asRoot(a, 'clusterctl run -- true run-secret');
    assert.match(await asRoot(a, 'clusterctl events'), /true run-secret/);
    for (const door of [
      'clusterctl events -o json',
      'timeout 5 clusterctl events --watch',
      askPage('history'),
    ])
      assert.match(await bob(door), /^(?!.*run-secret).*ran a command as root/s);
    const others = `set -e; clusterctl events --local -o json; clusterctl operations -o json; clusterctl status -o json
systemctl show 'clusteros-*'; grep -rsaho "run-secre[t]" --devices=skip /etc /run /var/lib/clusteros* /var/log || echo searched`;
    assert.match(await bob(others), /^(?!.*run-secret).*searched$/s);
    const bundle = 'clusterctl doctor bundle bundle.tgz; tar -xzOf bundle.tgz; rm bundle.tgz';
    assert.doesNotMatch(
      await asRoot(a, `${bundle}; journalctl -u node-agent -u "clusteros-*"`),
      /run-secret/,
    );
  });

  row("a desktop gets a usual /proc, and the owner's own line in fstab counts", lab =>
    together(
      () => installDesktop(lab),
      () => editFstab(lab),
    ),
  );
}
