// What a job sees in its container, with the real Apptainer on Debian 13 (node-a) and 12 (node-b).
import assert from 'node:assert/strict';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { type Mixed, ssh } from './mixed.ts';
import { startRegistry } from './registries.ts';

const both = 'srun -Q -N2 -w node-a,node-b';

export function containerRows(row: Row<Mixed>): void {
  row('each machine pulls an image once, and a container has her folders on both releases', async cluster => {
    const { a, ada } = cluster;
    const { registry, image } = await startRegistry(cluster, 'first');
    const lines = (await ada(`${both} -n6 --overcommit ${image()} version`)).trim().split('\n').sort();
    assert.deepEqual(
      lines.filter(line => !/waiting|MiB/.test(line)),
      [
        ...Array(6).fill('first'),
        ...['a', 'b'].map(node => `node-${node}: pulling ${registry.address}/lab/box:1`),
      ],
    );
    const write =
      'id -un >~/$(hostname); touch /cluster/projects/vision/$(hostname); test -d /scratch/ada && dirname $(mktemp)';
    assert.equal(await ada(`${both} ${image()} sh -c '${write}'`), '/tmp\n'.repeat(2));
    assert.equal(await ada('cat node-a node-b; ls /cluster/projects/vision'), 'ada\nada\nnode-a\nnode-b\n');

    const options =
      '--container-mounts=/etc:/host:ro --container-workdir=/opt --container-remap-root --container-writable';
    const inside = `sh -c 'touch /new && echo $(id -u) $PWD $(cut -c-2 /host/debian_version)'`;
    assert.equal(await ada(`${both} ${image()} ${options} ${inside} | sort`), '0 /opt 12\n0 /opt 13\n');
    for (const node of ['node-a', 'node-b']) {
      const srun = `srun -Q -w ${node} ${image()} --pty sh`;
      const typed = await attempt(
        a,
        `echo 'test -t 0 && version; exit' | ${ssh} -tt ada@localhost "APPTAINER_NO_HTTPS=true ${srun}"`,
      );
      assert.match(typed.text, /^first\r/m);
    }

    // As workflow engines call it.
    await ada('cp $(ls -t /scratch/ada/.cache/images/*.sif | head -n 1) x.sif');
    const script = `x.sif sh -c 'mktemp >/dev/null && ls /cluster/projects'`;
    for (const call of ['apptainer -q exec', 'singularity -q exec --no-home --pid'])
      assert.equal(
        await ada(`${both} ${call} ${script}; TMPDIR=/scratch/ada ${call} ${script}`),
        'vision\n'.repeat(3),
        call,
      );
  });

  row('arguments, exit codes and the options of pyxis work, or say what to use', async cluster => {
    const { registry, image } = await startRegistry(cluster);
    const { ada } = cluster;
    const plain = 'srun -Q -w node-b';
    const srun = `${plain} --container-image='${registry.address}#lab/box:1'`;
    assert.match(await ada(`${srun} sh -c 'exit 3'`), /exit 3\n$/);
    const print = `sh -c 'printf "[%s]" $file $scratch "$@"' sh "it's" '' '$HOME'`;
    assert.equal(await ada(`file=a scratch=b ${srun} ${print}`), "[a][b][it's][][$HOME]\n");
    assert.equal(await ada(`${srun} --container-entrypoint x`), 'entered x\n');
    assert.match(await ada(`PATH=/mine:$PATH ${srun} --container-env=PATH /bin/env`), /^PATH=\/mine:/m);
    assert.equal(
      await ada(`sbatch -QW -w node-b -o out --export=NONE ${image()} --wrap version; cat out`),
      'one\n',
    );

    const named = `${plain} ${image()} --container-name=box true; ${plain} --container-name=box version`;
    assert.equal(await ada(`salloc -Q -w node-b sh -c '${named}'`), 'one\n');
    assert.match(await ada(`${plain} --container-name=box version`), /no container named box.*\nhint: /);
    assert.match(await ada('srun --container-workdir=/ true'), /need --container-image\nexit 1/);
    assert.match(await ada(`${srun} --container-save=x.sqsh true`), /apptainer build.*\nexit 1/);

    const defaults =
      '--container-readonly --no-container-remap-root --no-container-entrypoint --container-entrypoint-log';
    const look = `sh -c 'id -un; touch /new && echo writable; ls -d ~ /cluster/projects/vision /host/hosts' 2>/dev/null`;
    const seen = (option: string) =>
      ada(`${srun} ${defaults} ${option} --container-mounts=/etc:/host:ro+rprivate ${look} || true`);
    const others = '/cluster/projects/vision\n/host/hosts\n';
    assert.equal(await seen('--container-mount-home'), `ada\n/cluster/home/ada\n${others}`);
    assert.equal(await seen('--no-container-mount-home'), `ada\n${others}`);
  });

  row("an image has its working folder, its variables and its Python's modules", async cluster => {
    const { registry, image } = await startRegistry(cluster);
    const { a, ada } = cluster;
    const settings = {
      WorkingDir: '/opt/bin',
      Entrypoint: ['python', 'version'],
      Env: ['PATH=/opt/bin:/bin', 'BOTH=image'],
    };
    registry.push('lab/app:1', 'app', 0, settings);
    const srun = `srun -Q -w node-a ${image('lab/app:1')}`;
    assert.match(await ada(`${srun} --container-entrypoint x`), /^app\n$/m);
    const echo = "sh -c 'echo $BOTH'";
    assert.equal(
      await ada(`export BOTH=mine; ${srun} ${echo}; ${srun} --container-env=BOTH ${echo}`),
      'image\nmine\n',
    );
    // The image has no Python of its own, so it gets one through the machine's /usr.
    a.writeFile('/usr/lib/python3/dist-packages/which.py', 'print(1)\n');
    const python = `--container-mounts=/usr,/usr/lib:/lib,/usr/lib64:/lib64 /usr/bin/python3 -c 'import which'`;
    const own = `own=$(python3 -m site --user-site); mkdir -p $own; echo 'print(2)' >$own/which.py`;
    assert.equal(await ada(`${own}; ${srun} ${python}; PYTHONUSERBASE=~/.local ${srun} ${python}`), '1\n2\n');
  });

  row('a job that saves its work on a signal still has its image', async cluster => {
    const { image } = await startRegistry(cluster);
    for (const signal of ['USR1', 'TERM']) {
      const save = `trap "sleep 1; cat /etc/version >~/saved; exit" ${signal}; touch ~/waiting; for _ in $(seq 200); do sleep 1; done`;
      const output =
        await cluster.ada(`rm -f waiting saved; srun -Q -w node-a ${image()} --container-writable sh -c '${save}' &
timeout 100 sh -c 'until [ -e waiting ]; do sleep 0.2; done'; scancel --me -s ${signal}; wait; cat saved`);
      assert.match(output, /^one\n$/m, signal);
    }
    await untilOutput(cluster.a, 'pgrep -c -u ada fuse', /^0\n$/);
  });

  row('only a job with a GPU gets the library of the driver', async cluster => {
    const { image } = await startRegistry(cluster);
    const look = `${image()} sh -c 'echo "$CUDA_VISIBLE_DEVICES"; ls /.singularity.d/libs'`;
    assert.match(await cluster.ada(`srun -Q --gres=gpu:1 ${look}`), /^0\n(.*\n)*libcuda\.so\.1\n/m);
    assert.equal(await cluster.ada(`srun -Q -w node-a ${look}`), '\n');
  });
}
