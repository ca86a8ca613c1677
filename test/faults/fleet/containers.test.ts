// An ordinary user runs images from real registries, on Debian 12 and 13 machines that were set up with one line each.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { labTree } from '../../harness/cluster/cluster.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { must } from '../../harness/command.ts';
import { relocation } from '../../harness/containers/apptainer.ts';
import { missingForRegistry, Registry } from '../../harness/containers/registry.ts';
import { containerHeading, firstJobs } from '../../harness/first-jobs.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards, libcuda } from '../../harness/gpu/stand-ins.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import { shareFolders, startCleanMachines, succeeds } from '../../harness/release/clean-machines.ts';
import { missingForFleet } from '../../harness/release/site.ts';

const step = journey(missingForFleet() ?? missingForRegistry());
let world: Awaited<ReturnType<typeof startCleanMachines>>;
let [plain, hub, locked] = [] as unknown as [Registry, Registry, Registry];
after(async () => {
  for (const each of [plain, hub, locked]) await each?.[Symbol.asyncDispose]();
  await world?.lab.stop();
  world?.site.stop();
});

const ssh = 'ssh -i /root/key -o StrictHostKeyChecking=no -o LogLevel=ERROR';
/** Runs a script in a login of ada. Resolves with all its output, and a last line with the exit code unless that is 0. */
async function ada(script: string): Promise<string> {
  world.b.writeFile('/opt/script', `exec 2>&1\nexport APPTAINER_NO_HTTPS=true\n${script}\n`, { mode: 0o644 });
  const { exitCode, text } = await attempt(world.b, `${ssh} -n ada@localhost bash -e /opt/script`);
  return exitCode === 0 ? text : `${text}exit ${exitCode}\n`;
}
const image = (name = 'lab/box:1') => `--container-image=${plain.address}/${name}`;
const both = '-Q -N2 -w node-a,node-b';
const lines = (text: string) => text.trim().split('\n').sort();

step('the one line brings Apptainer to both releases', async () => {
  world = await startCleanMachines({
    suites: ['bookworm', 'trixie', 'trixie'],
    ownSlurm: true,
    realApptainer: true,
  });
  const { a, b, server, initLine } = world;
  await giveCards(a, [cards.t4]);
  await succeeds(b, (await succeeds(a, `${initLine} --no-tailscale`)).stdout);
  await shareFolders(a);
  await asRoot(b, "ssh-keygen -q -t ed25519 -N '' -f key; clusterctl user add ada --ssh-key key.pub");
  await asRoot(b, 'clusterctl project add vision --user ada');
  await waitForHealthy(a);
  const { namespace } = server.port;
  plain = await new Registry(`${server.ip}:5000`, { namespace }).start();
  locked = await new Registry(`${server.ip}:5001`, { namespace, login: 'ada:secret' }).start();
  hub = await new Registry(`${server.ip}:443`, {
    namespace,
    tlsNames: ['registry-1.docker.io', 'index.docker.io'],
  }).start();
  for (const host of [a, b]) {
    host.writeFile('/usr/local/share/ca-certificates/hub.crt', hub.certificate);
    await asRoot(
      host,
      `${relocation}; update-ca-certificates; echo '${server.ip} registry-1.docker.io index.docker.io' >>/etc/hosts`,
    );
  }
});

step('each machine pulls an image once, and the job has its home, its project and its scratch', async () => {
  plain.push('lab/box:1', 'one');
  const first = await ada(`srun ${both} -n6 --overcommit ${image()} version`);
  assert.deepEqual(
    lines(first).filter(line => !/waiting|MiB/.test(line)),
    [...['a', 'b'].map(node => `node-${node}: pulling ${plain.address}/lab/box:1`), ...Array(6).fill('one')],
  );
  const script =
    'id -un >~/$(hostname); touch /cluster/projects/vision/$(hostname); test -d /scratch/ada && dirname $(mktemp)';
  assert.equal(await ada(`srun ${both} ${image()} sh -c '${script}'`), '/tmp\n'.repeat(2));
  assert.equal(await ada('cat node-a node-b; ls /cluster/projects/vision'), 'ada\nada\nnode-a\nnode-b\n');
});

