// Creates an environment with numpy, scipy and pandas on one node, and imports it on another. Compares a project in the shared home
// folder with one on local disks. Every run starts with empty caches, and downloads from a server in the lab. Needs root.

import { giveUv, newProject, sciencePackages, startLab } from '../test/harness/cluster/people.ts';
import type { Host } from '../test/harness/lab/host.ts';

const runs = 5;
const places = {
  'local disk': 'export UV_CACHE_DIR=/scratch/ada/.cache/uv; cd /scratch/ada',
  'home folder': 'cd',
};

const people = await startLab();
try {
  const { a, b, ssh } = people;
  await giveUv(people);
  const seconds: Record<string, Record<string, number[]>> = {};
  for (let run = 1; run <= runs; run++)
    for (const [place, enter] of Object.entries(places)) {
      console.log(`run ${run} of ${runs}: ${place}`);
      const measure = async (what: string, host: Host, command: string) => {
        const text = await ssh(
          'ada',
          host,
          `${enter}; cd project; TIMEFORMAT=%R; time ${command} >/dev/null`,
        );
        seconds[what] = {
          ...seconds[what],
          [place]: [...(seconds[what]?.[place] ?? []), Number(text)].sort((x, y) => x - y),
        };
      };
      for (const host of [b, a])
        await ssh('ada', host, `${enter}; rm -rf project .cache; ${newProject}; sync`);
      await measure('create', a, `uv add -q ${sciencePackages.join(' ')}`);
      if (place === 'local disk')
        await ssh(
          'ada',
          b,
          `${enter}; echo ${await ssh('ada', a, `${enter}; tar -cz --exclude=.venv project | base64 -w0`).then(text => text.trim())} | base64 -d | tar -xz`,
        );
      await measure('first import on another node', b, 'uv run -q train.py');
      await measure('later import', b, 'uv run -q train.py');
    }
  for (const [what, results] of Object.entries(seconds)) {
    const [local = 0, home = 0] = Object.values(results).map(all => all[runs >> 1]);
    const texts = Object.entries(results).map(
      ([place, all]) => `${place} ${all[runs >> 1]} s (${all[0]} to ${all.at(-1)})`,
    );
    console.log(`${what}: ${texts.join(', ')}, ratio ${(home / local).toFixed(2)}`);
  }
} finally {
  await people.lab.stop();
}
