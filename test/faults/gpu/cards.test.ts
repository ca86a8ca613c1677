// GPUs with the real SLURM, on three members with the built package. The cards are stand-ins.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import {
  asUser,
  atHome,
  loginPackages,
  missingForSoak,
  untilSettled,
} from '../../harness/cluster/cluster.ts';
import { attempt, untilNode, untilOutput, untilStatus } from '../../harness/cluster/observe.ts';
import { startCluster, usualLab } from '../../harness/cluster/start.ts';
import { exec } from '../../harness/exec.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards, libcuda } from '../../harness/gpu/stand-ins.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';
import { testUnless } from '../../harness/test-unless.ts';

const test = testUnless(missingForSoak());
let lab: Lab;
let [a, b, c] = [] as unknown as [Host, Host, Host];
after(() => lab?.stop());

const untilGres = (host: Host, gres: string) =>
  untilOutput(a, `sinfo -h -n ${host.name} -o '%G %T' | sed 's/(S:[0-9-]*)//g'`, new RegExp(`^${gres} idle`));
const given = async (options: string) =>
  (
    await atHome(
      a,
      `srun -I60 ${options} sh -c 'echo $(hostname) \${CUDA_VISIBLE_DEVICES:-$ROCR_VISIBLE_DEVICES}'`,
    )
  ).trim();
const submit = async (options: string, script: string) =>
  (await atHome(a, `sbatch --parsable ${options} --wrap '${script}'`)).trim();
const untilState = (job: string, state: string) =>
  untilOutput(a, `scontrol -o show job ${job}`, new RegExp(`JobState=${state} .*Restarts=0`));

test('cards whose device files appear only at first use are offered, with the model as the type', async () => {
  const all = {
    'node-a': [cards.p400, cards.a6000],
    'node-b': [cards.t4, cards.t4],
    'node-c': [cards.strixHalo, cards.rx7900],
  };
  lab = await startCluster({
    ...usualLab,
    packages: loginPackages,
    prepare: host => giveCards(host, all[host.name as 'node-a']),
  });
  [a, b, c] = lab.hosts as [Host, Host, Host];
  await untilGres(a, 'gpu:p400:1,gpu:a6000:1');
  assert.equal(await given('--gres=gpu:a6000:1'), 'node-a 1');
  assert.match(await given('--gres=gpu:1 --constraint="gpu_16gb&gpu_nvidia"'), /^node-b/);
  await untilOutput(a, 'sacct -aXnP -o alloctres', /gres\/gpu=1/);
});

test('doctor test runs a job on each kind of card, and fails without the library', async t => {
  const broken = await attempt(a, 'clusterctl doctor test');
  assert.match(broken.text, /gpu:t4 +node-b +FAILED +libcuda.so.1/);
  assert.equal(broken.exitCode, 6);
  for (const host of [a, b]) {
    host.writeFile('/root/cuda.c', libcuda);
    await exec(host, 'gcc -shared -fPIC -o /usr/lib/libcuda.so.1 /root/cuda.c');
  }
  const output = await followDocs('Use GPUs', shellOn(a, '/root'), { mayExitWith: 6 });
  t.diagnostic(output);
  assert.match(output, /gpu:a6000 +node-a +passed +card 1 filled/);
  assert.match(output, /gpu:rx7900xtx +node-c +passed/);
  assert.match(output, /MPI +node-a,node-b,node-c +passed +3 of 3 ranks/);
  // These hosts have no cgroup controllers.
  assert.deepEqual(new Set(output.match(/^\S+( limit)?(?= +\S+ +FAILED)/gm)), new Set(['memory limit']));
});

test('a card that somebody uses outside SLURM is held back, and a display or a job does not count', async () => {
  const run = (name: string, bus: number, mib: number) =>
    `cp /usr/bin/sleep /tmp/${name}; /tmp/${name} 600 & echo 00000000:0${bus}:00.0, $!, ${mib} >>/run/gpu-clients; wait`;
  await exec(b, 'install -m 666 /dev/null /run/gpu-clients');
  await b.spawn(asUser(run('gnome-shell', 2, 250)));
  const own = await submit('-w node-b --gres=gpu:1', run('of-job', 2, 9000));
  await untilOutput(b, 'cat /run/gpu-clients', /9000/);
  await b.spawn(asUser(run('train', 1, 15_000)));
  const list = await untilOutput(
    a,
    'clusterctl gpu list',
    /node-b .*unused: ada \(train, PID \d+\) uses it outside SLURM/,
  );
  assert.equal(list.match(/outside SLURM/g)?.length, 1, list);
  await atHome(a, `scancel ${own}`);
  await untilGres(b, 'gpu:t4:1');
  assert.equal(await given('-w node-b --gres=gpu:1'), 'node-b 1');
  await exec(b, 'pkill -x train; pkill -x gnome-shell');
  await untilGres(b, 'gpu:t4:2');
  await untilSettled(lab);
});