step('arguments, exit codes, a terminal and the options of pyxis work on both', async () => {
  for (const node of ['node-a', 'node-b']) {
    const srun = `srun -Q -w ${node} --container-image='${plain.address}#lab/box:1'`;
    assert.equal(await ada(`${srun} printf '[%s]' "it's" '' '$HOME'`), "[it's][][$HOME]\n");
    assert.equal(await ada(`file=a scratch=b ${srun} sh -c 'echo $file $scratch'`), 'a b\n');
    assert.match(await ada(`${srun} sh -c 'exit 3'`), /exit 3\n$/);
    const typed = await attempt(
      world.b,
      `echo 'test -t 0 && version; exit' | ${ssh} -tt ada@localhost "${srun} --pty sh"`,
    );
    assert.match(typed.text, /^one\r/m);
    const options =
      '--container-mounts=/etc:/host:ro --container-workdir=/opt --container-remap-root --container-writable';
    const inside = await ada(
      `${srun} ${options} sh -c 'id -u; pwd; touch /new; cut -c-2 /host/debian_version'`,
    );
    assert.equal(inside, `0\n/opt\n${node === 'node-a' ? 12 : 13}\n`);
    assert.equal(await ada(`${srun} --container-entrypoint x`), 'entered x\n');
    assert.match(await ada(`PATH=/mine:$PATH ${srun} --container-env=PATH /bin/env`), /^PATH=\/mine:/m);
    assert.equal(
      await ada(`sbatch -Q -W -w ${node} -o out --export=NONE ${image()} --wrap version; cat out; rm out`),
      'one\n',
    );
  }
  assert.match(await ada('srun --container-workdir=/ true'), /need --container-image\nexit 1/);
});

step('the other options of pyxis work, or say what to use', async () => {
  const srun = 'srun -Q -w node-b';
  const named = `${srun} ${image()} --container-name=box true; ${srun} --container-name=box version`;
  assert.equal(await ada(`salloc -Q -w node-b sh -c '${named}'`), 'one\n');
  assert.match(
    await ada(`${srun} --container-name=box version`),
    /no container named box.*\nhint: add --container-image/,
  );
  const defaults =
    '--container-readonly --no-container-remap-root --no-container-entrypoint --container-entrypoint-log';
  const look = `sh -c 'id -un; touch /new; ls -d ~ /cluster/projects/vision /host/hosts' 2>/dev/null`;
  const seen = (option: string) =>
    ada(`${srun} ${image()} ${defaults} ${option} --container-mounts=/etc:/host:ro+rprivate ${look} || true`);
  assert.equal(
    await seen('--container-mount-home'),
    'ada\n/cluster/home/ada\n/cluster/projects/vision\n/host/hosts\n',
  );
  assert.equal(await seen('--no-container-mount-home'), 'ada\n/cluster/projects/vision\n/host/hosts\n');
  assert.match(
    await ada(`${srun} ${image()} --container-save=x.sqsh true`),
    /hint: .*apptainer build.*\nexit 1/,
  );
});

