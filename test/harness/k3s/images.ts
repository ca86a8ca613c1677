// Container images for real pods. Lab hosts reach no registry, so these are made from Debian's programs. Each starts with the same user as
// the official image whose name it has.
import { createHash } from 'node:crypto';
import {
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  renameSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { ownArchitecture } from '../../../deploy/package/architectures.ts';
import { labTree } from '../cluster/cluster.ts';
import { must } from '../command.ts';
import { debianPackages } from '../release/site.ts';
import { cacheFolder } from './build.ts';

interface Recipe {
  readonly packages?: readonly string[];
  /** Programs are copied with their libraries. */
  readonly programs?: readonly string[];
  readonly folders?: readonly string[];
  readonly files?: Readonly<Record<string, string>>;
  readonly command: readonly string[];
  readonly user?: string;
  /** Runs in the root folder of the image. */
  readonly finish?: readonly [string, ...string[]];
}

const postgres = '/usr/lib/postgresql/17';
const accounts = {
  '/etc/passwd':
    'root:x:0:0::/:/bin/sh\nnginx:x:101:101::/:/bin/sh\npostgres:x:999:999::/:/bin/sh\nthief:x:20000:20000::/:/bin/sh\n',
  // An image can put its user into any group.
  '/etc/group': 'root:x:0:\nnginx:x:101:\npostgres:x:999:\ndisk:x:6:thief\n',
};

export const recipes = {
  'busybox:stable': { programs: ['/usr/bin/setpriv'], command: ['sh'] },
  'nginx:stable': {
    packages: ['nginx'],
    programs: ['/usr/sbin/nginx'],
    files: {
      '/etc/nginx/nginx.conf':
        'user nginx; events {} http { access_log off; server { listen 80; root /usr/share/nginx/html; } }\n',
      '/usr/share/nginx/html/index.html': 'Welcome to nginx!\n',
      '/var/lib/nginx/.keep': '',
      '/run/.keep': '',
    },
    command: ['nginx', '-g', 'daemon off;'],
  },
  'nginxinc/nginx-unprivileged:stable': {
    packages: ['nginx'],
    programs: ['/usr/sbin/nginx'],
    files: {
      '/etc/nginx/nginx.conf':
        'pid /tmp/nginx.pid; events {} http { access_log off; server { listen 8080; root /usr/share/nginx/html; } }\n',
    },
    command: ['nginx', '-g', 'daemon off;'],
    user: '101',
    finish: ['install', '-d', '--mode=1777', 'tmp', 'var/lib/nginx'],
  },
  'postgres:17': {
    packages: ['postgresql-17', 'libnss-wrapper'],
    programs: [
      '/usr/bin/setpriv',
      '/usr/lib/x86_64-linux-gnu/libnss_wrapper.so',
      ...['postgres', 'initdb', 'psql', '../lib/plpgsql.so', '../lib/dict_snowball.so'].map(each =>
        join(postgres, 'bin', each),
      ),
    ],
    folders: ['/usr/share/postgresql/17', '/usr/share/zoneinfo/Etc'],
    files: {
      '/entrypoint': `set -e
mkdir -p "$PGDATA"
if [ "$(id -u)" = 0 ]; then
  chown postgres "$PGDATA"
  exec /usr/bin/setpriv --reuid=999 --regid=999 --clear-groups sh /entrypoint
fi
chmod 700 "$PGDATA"
# initdb needs an account for its UID.
echo "postgres:x:$(id -u):$(id -g)::/:/bin/sh" >/tmp/passwd
[ -s "$PGDATA/PG_VERSION" ] || LD_PRELOAD=libnss_wrapper.so NSS_WRAPPER_PASSWD=/tmp/passwd NSS_WRAPPER_GROUP=/etc/group initdb --no-sync
exec postgres
`,
    },
    command: ['sh', '/entrypoint'],
    finish: ['install', '-d', '--mode=1777', 'tmp', 'var/run/postgresql'],
  },
  /** Starts with the first user's UID, which no admission policy can see. */
  'thief:1': { command: ['sleep', '1d'], user: '20000' },
  /** Has the device of the guests' system disk. */
  'disk:1': { command: ['sleep', '1d'], finish: ['mknod', '--mode=666', 'disk', 'b', '98', '0'] },
} as const satisfies Record<string, Recipe>;

export type ImageName = keyof typeof recipes;

const sumOf = (content: string | Buffer) => createHash('sha256').update(content).digest('hex');

function layOut(
  root: string,
  unpacked: string,
  { packages = [], programs = [], folders = [], files, finish }: Recipe,
): void {
  const tree = labTree();
  for (const deb of debianPackages(tree, ['busybox-static', ...packages]))
    must('dpkg-deb', ['--extract', deb, unpacked]);
  const sourceOf = (path: string) => (existsSync(unpacked + path) ? unpacked : tree) + path;
  const copy = (path: string, from = sourceOf(path)) => {
    mkdirSync(dirname(root + path), { recursive: true });
    must('cp', ['-rLT', from, root + path]);
  };
  const libraries = '/usr/lib/x86_64-linux-gnu';
  const loader = `${tree}${libraries}/ld-linux-x86-64.so.2`;
  for (const program of programs) {
    copy(program);
    const needed = must(loader, [
      '--library-path',
      `${unpacked}${libraries}:${tree}${libraries}`,
      '--list',
      sourceOf(program),
    ]);
    for (const [, name = ''] of needed.matchAll(/^\s(lib\S+) =>/gm)) copy(`${libraries}/${name}`);
    copy('/lib64/ld-linux-x86-64.so.2', loader);
  }
  for (const folder of folders) copy(folder);
  copy('/bin/busybox', sourceOf('/usr/bin/busybox'));
  for (const name of must(`${root}/bin/busybox`, ['--list']).trim().split('\n'))
    if (name !== 'busybox') symlinkSync('busybox', `${root}/bin/${name}`);
  for (const [path, text] of Object.entries({ ...accounts, ...files })) {
    mkdirSync(dirname(root + path), { recursive: true });
    writeFileSync(root + path, text);
  }
  if (finish) must(finish[0], finish.slice(1), { cwd: root });
}

/** Returns the path of an archive in the format of `docker save`. Builds it once for each machine. */
export function imageArchive(name: ImageName): string {
  const recipe: Recipe = recipes[name];
  const archive = join(
    cacheFolder,
    `image-${sumOf(name + readFileSync(import.meta.filename, 'utf8')).slice(0, 12)}.tar`,
  );
  if (existsSync(archive)) return archive;
  using work = mkdtempDisposableSync(join(cacheFolder, 'image-'));
  const at = (file: string) => join(work.path, file);
  layOut(at('root'), at('unpacked'), recipe);
  must('tar', ['-cf', at('layer.tar'), '-C', at('root'), '.']);
  const config = {
    architecture: ownArchitecture,
    os: 'linux',
    config: { Cmd: recipe.command, User: recipe.user, Env: [`PATH=/usr/sbin:/usr/bin:/bin:${postgres}/bin`] },
    rootfs: { type: 'layers', diff_ids: [`sha256:${sumOf(readFileSync(at('layer.tar')))}`] },
  };
  writeFileSync(at('image.json'), JSON.stringify(config));
  writeFileSync(
    at('manifest.json'),
    JSON.stringify([{ Config: 'image.json', RepoTags: [name], Layers: ['layer.tar'] }]),
  );
  must('tar', ['-cf', 'archive', 'manifest.json', 'image.json', 'layer.tar'], { cwd: work.path });
  renameSync(at('archive'), archive);
  return archive;
}
