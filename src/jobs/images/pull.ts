// Lets Apptainer download an image and convert it to a file, once for each user and machine.
import { existsSync } from 'node:fs';
import { mkdir, open, rename } from 'node:fs/promises';
import { hostname } from 'node:os';
import { dirname } from 'node:path';
import { isFull, JobError } from '../job-error.ts';
import { lockFolder, removeTree, run, type Say, withProgress } from '../programs.ts';

interface Pull {
  /** As the user has typed it. */
  readonly name: string;
  /** From `resolveImage`. */
  readonly pinned: string;
  readonly file: string;
  readonly apptainer: string;
}

async function build({ name, pinned, file, apptainer }: Pull, say: Say): Promise<void> {
  // The folder is the lock, so it stays until the scratch space is cleaned.
  const folder = `${file}.pull`;
  await mkdir(folder, { recursive: true });
  await using lock = await lockFolder(folder, say, `waiting for another task to pull ${name}`);
  if (existsSync(file)) return;
  const work = `${folder}/${hostname()}`;
  await removeTree(work);
  await mkdir(work);
  try {
    say(`pulling ${name}`);
    const plain = pinned.startsWith('http:') ? ['--no-https'] : [];
    const source = pinned.replace(/^\w+/, 'docker');
    // Apptainer's own cache would keep a second copy of each image.
    const pulling = run([apptainer, 'build', '--disable-cache', ...plain, `${work}/image.sif`, source], {
      lock,
      // mksquashfs would take a quarter of the machine's memory, whatever the job may use.
      // With its default, gzip, it would also take minutes for each gigabyte.
      env: {
        APPTAINER_TMPDIR: work,
        TMPDIR: work,
        APPTAINER_MKSQUASHFS_ARGS: '-mem 100M -comp zstd -Xcompression-level 1',
      },
    });
    const { exitCode, stderr } = await withProgress(pulling, say, async () => {
      const { stdout } = await run(['du', '--summarize', '--block-size=1M', work]);
      return `pulling ${name}: ${Number.parseInt(stdout, 10) || 0} MiB downloaded and unpacked`;
    });
    if (exitCode !== 0) throw new Error(/FATAL:\s*(.*)/s.exec(stderr)?.[1] ?? stderr);
    await using image = await open(`${work}/image.sif`);
    await image.sync();
    await rename(`${work}/image.sif`, file);
  } finally {
    await removeTree(work);
  }
}

/** Creates `file`, unless another task does so first. @throws JobError */
export async function pullImage(pull: Pull, say: Say): Promise<void> {
  await build(pull, say).catch(({ message }: Error) => {
    const failed = `cannot pull ${pull.name} on ${hostname()}`;
    if (isFull(message))
      throw new JobError(
        `${failed}: there is no room in ${dirname(pull.file)}`,
        'delete some of your files on that disk, or choose another machine. A pull needs three times the size of the image',
      );
    const hint = /unauthorized|denied/i.test(message)
      ? 'run "apptainer registry login" on that machine'
      : /signal: killed|^$/.test(message)
        ? 'give the job more memory, such as --mem=2G'
        : 'check that this machine reaches the registry, and try again';
    throw new JobError(`${failed}: ${message.trim() || 'Apptainer was killed'}`, hint);
  });
}
