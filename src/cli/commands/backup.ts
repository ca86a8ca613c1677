// `clusterctl backup` writes the cluster state to a file. `clusterctl restore` restores settings, secrets and the voter configuration from
// that file.
import { exitCode } from '../exit.ts';
import { readInput, writeNewFile } from '../files.ts';
import { detailFormats, print } from '../output.ts';
import { confirm, note } from '../shell.ts';
import type { Verb } from '../verb.ts';

export function addBackup(program: Verb): void {
  program
    .verb(
      'backup',
      'Back up the cluster state to a new file. Secrets in the backup stay encrypted with the cluster key.',
      detailFormats,
    )
    .argument('<FILE>', 'file to create, or - for standard output')
    .run(async (session, _flags, path: string) => {
      const { client, shell } = session;
      const { content, index } = await client.backup();
      if (path === '-') shell.stdout.write(content);
      else {
        await writeNewFile(path, content, { code: exitCode.usage, hint: 'choose another file name' });
        const text = `Saved the cluster state to ${path} (up to log entry ${index}).\n`;
        await print(session, { file: path, index, bytes: content.length }, text);
      }
      note(
        shell,
        'To restore this backup, you need the current cluster key. Keep a copy of /etc/clusteros/cluster.key, but store it separately from the backup.',
      );
    });
  program
    .verb(
      'restore',
      'Restore settings, secrets and the voter configuration from a backup. Membership and role assignments do not change.',
      detailFormats,
    )
    .argument('<FILE>', 'file written by "clusterctl backup", or - for standard input')
    .option('--dry-run', 'show the changes without making them', false)
    .option('--yes', 'do not ask for confirmation', false)
    .run(async (session, { dryRun, yes }, path: string) => {
      const { client, shell } = session;
      const content = await readInput(path);
      const { changes } = await client.restore({ content, dryRun: true });
      await print(session, { changes }, changes.map(change => `${change}\n`).join(''));
      if (changes.length === 0)
        return note(shell, 'The cluster already matches the backup. Nothing was changed.');
      if (dryRun) return note(shell, 'Nothing was changed.');
      await confirm(shell, 'This will change the running cluster as shown above.', 'restore', yes);
      await client.restore({ content });
      note(shell, 'Restored the backup.');
    });
}
