// Works on the files of an account that a machine had before it joined.
import { randomUUID } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { untraceable } from '../host/untraceable.ts';
import { runFolder } from '../integrations/nfs/server.ts';
import { copiesFolder, sharedFolder } from '../model/home.ts';
import type { InputOf } from '../model/tasks.ts';
import { run, stream, topOf, type Work } from './work.ts';

/** The IDs in these folders are those of the cluster, or of a container. */
const foreignFolders = [
  `${sharedFolder}*`,
  `${copiesFolder}*`,
  `${runFolder}*`,
  ...['docker', 'containerd', 'containers', 'incus', 'lxc', 'lxd', 'machines', 'rancher'].map(
    each => `/var/lib/${each}`,
  ),
  '/var/snap/docker',
  '/var/snap/lxd',
];

/** The writable file systems that belong to this machine. */
function localMounts(): readonly string[] {
  const lines = readFileSync('/proc/self/mounts', 'utf8').split('\n');
  const local = lines.flatMap(
    line => /^\S+ (\S+) (?:ext[234]|xfs|btrfs|zfs|f2fs|tmpfs) rw/.exec(line)?.[1] ?? [],
  );
  const unescaped = local.map(path =>
    path.replace(/\\(\d{3})/g, (_, code) => String.fromCharCode(Number.parseInt(code, 8))),
  );
  return [...new Set(['/', ...unescaped])];
}

/** Changes the ID, and then the owner of the files. Repeating it completes an interrupted change. */
export async function renumber({ database, name, from, to }: InputOf<'renumber'>, work: Work): Promise<null> {
  const isUser = database === 'passwd';
  run(isUser ? ['usermod', '--uid', String(to), name] : ['groupmod', '--gid', String(to), name]);
  const owner = (id: number) => (isUser ? `+${id}` : `:+${id}`);
  const skipped = foreignFolders.flatMap(path => ['-path', path, '-prune', '-o']);
  // find -xdev would stop at the subvolumes of btrfs. With -execdir and --from, a user who swaps a folder for a link gains nothing.
  const chown = ['-execdir', 'chown', '--no-dereference', `--from=${owner(from)}`, owner(to), '{}', '+'];
  const all = readFileSync('/proc/self/mounts', 'utf8').match(/(?<=^\S+ )\S+/gm) ?? [];
  let count = 0;
  let problem = '';
  for (const mount of localMounts()) {
    const others = all.filter(each => each !== mount).flatMap(path => ['-path', path, '-prune', '-o']);
    const search = [
      mount,
      '-ignore_readdir_race',
      ...skipped,
      ...others,
      isUser ? '-uid' : '-gid',
      String(from),
    ];
    const exitCode = await stream(['find', ...search, '-printf', '\\n', ...chown], {
      env: { PATH: '/usr/bin:/bin' },
      onOutput: () => work.progress(`${++count} files`),
      onError(line) {
        if (line.startsWith('chown') && !/No such file|Read-only/.test(line))
          problem ||= line.replace(/.*: /, '');
      },
    });
    // find also exits with 1 for a file that has vanished.
    if (exitCode !== 0 && exitCode !== 1) problem ||= 'find was killed';
  }
  if (problem !== '') throw new Error(`some files keep their owner: ${problem}`);
  return null;
}

/** Copies a person's former home with her own rights. A file that is replaced is kept beside the new one, so it can be repeated. */
export async function copyHome(
  { shared, account, from, to }: InputOf<'copy-home'>,
  work: Work,
): Promise<null> {
  topOf(shared);
  const user = [
    ...untraceable,
    `--reuid=${account.uid}`,
    `--regid=${account.gids[0]}`,
    `--groups=${account.gids}`,
  ];
  const options = [
    ...['--archive', '--hard-links', '--sparse', '--one-file-system', '--fsync'],
    // With one ending for all runs, the copy from a second member would replace what the first has kept.
    ...['--backup', `--suffix=.replaced-${randomUUID().slice(0, 8)}`],
    // The shared home gets the mode of the former one, which may let everybody in.
    '--chmod=Dgo=',
  ];
  let count = 0;
  let problem = '';
  const { mode } = statSync(to);
  const exitCode = await stream(
    ['setpriv', ...user, 'rsync', ...options, '--exclude=/.cache', '--out-format=.', `${from}/`, `${to}/`],
    {
      cwd: '/',
      onOutput: () => work.progress(`${++count} files`),
      onError(line) {
        problem ||= line.replace(/.*: /, '');
      },
    },
  );
  run(['setpriv', ...user, 'chmod', (mode & 0o777).toString(8), to]);
  if (exitCode !== 0) throw new Error(`not all files were copied: ${problem || 'rsync was killed'}`);
  return null;
}
