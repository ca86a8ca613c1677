// Compares a job in a cached image with "srun apptainer exec" on a local file, and reading staged files with reading local ones. The
// contenders take turns. Needs root. The argument "images" leaves out the files, which take twenty minutes.
import { cpSync } from 'node:fs';
import { loginPackages, shell } from '../test/harness/cluster/cluster.ts';
import { startLab } from '../test/harness/cluster/people.ts';
import { apptainerDependencies, realApptainer, relocation } from '../test/harness/containers/apptainer.ts';
import { Registry } from '../test/harness/containers/registry.ts';
import { median, milliseconds, summary } from './testbed/samples.ts';

const files = 10_000;
const create = (folder: string) =>
  `python3 -c 'import os\nfor n in range(${files}):\n  os.makedirs(f"${folder}/{n % 100}", exist_ok=True); open(f"${folder}/{n % 100}/{n}", "wb").write(os.urandom(8192))'`;
const read = (folder: string) =>
  `python3 -c 'import random\nfor n in random.sample(range(${files}), ${files}): open(f"${folder}/{n % 100}/{n}", "rb").read()'`;

const { lab, a, outside, ssh } = await startLab({ packages: [...loginPackages, ...apptainerDependencies] });
try {
  const timeMs = async (command: string) =>
    1000 * Number((await ssh('ada', a, `TIMEFORMAT=%R; time ${command}`)).trim().split('\n').at(-1));
  /** The last command is the peer. */
  const compare = async (runs: number, commands: Readonly<Record<string, string>>) => {
    const samples = Object.entries(commands).map(([name, command]) => ({
      name,
      command,
      all: [] as number[],
    }));
    for (let run = 0; run < runs; run++)
      for (const { command, all } of samples) all.push(await timeMs(command));
    for (const { name, all } of samples)
      console.log(
        `${name}: ${summary(all, milliseconds)}, ratio ${(median(all) / median(samples.at(-1)?.all ?? [])).toFixed(2)}`,
      );
  };

  for (const path of ['usr/bin/apptainer', 'usr/libexec/apptainer', 'etc/apptainer'])
    cpSync(`${realApptainer()}/${path}`, a.outside(`/${path}`), { recursive: true });
  await shell(a, `${relocation}; mkdir -p /var/lib/apptainer/mnt/session`);
  await using registry = await new Registry(`${outside.ip}:5000`, {
    namespace: outside.port.namespace,
  }).start();
  registry.push('box:1', 'one');
  const srun = 'srun --quiet -w node-a';
  const inImage = `${srun} --container-image=${registry.address}/box:1 true`;
  await ssh('ada', a, `${inImage}; cp /scratch/ada/.cache/images/*.sif /var/tmp/box.sif`);
  await compare(21, {
    'cached image': inImage,
    'apptainer exec': `${srun} apptainer exec /var/tmp/box.sif true`,
  });

  if (process.argv[2] !== 'images') {
    console.log(`creating ${files} files of 8 KiB in the home folder, which takes minutes`);
    await ssh('ada', a, `${create('data')}; ${create('/var/tmp/data')}`);
    const stage = 'clusterctl stage data';
    await compare(3, {
      'first stage': `{ chmod -Rf u+w /scratch/ada/.staged || true; mv /scratch/ada/.staged $(mktemp -d) 2>/dev/null || true; ${stage}; }`,
      'repeated stage': stage,
      'stage after one change': `{ date >data/new; ${stage}; }`,
      'read from the home folder': read('data'),
    });
    const staged = (await ssh('ada', a, `${stage} 2>/dev/null`)).trim();
    await compare(11, { 'read staged': read(staged), 'read from the system disk': read('/var/tmp/data') });
  }
} finally {
  await lab.stop();
}
