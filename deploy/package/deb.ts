// Uses dpkg-deb to build a Debian package from a list of files. Does not require root or fakeroot. The same list always produces an
// identical package.
import { createHash } from 'node:crypto';
import {
  chmodSync,
  constants,
  copyFileSync,
  lstatSync,
  lutimesSync,
  mkdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { pathsIn } from './folders.ts';
import { run } from './tools.ts';

/** A file, link or folder in the package. Parent folders are created with mode 0755. */
export type Entry = { readonly path: string } & (
  | { readonly text: string | Uint8Array; readonly mode?: number; readonly isSetting?: boolean }
  | { readonly copy: string; readonly mode?: number; readonly isSetting?: boolean }
  | { readonly link: string }
  | { readonly folderMode: number }
);

export interface Package {
  readonly name: string;
  readonly version: string;
  readonly architecture: string;
  /** Additional control file fields, in order. */
  readonly fields: Readonly<Record<string, string>>;
  /** Synopsis, in one line. */
  readonly summary: string;
  /** Paragraphs of the long description. */
  readonly description: readonly string[];
  readonly entries: readonly Entry[];
  readonly scripts: Readonly<Record<string, string>>;
  /** Folders owned by other packages. When files in these folders change, dpkg runs this package's postinst (deb-triggers(5)). */
  readonly triggers?: readonly string[];
}

export interface DebOptions {
  /** Temporary folder private to this package. */
  readonly work: string;
  /** Output folder. */
  readonly out: string;
  /** Timestamp for all files, in seconds since the Unix epoch. */
  readonly epoch: number;
  readonly compression: 'zstd' | 'xz';
}

/** @returns the path of the package */
export function makeDeb(deb: Package, { work, out, epoch, compression }: DebOptions): string {
  rmSync(work, { recursive: true, force: true });
  makeFolder(work);
  for (const entry of deb.entries) put(work, entry);
  const sums = sumsOf(work, deb.entries);
  const control: Record<string, string> = {
    control: controlText(deb, kibibytesOf(work)),
    md5sums: sums,
    conffiles: deb.entries
      .filter(entry => 'isSetting' in entry && entry.isSetting)
      .map(({ path }) => `${path}\n`)
      .join(''),
    triggers: (deb.triggers ?? []).map(path => `interest-noawait ${path}\n`).join(''),
  };
  for (const [name, text] of Object.entries({ ...control, ...deb.scripts })) {
    if (text === '') continue;
    put(work, { path: `/DEBIAN/${name}`, text, mode: name in deb.scripts ? 0o755 : 0o644 });
  }
  for (const path of [...pathsIn(work), work]) lutimesSync(path, epoch, epoch);
  mkdirSync(out, { recursive: true });
  const file = join(out, `${deb.name}_${deb.version}_${deb.architecture}.deb`);
  run('dpkg-deb', ['--root-owner-group', `-Z${compression}`, '--build', work, file], {
    env: { SOURCE_DATE_EPOCH: String(epoch) },
  });
  return file;
}

/** Creates the entry in the folder `work`. */
export function put(work: string, entry: Entry): void {
  const target = join(work, entry.path);
  if ('folderMode' in entry) {
    makeFolder(target);
    chmodSync(target, entry.folderMode);
    return;
  }
  makeFolder(dirname(target));
  if ('link' in entry) symlinkSync(entry.link, target);
  else {
    if ('copy' in entry) copyFileSync(entry.copy, target, constants.COPYFILE_FICLONE);
    else writeFileSync(target, entry.text);
    chmodSync(target, entry.mode ?? 0o644);
  }
}

/** Creates folders with mode 0755 regardless of the umask. */
function makeFolder(path: string): void {
  const first = mkdirSync(path, { recursive: true });
  if (first === undefined) return;
  for (let folder = path; folder.length >= first.length; folder = dirname(folder)) chmodSync(folder, 0o755);
}

/** Returns the checksums for dpkg --verify, without settings files, for which dpkg keeps separate checksums. */
function sumsOf(work: string, entries: readonly Entry[]): string {
  return entries
    .filter(entry => ('text' in entry || 'copy' in entry) && !entry.isSetting)
    .map(({ path }) => path)
    .sort()
    .map(
      path =>
        `${createHash('md5')
          .update(readFileSync(join(work, path)))
          .digest('hex')}  ${path.slice(1)}\n`,
    )
    .join('');
}

/** Returns the installed size. Like dpkg-gencontrol, counts files in whole KiB and everything else as 1 KiB. */
function kibibytesOf(work: string): number {
  return pathsIn(work)
    .map(path => lstatSync(path))
    .map(stats => (stats.isFile() ? Math.ceil(stats.size / 1024) : 1))
    .reduce((sum, each) => sum + each, 0);
}

function controlText(
  { name, version, architecture, fields, summary, description }: Package,
  kib: number,
): string {
  const all = {
    Package: name,
    Version: version,
    Architecture: architecture,
    'Installed-Size': String(kib),
    ...fields,
    Description: [summary, ...description.flatMap((text, at) => (at === 0 ? [text] : ['.', text]))].join(
      '\n ',
    ),
  };
  return Object.entries(all)
    .map(([field, value]) => `${field}: ${value}\n`)
    .join('');
}
