// Compiles User-Mode Linux from Debian's source package, once per machine, into a cache outside the checkout.
// `node test/harness/kernel/build.ts` does this and prints the kernel's path.
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { distributions } from '../../../deploy/image/distributions.ts';
import { compilerProgressMs } from '../../../deploy/image/limits.ts';
import { privateApt } from '../../../deploy/package/private-apt.ts';
import { cacheFolder } from '../cache-folder.ts';
import { must } from '../command.ts';
import { missingFor, missingForSystemd } from '../lab/requirements.ts';

const configFile = join(import.meta.dirname, 'config');
const options = readFileSync(configFile, 'utf8').match(/^CONFIG_.*/gm) ?? [];

/** Bugs of Linux 7.3. A later version that no longer has the wrong text stays as it is. */
const fixes = [
  // set_ptes() maps the wrong pages if it gets more than two, which ends in "BUG: Bad page map".
  { file: 'arch/um/include/asm/pgtable.h', wrong: '(nr << PFN_PTE_SHIFT)', right: 'PAGE_SIZE' },
  // A nested interrupt overwrites the list of events, and the lost ones never come again. The disk then hangs while the network is busy.
  { file: 'arch/um/os-Linux/irq.c', wrong: 'MAX_EPOLL_EVENTS 64', right: 'MAX_EPOLL_EVENTS 1' },
  // An idle processor goes to sleep although a device has just answered, and wakes only at the next timer.
  {
    file: 'arch/um/os-Linux/signal.c',
    wrong: '!!(signals_pending & SIGALRM_MASK)',
    right: '!!signals_pending',
  },
  // Every lock that disables interrupts makes two system calls to hold off the other processors, even if there are none.
  {
    file: 'arch/um/os-Linux/smp.c',
    wrong: 'if (sigprocmask(enable',
    right: 'if (uml_ncpus > 1 && sigprocmask(enable',
  },
  // The kubelet does not start unless /proc/cpuinfo has a clock speed.
  { file: 'arch/um/kernel/um_arch.c', wrong: ': UML\\n', right: ': UML\\ncpu MHz\\t\\t: 1000.000\\n' },
];

const hash = createHash('sha256')
  .update(JSON.stringify([options, fixes]))
  .digest('hex');
/** Each set of options and fixes has its own file. */
export const kernelFile = join(cacheFolder, 'kernel', `linux-${hash.slice(0, 12)}`);

const toCompile = { bc: 'bc', bison: 'bison', flex: 'flex', gcc: 'gcc', make: 'make', xz: 'xz-utils' };
const toBoot = { 'mkfs.ext4': 'e2fsprogs', python3: 'python3', sshfs: 'sshfs' };
export const kernelPackages = [
  ...Object.values({ ...toCompile, ...toBoot }),
  'debian-archive-keyring',
  'libc6-dev',
];

/** Returns the reason to skip tests with hosts that have their own kernel; undefined if this computer can run them. */
export function missingForKernel(): string | undefined {
  if (process.arch !== 'x64') return 'User-Mode Linux needs an x86-64 computer';
  return missingForSystemd() ?? missingFor({ ...toBoot, ...(!existsSync(kernelFile) && toCompile) });
}

/**
 * Creates {@link kernelFile}, unless it exists.
 * @param report called with a line of progress every few seconds
 * @throws Error with the output of apt or of the compiler, or with the options that the kernel did not take
 */
export async function buildKernel(report: (line: string) => void = console.error): Promise<void> {
  if (existsSync(kernelFile)) return;
  report(`compiling ${kernelFile} (10 to 25 minutes on two cores, once per machine)`);
  using work = mkdtempDisposableSync(join(tmpdir(), 'clusteros-kernel-'));
  const cwd = unpackSource(work.path, report);
  for (const { file, wrong, right } of fixes)
    writeFileSync(join(cwd, file), readFileSync(join(cwd, file), 'utf8').replace(wrong, right));
  // The variables of our own make, such as ARCH and VERSION, mean something else to the kernel's.
  const env = { PATH: process.env.PATH };
  const make = (...args: readonly string[]) =>
    promisify(execFile)('make', ['ARCH=um', ...args], { cwd, env });
  await make(`KCONFIG_ALLCONFIG=${configFile}`, 'allnoconfig');
  const taken = readFileSync(join(cwd, '.config'), 'utf8').split('\n');
  const ignored = options.filter(each => !taken.includes(each));
  if (ignored.length > 0) throw new Error(`the kernel ignores ${ignored.join(', ')}: update ${configFile}`);
  const compiling = make(`--jobs=${availableParallelism()}`, 'linux');
  let compiled = 0;
  compiling.child.stdout?.on('data', (text: string) => {
    compiled += text.match(/^ +CC /gm)?.length ?? 0;
  });
  using _progress = setInterval(
    () => report(`building the kernel: ${compiled} files compiled`),
    compilerProgressMs,
  );
  await compiling;
  mkdirSync(dirname(kernelFile), { recursive: true });
  const fresh = `${kernelFile}.${process.pid}`;
  must('cp', [join(cwd, 'linux'), fresh]);
  renameSync(fresh, kernelFile);
}

/** Only the backports are new enough for SMP, and they drop old versions. So this takes the newest. @returns the folder of the source */
function unpackSource(cwd: string, report: (line: string) => void): string {
  const { mirror, suite } = distributions.debian;
  const source = `deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror} ${suite}-backports main`;
  const aptGet = privateApt(cwd, [source], 'amd64');
  const download = (name: string) => {
    aptGet('download', name);
    return globSync(`${name}_*.deb`, { cwd })[0] ?? name;
  };
  const [name = ''] = must('dpkg-deb', ['--field', download('linux-source'), 'Depends'], { cwd }).split(/\s/);
  report(`downloading ${name}`);
  const deb = download(name);
  report(`unpacking ${deb}`);
  must('dpkg-deb', ['--extract', deb, 'package'], { cwd });
  must('tar', ['-xf', `package/usr/src/${name}.tar.xz`], { cwd });
  return join(cwd, name);
}

if (import.meta.main) {
  await buildKernel();
  console.log(kernelFile);
}
