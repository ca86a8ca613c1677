// `import-settings`: imports the cluster key and settings from the settings partition of the boot disk, then wipes the originals. Runs at
// each boot, before the programs that read the settings. Never prints the content of a file.
import { realHost } from '../host/host.ts';
import { BootError, Changes, exitCode, newProgram, runProgram } from './exit.ts';
import { importedFiles, partitionLabel, problemsFile } from './import/files.ts';
import { findPartition } from './import/find.ts';
import { importSettings, runFolder } from './import/import.ts';
import { mountTimeoutMs } from './import/limits.ts';

const program = newProgram(
  'import-settings',
  `Import keys and settings from the FAT partition ${partitionLabel} on the system disk: ${importedFiles.join(', ')}. The command checks each file, installs it with mode 0600, then overwrites and deletes the original. An invalid file stays on the partition, and ${problemsFile} explains the error. Other disks are never read.`,
  `
Exit codes:
  0    success, or nothing to do
  1    failure; try again
  2    invalid usage
  4    permission denied, or a file was rejected`,
).option('--dry-run', 'show what would be done, without changing anything');

const host = realHost();

async function main(): Promise<number> {
  program.parse();
  const { dryRun = false } = program.opts<{ dryRun?: boolean }>();
  if (process.getuid?.() !== 0)
    throw BootError.refused('this command must be run as root', 'run it with sudo');
  const device = await findPartition(host);
  if (device === undefined) {
    console.log(`nothing to do: the system disk has no partition called ${partitionLabel}`);
    return exitCode.done;
  }
  const folder = `${runFolder}/partition`;
  const options = 'nosuid,nodev,noexec,umask=0077';
  await host.ensureFolder(folder, { mode: 0o700 });
  await mount(['-t', 'vfat', '-o', `ro,${options}`, device.path, folder]);
  const changes = new Changes(dryRun);
  try {
    const { refused, unknown } = await importSettings(host, folder, async (what, change) => {
      if (changes.count === 0 && !dryRun) await mount(['-o', `remount,rw,${options}`, folder]);
      await changes.act(shown(what), change);
    });
    for (const { name, why, fix } of refused)
      console.error(`${shown(`not imported: ${name}: ${why}`)}\nhint: ${fix}`);
    if (unknown.length > 0) console.error(shown(`ignored unknown files: ${unknown.join(', ')}`));
    if (changes.count === 0) console.log(`nothing to do: no new files on ${partitionLabel}`);
    return refused.length > 0 ? exitCode.refused : exitCode.done;
  } finally {
    await host.run('umount', [folder], { timeoutMs: mountTimeoutMs });
  }
}

async function mount(args: readonly string[]): Promise<void> {
  const { exitCode: code, stderr } = await host.run('mount', args, { timeoutMs: mountTimeoutMs });
  if (code !== 0)
    throw BootError.failed(
      `cannot mount the settings partition: ${stderr.trim().split('\n').at(-1)}`,
      'check the partition on another computer, and look for kernel messages in "journalctl -k"',
    );
}

/** Replaces control characters, so that file names from the partition are safe to print on a console. */
const shown = (text: string) => text.replace(/\p{C}/gu, '?');

await runProgram(main);
