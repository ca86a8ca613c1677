// Bootstraps the distribution's base system with mmdebstrap, which does not require root. Caches the archive for a few days, because
// bootstrapping takes minutes and downloads 300 MB. The archive does not contain ClusterOS.
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ownArchitecture } from '../package/architectures.ts';
import { BuildError, type RunOptions, run } from '../package/tools.ts';
import { identities } from './configuration.ts';
import { baseDaysMax, errorLinesMax, programTimeoutMs } from './limits.ts';
import { imagePackages, sourcesOf } from './packages.ts';
import type { ImageSettings } from './settings.ts';

// Omit manual pages and translations, which would take up a tenth of the space. Keep licences and ClusterOS's own documents.
const leftOut = [
  'path-exclude=/usr/share/doc/*',
  'path-include=/usr/share/doc/*/copyright',
  'path-include=/usr/share/doc/clusteros*',
  'path-exclude=/usr/share/man/*',
  'path-include=/usr/share/man/man[18]/*',
  'path-exclude=/usr/share/locale/*',
  'path-exclude=/usr/share/i18n/*',
  'path-exclude=/usr/share/lintian/*',
];

const lendPrograms = fileURLToPath(new URL('lend-programs', import.meta.url));
const lend = '"$LEND_PROGRAMS" lend "$1"';
/** unshare(1) options. When the program exits, even on SIGKILL, the kernel removes its mounts and kills its child processes. */
export const namespaceFlags = ['--mount', '--pid', '--fork', '--kill-child=KILL', '--mount-proc'] as const;
/** Unset INITRD, because linux-update-symlinks would otherwise skip the link that GRUB uses to find the initramfs. */
const makeInitramfs = `chroot "$1" sh -ec '
  unset INITRD
  for version in $(linux-version list); do
    update-initramfs -c -k "$version"
    linux-update-symlinks install "$version" "/boot/vmlinuz-$version"
  done'`;
const takeBack = '"$LEND_PROGRAMS" take-back "$1"';

/**
 * @returns the path of the archive
 * @param kept folder for archives that later builds reuse
 * @param work temporary folder of this build, on the same file system as `kept`
 */
export function distributionBase(settings: ImageSettings, kept: string, work: string): string {
  const { suite, isFresh, distribution, architecture } = settings;
  const isForeign = architecture !== ownArchitecture;
  const argv = [
    '--variant=apt',
    '--format=tar',
    `--architectures=${architecture}`,
    ...leftOut.map(each => `--dpkgopt=${each}`),
    ...(isForeign ? [`--essential-hook=${lend}`, `--customize-hook=${lend}`] : []),
    `--customize-hook=${makeInitramfs}`,
    ...(isForeign ? [`--customize-hook=${takeBack}`] : []),
    // Remove keys that packages generate during installation: they are secret, and they would differ between two builds on the same day.
    `--customize-hook=cd "$1" && rm -rf -- ${identities.join(' ')}`,
    `--include=${imagePackages(settings).join(',')}`,
    suite,
  ];
  const sources = sourcesOf(settings);
  const key = createHash('sha256')
    .update(JSON.stringify([argv, sources]))
    .digest('hex')
    .slice(0, 12);
  const archive = join(kept, `${distribution}-${key}.tar`);
  if (!isFresh && existsSync(archive) && ageDays(archive) < baseDaysMax) return archive;
  mkdirSync(kept, { recursive: true });
  for (const name of readdirSync(kept))
    if (/^(debian|ubuntu)-.*\.tar$/.test(name) && ageDays(join(kept, name)) > baseDaysMax)
      rmSync(join(kept, name));
  const unfinished = join(work, basename(archive));
  // SOURCE_DATE_EPOCH clamps file timestamps and makes the initramfs reproducible. INITRD=No prevents the kernel
  // package from building an initramfs, because makeInitramfs builds it at the end.
  const env = {
    SOURCE_DATE_EPOCH: String(settings.epoch),
    INITRD: 'No',
    LEND_PROGRAMS: lendPrograms,
  };
  bootstrap([...argv, unfinished, '-'], { input: sources, env }, join(kept, 'mmdebstrap.log'));
  renameSync(unfinished, archive);
  return archive;
}

/** Runs mmdebstrap. @throws BuildError with the end of its output, after saving the whole output to `log` */
function bootstrap(words: readonly string[], given: RunOptions, log: string): void {
  const options = { ...given, timeoutMs: programTimeoutMs };
  try {
    // mmdebstrap creates its own namespaces only for an ordinary user. For root, run it in new namespaces to keep its mounts private.
    if (process.getuid?.() === 0) run('unshare', [...namespaceFlags, 'mmdebstrap', ...words], options);
    else run('mmdebstrap', words, options);
  } catch (error) {
    if (!(error instanceof BuildError)) throw error;
    writeFileSync(log, `${error.message}\n`);
    // After a failure, mmdebstrap cannot delete the programs that lend-programs has mounted. These errors would hide the cause.
    const lines = error.message.split('\n').filter(line => !line.startsWith('rm: '));
    const end = lines.slice(-errorLinesMax).join('\n');
    throw new BuildError(
      `mmdebstrap could not build the base system\n${end}\nhint: see ${log} for the full output`,
    );
  }
}

const ageDays = (file: string) => (Date.now() - statSync(file).mtimeMs) / 86_400_000;
