// Downloads Python packages for Debian 13, once. Lab hosts cannot reach PyPI.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { cacheFolder } from '../cache-folder.ts';
import { must } from '../command.ts';

/** Returns a folder with the wheels of `names` and their dependencies. @param tree a Debian system with python3-venv, which stays unchanged */
export function wheelsOf(tree: string, names: readonly string[]): string {
  const folder = join(
    cacheFolder,
    `wheels-${createHash('sha256').update(names.join()).digest('hex').slice(0, 8)}`,
  );
  if (existsSync(folder)) return folder;
  mkdirSync(cacheFolder, { recursive: true });
  const work = mkdtempSync(`${folder}-`);
  const script = `cd "$0"; chmod 755 "$1"; mount --bind "$1" mnt; mount -t tmpfs none tmp; shift
for each in dev etc/hosts etc/resolv.conf etc/ssl/certs; do mount --rbind "/$each" "$each"; done
chroot . python3 -B -m venv /tmp/pip
chroot . /tmp/pip/bin/pip wheel --quiet --no-cache-dir --wheel-dir /mnt "$@"`;
  must('unshare', ['--mount', 'sh', '-ec', script, tree, work, ...names]);
  renameSync(work, folder);
  return folder;
}

export const workflowPackages = ['dask-jobqueue', 'submitit', 'snakemake', 'snakemake-executor-plugin-slurm'];