step("an image has its working folder, its variables and its Python's modules", async () => {
  const settings = {
    WorkingDir: '/opt/bin',
    Entrypoint: ['python', 'version'],
    Env: ['PATH=/opt/bin:/bin', 'BOTH=image'],
  };
  plain.push('lab/app:1', 'app', 0, settings);
  const srun = `srun -Q -w node-b ${image('lab/app:1')}`;
  assert.match(await ada(`${srun} --container-entrypoint x`), /^app\n$/m);
  const both = `BOTH=mine; export BOTH; ${srun} sh -c 'echo $BOTH'; ${srun} --container-env=BOTH sh -c 'echo $BOTH'`;
  assert.equal(await ada(both), 'image\nmine\n');
  // The image has no Python of its own, so it gets one through the machine's /usr.
  const parts = 'usr/bin/python3* usr/lib/python3* usr/lib/*/libexpat.so*';
  must('sh', ['-ec', `tar -c ${parts} | tar -xC "$0"`, world.b.outside('/')], { cwd: labTree() });
  world.b.writeFile('/usr/lib/python3/dist-packages/which.py', 'print(1)\n', { mode: 0o644 });
  const python = `--container-mounts=/usr,/usr/lib:/lib,/usr/lib64:/lib64 /usr/bin/python3 -c 'import which'`;
  const own = `own=$(python3 -m site --user-site); mkdir -p $own; echo 'print(2)' >$own/which.py`;
  assert.equal(await ada(`${own}; ${srun} ${python}; PYTHONUSERBASE=~/.local ${srun} ${python}`), '1\n2\n');
});

step('Apptainer works as workflow engines call it', async () => {
  const script = `sh -c 'mktemp >/dev/null && ls /cluster/projects'`;
  await ada('cp $(ls -t /scratch/ada/.cache/images/*.sif | head -n 1) x.sif');
  for (const call of ['apptainer -q exec', 'singularity -q exec --no-home --pid'])
    for (const start of ['srun -Q -w node-a', 'srun -Q -w node-b', 'TMPDIR=/scratch/ada'])
      assert.equal(await ada(`${start} ${call} x.sif ${script}`), 'vision\n', `${start} ${call}`);
});

step('a job that saves its work on a signal still has its image', async () => {
  for (const signal of ['USR1', 'TERM']) {
    const save = `trap "sleep 1; cat /etc/version >~/saved; exit" ${signal}; touch ~/waiting; while :; do sleep 1; done`;
    const output =
      await ada(`rm -f waiting saved; srun -Q -w node-b ${image()} --container-writable sh -c '${save}' &
until [ -e waiting ]; do sleep 0.2; done; scancel --me -s ${signal}; wait; cat saved`);
    assert.match(output, /^one\n$/m, signal);
  }
  await untilOutput(world.b, 'pgrep -a -u ada fuse', /^$/);
});

step('only a job with a GPU gets the library of the driver', async () => {
  const { a } = world;
  must(
    'gcc',
    ['-shared', '-fPIC', '-Wl,-soname,libcuda.so.1', '-xc', '-', '-o', a.outside('/usr/lib/libcuda.so.1')],
    { input: libcuda },
  );
  await asRoot(a, 'ldconfig');
  const look = `${image()} sh -c 'echo "$CUDA_VISIBLE_DEVICES"; ls /.singularity.d/libs'`;
  assert.match(await ada(`srun -Q --gres=gpu:1 ${look}`), /^0\n(.*\n)*libcuda\.so\.1\n/m);
  assert.equal(await ada(`srun -Q -w node-a ${look}`), '\n');
});

step('a tag that moves changes the next job, but no task or step of an earlier one', async () => {
  const array = await ada(`sbatch --parsable -t 10 --hold --array=1-2 -o task-%a ${image()} --wrap version`);
  const steps = `srun ${image()} version; touch between; while ! ls | grep -q moved; do sleep 1; done; srun ${image()} version`;
  await ada(`sbatch -Q -w node-b -o steps --wrap '${steps}'`);
  await untilOutput(world.b, 'ls ~ada', /between/);
  plain.push('lab/box:1', 'two');
  await ada(`touch moved; scontrol release ${array}`);
  await untilOutput(world.b, 'squeue -h', /^$/);
  assert.equal(await ada('cat task-1 task-2 steps'), 'one\n'.repeat(4));
  assert.match(await ada(`srun ${both} ${image()} version`), /^two\ntwo$|^two\n.*^two\n/ms);
});

step('a cached image runs while the registry is down, and another says what is wrong', async () => {
  await plain.stop();
  assert.match(
    await ada(`srun ${both} ${image()} version`),
    /cannot reach .* the image that you used last\ntwo\ntwo\n$/,
  );
  assert.match(
    await ada(`sbatch ${image('lab/new')} --wrap true`),
    /^error: cannot reach .*\nhint: .*\nexit 1/,
  );
  await plain.start();
});

