// How a name becomes an image, while tags move and registries fail. test/unit/jobs/images.test.ts has the rules.
import assert from 'node:assert/strict';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { Registry } from '../../harness/containers/registry.ts';
import { containerHeading, firstJobs } from '../../harness/first-jobs.ts';
import { asRoot } from '../../harness/journey.ts';
import { scripted } from '../../harness/rows/faults.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import type { Mixed } from './mixed.ts';
import { startRegistry } from './registries.ts';

export function imageRows(row: Row<Mixed>): void {
  row(
    'a tag that moves changes only the next job, which also runs while the registry is down',
    async cluster => {
      const { a, ada, inject } = cluster;
      const { registry, image } = await startRegistry(cluster);
      const array = await ada(
        `sbatch --parsable -t 10 -w node-a --hold --array=1-2 -o task-%a ${image()} --wrap version`,
      );
      const wait = 'for _ in $(seq 400); do [ -e retagged ] || sleep 0.5; done';
      await ada(
        `sbatch -Q -w node-a -o steps --wrap 'srun ${image()} version; touch between; ${wait}; srun ${image()} version'`,
      );
      await untilOutput(a, 'ls ~ada', /between/);
      registry.push('lab/box:1', 'two');
      await ada(`touch retagged; scontrol release ${array}`);
      await untilOutput(a, 'squeue -h', /^$/);
      assert.equal(await ada("cat task-1 task-2 steps | grep -Ex 'one|two'"), 'one\n'.repeat(4));
      const srun = `srun -Q -w node-a ${image()} version`;
      assert.match(await ada(srun), /^two\n$/m);

      await inject({
        name: 'a stop of the registry',
        cause: () => registry.stop(),
        hasHappened: async () => (await a.run(['curl', '-s', registry.address])).exitCode === 7,
      });
      assert.match(await ada(srun), /cannot reach .*\ntwo\n$/);
      assert.match(
        await ada(`sbatch ${image('lab/new')} --wrap true`),
        /^error: cannot reach .*\nhint: .*\nexit 1/,
      );
    },
  );

  row('a wrong name, a private image and a full disk get clear errors', async cluster => {
    const { a, server, ada, inject } = cluster;
    const { registry, image } = await startRegistry(cluster);
    assert.match(
      await ada(`sbatch ${image('lab/box:9')} --wrap true`),
      /has no image lab\/box:9\n.*\nexit 1/,
    );
    assert.match(
      await ada(`APPTAINER_NO_HTTPS= srun ${image('other')} true`),
      /does not use TLS\n.*\nexit 1/,
    );

    await using locked = new Registry(`${server.ip}:5001`, {
      namespace: server.port.namespace,
      login: 'ada:secret',
    });
    (await locked.start()).push('secret:1', 'private');
    const srun = `srun -Q -w node-a --container-image=${locked.address}/secret:1 version`;
    assert.match(await ada(srun), /is private, or does not exist\nhint: /);
    const login = JSON.stringify({ auths: { [locked.address]: { auth: btoa('ada:secret') } } });
    assert.match(
      await ada(`mkdir -p .apptainer; echo '${login}' >.apptainer/docker-config.json; ${srun}`),
      /^private\n$/m,
    );

    registry.push('big:1', 'big', 40 << 20);
    const fill =
      'for size in 1G 64M 8M; do for n in {1..64}; do fallocate -l $size fill-$size-$n || break; done; done';
    const empty = await inject(
      scripted(a, {
        cause: `cd /scratch/ada; fallocate -l 16M room; ${fill}; rm room; sync -f .`,
        // Her quota ends before the disk does, so df would not show it.
        proof: 'cd /scratch/ada; trap "rm -f probe" EXIT; ! fallocate -l 40M probe',
        cure: 'rm /scratch/ada/fill-*; sync -f /scratch',
      }),
    );
    const big = `srun -Q -w node-a ${image('big:1')} version`;
    assert.match(await ada(big), /error: cannot pull \S+ on node-a: there is no room/);
    assert.equal(await ada('find /scratch/ada/.cache/images/*.pull -mindepth 1'), '');
    await empty();
    assert.match(await ada(big), /^big\n$/m);
  });

  row(
    'the examples of first-jobs.md and a workspace run with a stand-in for Docker Hub',
    async ({ a, members, server, ada, undo }) => {
      const tlsNames = ['registry-1.docker.io', 'index.docker.io'];
      await using hub = new Registry(`${server.ip}:443`, { namespace: server.port.namespace, tlsNames });
      (await hub.start()).push('library/python:3.13', 'trained');
      for (const host of members) {
        host.writeFile('/usr/local/share/ca-certificates/hub.crt', hub.certificate);
        await asRoot(host, `update-ca-certificates; echo '${server.ip} ${tlsNames.join(' ')}' >>/etc/hosts`);
      }
      const withTls = (script: string) => ada(`unset APPTAINER_NO_HTTPS; ${script}`);
      await ada('echo version >train.py');
      const examples = firstJobs.filter(({ heading }) => heading === containerHeading);
      assert.notEqual(examples.length, 0);
      for (const { script } of examples) {
        const typed = script.startsWith('#!') ? `sbatch -QW -o out <<'END'\n${script}END\ncat out` : script;
        assert.match(await withTls(typed), /(^|\n)trained\n$/);
      }

      const start = 'clusterctl workspace start --image';
      assert.match(await withTls(`${start} python:9`), /has no image.*\n.*\nexit 1/);
      assert.match(await withTls(`${start} python:3.13 --jupyter -w node-a`), /has no JupyterLab 4/);
      const output = await withTls(`${start} python:3.13 --gpus 1`);
      const [config = '', host] = /^Host (\S+)\n( {2}.*\n)+/m.exec(output) ?? assert.fail(output);
      a.writeFile(
        '/root/.ssh/config',
        `IdentityFile /root/key\nStrictHostKeyChecking no\nLogLevel ERROR\n${config}`,
      );
      undo(() => asRoot(a, 'rm .ssh/config'));
      assert.match(
        await asRoot(a, `ssh -n ${host} 'version; ls /.singularity.d/libs'`),
        /^trained\n(.*\n)*libcuda/m,
      );
      assert.match(await asRoot(a, `echo 'version; exit' | ssh -tt ${host}`), /^trained\r/m);
      assert.equal(
        await asRoot(a, `scp /etc/hostname ${host}:copied; ssh -n ${host} cat copied`),
        'node-a\n',
      );
      await ada('clusterctl workspace stop');
      await untilOutput(a, 'pgrep -a -u ada | grep -v -e systemd -e sd-pam; squeue -h', /^$/);
    },
  );
}