test('graphics in the processor are offered only on request, and users can open AMD cards', async () => {
  await untilGres(c, 'gpu:rx7900xtx:1');
  assert.equal(await given('-w node-c --gres=gpu:1'), 'node-c 1');
  await atHome(c, ': <>/dev/kfd <>/dev/dri/renderD129');
  await exec(a, 'clusterctl member share set --integrated-gpus --yes');
  await untilGres(c, 'gpu:amd1586:1,gpu:rx7900xtx:1');
});

test('a lost card is not given to a job, and costs neither the running job nor a waiting one', async () => {
  const running = await submit('--gres=gpu:a6000:1', 'until [ -e /run/finish ]; do sleep 1; done');
  await untilOutput(
    b,
    'clusterctl gpu list',
    new RegExp(`a6000 +NVIDIA RTX A6000 +1.0/48 +7 % +51 C +${running} +ok`),
  );
  await exec(a, 'echo lost >/run/gpu-fault');
  await untilStatus(b, /DEGRADED.*node-a: GPU 0000:01:00.0: .*fallen off the bus/s);
  await untilNode(b, a.name, /draining/);
  const waiting = await submit('-w node-a --gres=gpu:1', '[ $CUDA_VISIBLE_DEVICES = 1 ]');
  const typed = await submit('--gres=gpu:a6000:1', 'true');
  await exec(a, 'touch /run/finish');
  for (const job of [running, waiting, typed]) await untilState(job, 'COMPLETED');
  await untilGres(a, 'gpu:a6000:1');
});

test('after a driver mismatch, no card is offered, and a job that waits for one runs after the repair', async () => {
  const waiting = await submit('--hold --gres=gpu:t4:1', 'true');
  await exec(b, 'echo mismatch >/run/gpu-fault');
  await untilStatus(a, /node-b: 2 GPUs: driver\/library version mismatch/);
  await untilGres(b, '\\(null\\)');
  await atHome(a, `scontrol release ${waiting}`);
  assert.equal(await given('-w node-b'), 'node-b');
  for (const host of [a, b]) await exec(host, 'rm /run/gpu-fault');
  await untilState(waiting, 'COMPLETED');
  await untilSettled(lab);
});

test('two jobs share one card as shards, on the members with a tag', async () => {
  await exec(a, 'clusterctl member tag node-b use=course');
  await followDocs('clusterctl member share set --tag use=course --gpu-shards 4', shellOn(a, '/root'));
  await untilGres(b, 'gpu:t4:2,shard:(t4:)?8');
  const jobs = [await submit('--gres=shard:1', 'sleep 600'), await submit('--gres=shard:1', 'sleep 600')];
  await untilOutput(a, 'clusterctl gpu list', new RegExp(`node-b .* ${jobs.toSorted()} +ok`));
  await atHome(a, `scancel ${jobs.join(' ')}`);
});

test("an operator's gres.conf is used, and one that cannot work is reported", async () => {
  b.writeFile(
    '/etc/slurm/gres.conf',
    'NodeName=node-b Name=gpu Type=mine File=/dev/nvidia[0-1]\nNodeName=other Name=gpu File=/dev/x\n',
  );
  await untilGres(b, 'gpu:mine:2');
  const pid = await exec(b, 'pgrep -x "slurmd(-wlm)?"');
  assert.equal(await given('--gres=gpu:mine:2'), 'node-b 0,1');
  await untilSettled(lab);
  assert.equal(await exec(b, 'pgrep -x "slurmd(-wlm)?"'), pid);
  b.writeFile('/etc/slurm/gres.conf', 'Name=gpu Typo=mine File=/dev/nvidia0\n');
  await untilStatus(a, /slurm +failing +node-b: .*gres\.conf/);
  await exec(b, 'rm /etc/slurm/gres.conf');
  await untilSettled(lab);
});

test('member names resolve to cluster addresses, also after somebody has rewritten /etc/hosts', async () => {
  b.writeFile('/etc/hosts', '127.0.0.1 localhost\n127.0.1.1 node-b.example.org node-b\n');
  for (const { name, ip } of lab.hosts)
    await untilOutput(b, `getent ahosts ${name} | cut -d' ' -f1 | uniq`, new RegExp(`^${ip}\n$`));
  assert.equal(await atHome(a, 'NCCL_SOCKET_IFNAME=ib0 srun printenv NCCL_SOCKET_IFNAME'), 'ib0\n');
});
