// Entry point of `clusteros-job`, which the SPANK plugin and our scripts call as the user. It loads little, because jobs wait for it.
import { writeSync } from 'node:fs';
import { hostname } from 'node:os';
import { JobError } from './job-error.ts';

const say = (line: string) => void writeSync(2, `${hostname()}: ${line}\n`);

const help = `Usage: clusteros-job COMMAND [ARGUMENT...]

Look up and pull images. Only the scripts of ClusterOS use this program.

Exit codes:
  0    success
  1    failure
`;

/** Each resolves with the text for stdout. */
const verbs: Readonly<Record<string, (...args: string[]) => Promise<string | undefined>>> = {
  '--help': async () => help,
  'resolve-image': async (name = '') => (await import('./images/resolve.ts')).resolveImage(name, say),
  async 'pull-image'(name = '', pinned = '', file = '', apptainer = '') {
    await (await import('./images/pull.ts')).pullImage({ name, pinned, file, apptainer }, say);
    return undefined;
  },
};

const [verb = '', ...args] = process.argv.slice(2);
try {
  const work = verbs[verb];
  if (!work)
    throw new JobError(`unknown command "${verb}"`, 'only the scripts of ClusterOS use this program');
  writeSync(1, (await work(...args)) ?? '');
} catch (error) {
  if (!(error instanceof JobError)) throw error;
  writeSync(2, `error: ${error.message}\nhint: ${error.hint}\n`);
  process.exit(1);
}
// Do not wait for a connection or a name lookup that has timed out.
process.exit(0);