step('a wrong name, a private image and a full disk get clear errors', async () => {
  assert.match(
    await ada(`sbatch ${image('lab/box:9')} --wrap true`),
    /^error: \S+ has no image lab\/box:9\n.*\nexit 1/,
  );
  assert.match(await ada(`APPTAINER_NO_HTTPS= srun ${image('other')} true`), /does not use TLS\n.*\nexit 1/);
  locked.push('secret:1', 'private');
  const srun = `srun -Q --container-image=${locked.address}/secret:1 version`;
  assert.match(await ada(srun), /is private, or does not exist\nhint: .*apptainer registry login/);
  const login = `echo '{"auths": {"${locked.address}": {"auth": "${btoa('ada:secret')}"}}}' >.apptainer/docker-config.json`;
  assert.match(await ada(`mkdir -p .apptainer; ${login}; ${srun}`), /^private\n$/m);
  plain.push('big:1', 'big', 40 << 20);
  const fill =
    'for size in 1G 64M 8M; do while fallocate -l $size /scratch/ada/fill-$((++n)); do :; done; done 2>/dev/null';
  const full = await ada(
    `mkdir /scratch/ada/room; fallocate -l 16M /scratch/ada/room/kept; ${fill}; rm -r /scratch/ada/room; sync; srun -Q -w node-b ${image('big:1')} version`,
  );
  assert.match(full, /error: cannot pull \S+ on node-b: there is no room in \/scratch\/ada/);
  assert.equal(
    await ada('find /scratch/ada/.cache/images/*.pull -mindepth 1; rm /scratch/ada/fill-*; sync'),
    '',
  );
  assert.match(await ada(`srun -Q -w node-b ${image('big:1')} version`), /^big\n$/m);
});

step('the examples of first-jobs.md run with a stand-in for Docker Hub', async t => {
  hub.push('library/python:3.13', 'trained');
  await ada('echo version >train.py');
  const examples = firstJobs.filter(({ heading }) => heading === containerHeading);
  assert.notEqual(examples.length, 0);
  for (const { script } of examples) {
    const typed = script.startsWith('#!')
      ? `sbatch -Q -W -o out <<'END'\n${script}END\ncat out; rm out`
      : script;
    const output = await ada(`unset APPTAINER_NO_HTTPS; ${typed}`);
    t.diagnostic(output);
    assert.match(output, /^trained\n$/m);
    assert.doesNotMatch(output, /^exit/m);
  }
});

step('all sessions of a workspace run in its image, and files can be copied into it', async () => {
  const { b } = world;
  assert.match(await ada('clusterctl workspace start --image python:9'), /has no image.*\n.*\nexit 1/);
  assert.match(await ada('clusterctl workspace start --jupyter --image python:3.13'), /has no JupyterLab 4/);
  const output = await ada(
    'unset APPTAINER_NO_HTTPS; clusterctl workspace start --image python:3.13 --gpus 1',
  );
  const [config = '', host] = /^Host (\S+)\n( {2}.*\n)+/m.exec(output) ?? assert.fail(output);
  b.writeFile(
    '/root/.ssh/config',
    `IdentityFile /root/key\nStrictHostKeyChecking no\nLogLevel ERROR\n${config}`,
  );
  assert.match(
    await asRoot(b, `ssh -n ${host} 'version; ls /.singularity.d/libs'`),
    /^trained\n(.*\n)*libcuda/m,
  );
  assert.match(await asRoot(b, `echo 'version; exit' | ssh -tt ${host}`), /^trained\r/m);
  assert.equal(await asRoot(b, `scp /etc/hostname ${host}:copied; ssh -n ${host} cat copied`), 'node-b\n');
  await ada('clusterctl workspace stop');
  await untilOutput(world.a, 'pgrep -a -u ada; squeue -h', /^$/);
});
