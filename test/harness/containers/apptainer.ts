// Stands in for upstream's release of Apptainer, which the tests cannot download, with conda-forge's older build.
import { cpSync, existsSync, mkdirSync, mkdtempDisposableSync, renameSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type Entry, makeDeb } from '../../../deploy/package/deb.ts';
import { pathsIn } from '../../../deploy/package/folders.ts';
import { apptainerArchitecture, apptainerVersion } from '../../../deploy/release/apptainer.ts';
import { cacheFolder } from '../cache-folder.ts';
import { must } from '../command.ts';

const build = 'apptainer-1.4.5-h6ccafba_0';
const sha256 = 'aa34ebc55ab69fea3e42d3ffe26ee4169794be1d1ffadadc5a35857554c3dddb';

/** What clusteros-apptainer needs from the distribution. */
export const apptainerDependencies = [
  'fuse-overlayfs',
  'fuse3',
  'libseccomp2',
  'squashfs-tools',
  'squashfuse',
  'tzdata',
];

/** conda-forge's build looks for these folders next to its own. */
export const relocation = 'ln -s /etc /usr/etc; ln -s /var/lib /usr/var';

/** Returns a folder with the programs in `usr`, and the settings in `etc`. Downloads them once. */
export function realApptainer(): string {
  const home = join(cacheFolder, build);
  if (existsSync(home)) return home;
  mkdirSync(cacheFolder, { recursive: true });
  using work = mkdtempDisposableSync(`${home}-`);
  const script = `cd "$0"; curl -fsSL -o conda.zip https://conda.anaconda.org/conda-forge/linux-64/${build}.conda
echo '${sha256}  conda.zip' | sha256sum --check --quiet
mkdir -p root/usr root/etc; unzip -p conda.zip 'pkg-*' | tar --zstd -x -C root/usr; mv root/usr/etc/apptainer root/etc`;
  must('sh', ['-ec', script, work.path]);
  if (!existsSync(home)) renameSync(join(work.path, 'root'), home);
  return home;
}

/** Puts a package with upstream's name and layout in `out`, and returns its path. @param isReal if false, its programs do nothing */
export function publishApptainer(out: string, isReal: boolean): string {
  using work = mkdtempDisposableSync(join(out, 'apptainer-'));
  const root = join(work.path, 'root');
  for (const path of ['usr/bin/apptainer', 'usr/libexec/apptainer/bin/starter'])
    cpSync(isReal ? join(realApptainer(), path) : '/usr/bin/true', join(root, path));
  if (isReal) cpSync(join(realApptainer(), 'etc'), join(root, 'etc'), { recursive: true });
  const entries: Entry[] = pathsIn(root)
    .filter(file => statSync(file).isFile())
    .map(copy => ({ path: copy.slice(root.length), copy }));
  return makeDeb(
    {
      name: 'apptainer',
      version: apptainerVersion,
      architecture: apptainerArchitecture,
      fields: { Maintainer: 'test' },
      summary: 'a stand-in',
      description: [],
      entries: [...entries, { path: '/usr/share/doc/apptainer/copyright', text: 'BSD-3-Clause\n' }],
      scripts: {},
    },
    { work: join(work.path, 'deb'), out, epoch: 1, compression: 'zstd' },
  );
}
