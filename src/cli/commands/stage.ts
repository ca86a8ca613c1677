// `clusterctl stage`: copies a folder to this machine's scratch space. It needs no agent.
import { CliError, exitCode } from '../exit.ts';
import { note } from '../shell.ts';
import type { Verb } from '../verb.ts';

const examples = `Examples:
  data=$(clusterctl stage ~/datasets/birds) || exit   # in a job script
  python train.py --data "$data"
`;

export function addStage(program: Verb): void {
  program
    .command('stage')
    .description("Update a read-only copy of a folder on this machine's own disk, and print its path.")
    .addHelpText('before', examples)
    .argument('<FOLDER>', 'a folder with many small files, such as a data set')
    .action(async (folder: string) => {
      const { shell } = program;
      const [{ ownScratch }, { stage }] = await Promise.all([
        import('../../jobs/programs.ts'),
        import('../../jobs/stage.ts'),
      ]);
      const scratch = ownScratch();
      if (!scratch)
        throw new CliError(
          exitCode.failed,
          'you have no scratch space on this machine',
          'run the command as a user of the cluster, on one of its machines. "clusterctl status" shows problems with the space',
        );
      const job = shell.env.SLURM_JOB_ID || shell.env.CLUSTEROS_WORKSPACE || undefined;
      const path = await stage(folder, { scratch, job, say: line => note(shell, line) });
      shell.stdout.write(`${path}\n`);
    });
}
