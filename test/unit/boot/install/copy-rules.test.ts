// Tests which files rsync copies to the new disk, and what the fstab of this disk contains.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { copyFilters, fstabText } from '../../../../src/boot/install/copy-rules.ts';
import { isInstalled } from '../../../harness/lab/requirements.ts';

/** Returns the paths that rsync would copy. */
function copied(paths: readonly string[], dataFolder = '/var/lib/clusteros'): readonly string[] {
  using temporary = mkdtempDisposableSync(join(tmpdir(), 'clusteros-copied-'));
  const root = temporary.path;
  for (const path of paths) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), '');
  }
  const filters = copyFilters(dataFolder).map(filter => `--filter=${filter}`);
  const out = execFileSync('rsync', ['-an', '--out-format=%n', ...filters, `${root}/`, `${root}-to/`], {
    encoding: 'utf8',
  });
  const names = new Set(out.split('\n').map(line => `/${line}`));
  return paths.filter(path => names.has(path));
}

const options = isInstalled('rsync') ? {} : { skip: 'needs rsync' };

test('settings and keys are copied', options, () => {
  const paths = [
    '/etc/clusteros/cluster.key',
    '/etc/clusteros/node.yaml',
    '/etc/clusteros/tailscale.env',
    '/etc/clusteros/wifi.env',
    '/root/.ssh/authorized_keys',
    '/etc/ssh/sshd_config',
    '/etc/hostname',
    '/etc/default/tailscaled',
    '/etc/slurm/local.conf',
    '/boot/vmlinuz-6.1',
    '/usr/bin/node-agent',
    '/var/lib/rancher/k3s/agent/images/k3s-airgap-images-amd64.tar.zst',
  ];
  assert.deepEqual(copied(paths), paths);
});

test('identities and the state of services are not copied', options, () => {
  const paths = [
    '/etc/machine-id',
    '/var/lib/dbus/machine-id',
    '/etc/ssh/ssh_host_ed25519_key',
    '/etc/ssh/ssh_host_rsa_key.pub',
    '/var/lib/clusteros/node.key',
    '/var/lib/clusteros/former-1/node.key',
    '/var/lib/tailscale/tailscaled.state',
    '/etc/ssh/former-2026-x/ssh_host_rsa_key',
    '/var/lib/systemd/random-seed',
    '/etc/munge/munge.key',
    '/var/lib/slurm/slurmctld/job_state',
    '/var/spool/slurmd/cred_state',
    '/etc/slurm/slurm.conf',
    '/var/lib/rancher/k3s/server/token',
    '/var/lib/rancher/k3s/agent/client-ca.crt',
    '/etc/rancher/node/password',
    '/etc/rancher/k3s/k3s.yaml',
    '/var/lib/kubelet/pods/x',
    '/var/lib/cloud/instance/id',
    '/etc/fstab',
    '/tmp/x',
    '/run/x',
    '/var/log/syslog',
    '/var/log/munge/munged.log',
    '/var/log/journal/a/system.journal',
    '/root/.bash_history',
    '/swapfile',
    '/boot/efi/EFI/BOOT/BOOTX64.EFI',
  ];
  assert.deepEqual(copied(paths), []);
});

test('the data folder of the agent is not copied, wherever it is', options, () => {
  assert.deepEqual(copied(['/srv/agent/node.key'], '/srv/agent'), []);
});

test('fstab contains the new disk, and keeps network and memory file systems, but not the old disks and swap', () => {
  const former = [
    '# a comment',
    'UUID=1111 / ext4 x-systemd.growfs 0 1',
    'UUID=22-22 /boot/efi vfat nofail 0 2',
    '/dev/sdb1 /data ext4 defaults 0 2',
    'LABEL=swap none swap sw 0 0',
    '/swapfile none swap sw 0 0',
    'server:/home /home nfs4 soft,_netdev 0 0',
    'tmpfs /scratch tmpfs size=1G 0 0',
  ].join('\n');
  assert.deepEqual(fstabText({ root: 'c53a9729', esp: '49AC-83FA' }, former).trim().split('\n').slice(1), [
    'UUID=c53a9729 / ext4 errors=remount-ro 0 1',
    'UUID=49AC-83FA /boot/efi vfat umask=0077,nofail 0 2',
    'server:/home /home nfs4 soft,_netdev 0 0',
    'tmpfs /scratch tmpfs size=1G 0 0',
  ]);
});
