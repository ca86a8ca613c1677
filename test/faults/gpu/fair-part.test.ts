// What a job gets by default, and how the lab's limits work, on three unlike members. The cards and the processors are stand-ins.
import assert from 'node:assert/strict';
import { asUser, atHome, controllerOf, loginPackages } from '../../harness/cluster/cluster.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { giveSize } from '../../harness/cluster/sizes.ts';
import { startCluster, usualLab } from '../../harness/cluster/start.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards } from '../../harness/gpu/stand-ins.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, journey, waitForHealthy } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';
import type { Lab } from '../../harness/lab/lab.ts';

const step = journey();
let lab: Lab;
let a: Host;

const machines = {
  'node-a': {
    sockets: 1,
    coresPerSocket: 8,
    threadsPerCore: 2,
    memoryGib: 7,
    gpus: [cards.p400, cards.a6000],
  },
  'node-b': {
    sockets: 2,
    coresPerSocket: 12,
    threadsPerCore: 1,
    memoryGib: 7,
    gpus: [cards.t4, cards.t4, cards.t4],
  },
  'node-c': { sockets: 1, coresPerSocket: 4, threadsPerCore: 1, memoryGib: 4, gpus: [] },
};

const root = (script: string) => asRoot(a, script);
const ada = (script: string) => atHome(a, script);
const as = (user: string, script: string) =>
  root(`cd ~${user}; runuser -u ${user} -- bash -e <<'END'\n${script}\nEND`);
const submit = async (options: string, user = 'ada') =>
  (await as(user, `sbatch --parsable -o /dev/null ${options} --wrap 'exec sleep 900'`)).trim();
const configure = (edit: string) =>
  root(
    `clusterctl config show -o json | jq '${edit}' >new.json; clusterctl config apply -f new.json --yes --timeout 3m`,
  );
const untilRunning = (name: string, count: number) =>
  untilOutput(a, `squeue -h -r -t running -n ${name} | wc -l`, new RegExp(`^${count}\n`));
const untilReason = (job: string, reason: RegExp) => untilOutput(a, `squeue -h -j ${job} -o %r`, reason);
const cancelAll = () => untilOutput(a, 'squeue -h -o %F | xargs -r scancel; squeue -h', /^$/);

async function refusal(command: string): Promise<string> {
  const { exitCode, stdout, stderr } = await a.run(asUser(`cd; ${command}`));
  assert.notEqual(exitCode, 0, stdout);
  return stderr;
}

step('jobs that ask only for a GPU fill every card, also behind a queue of other jobs', async () => {
  lab = await startCluster({
    ...usualLab,
    packages: loginPackages,
    async prepare(host) {
      const machine = machines[host.name as 'node-a'];
      await giveSize(host, machine);
      if (machine.gpus.length > 0) await giveCards(host, machine.gpus);
    },
  });
  a = lab.host('node-a');
  await root('clusterctl user add bob --ssh-key key.pub');
  await untilOutput(a, 'scontrol show nodes | grep -c RestrictedCores', /^2$/m);
  await submit('--job-name=cpu --array=1-40');
  // 4 of 16 processors, 6 of 24, and all 4.
  await untilRunning('cpu', 2 + 6 + 4);
  await submit('--job-name=gpu --array=1-6 --gres=gpu:1');
  await untilRunning('gpu', 5);
  assert.match(
    await root('squeue -h -t running -n gpu -O tres-alloc:80 | uniq'),
    /^cpu=6,mem=1\.50G,\S+ *\n$/,
  );
});

step('job show says what a waiting job lacks, and who has it until when', async () => {
  const show = async (options: string) => {
    const job = await submit(options, 'bob');
    return await untilOutput(a, `clusterctl job show ${job}`, /waits for/);
  };
  assert.match(
    await show('--gres=gpu:a6000:1'),
    /waits for 1 GPU, and none is free for it\. Job \d+_\d of ada has 1 GPU on node-a, for at most 6d 23h more\..*cores +6 /s,
  );
  assert.match(await show('-w node-c --mem=10M'), /waits for 1 core.* of ada has 1 core on node-c/);
  assert.match(
    await show('-w node-c --mem=3G'),
    /waits for 3G of memory, and no machine has more than \d+M of memory free/,
  );
  const running = await root('squeue -h -t running -n gpu -o %i | head -n 1');
  assert.match(await ada(`clusterctl job show ${running}`), /TimeLimit\+=1-0.*--time, up to 30-00:00:00/);
});

step('a new controller schedules GPU jobs while their machine does not answer', async () => {
  const controller = await controllerOf(lab);
  const away = controller.name === 'node-b' ? 'node-a' : 'node-b';
  await asRoot(lab.host(away), 'kill -STOP $(cat /run/slurmd.pid)');
  await configure('.slurm.keepJobsMinutes = 31');
  const pid = await asRoot(controller, 'cat /run/slurmctld/slurmctld.pid');
  await untilReason(await submit('--gpus=5'), /Resources|Priority|Node/);
  assert.equal(await asRoot(controller, 'cat /run/slurmctld/slurmctld.pid'), pid);
  await asRoot(lab.host(away), 'kill -CONT $(cat /run/slurmd.pid)');
  await cancelAll();
});

step('jobs have time limits, and one setting changes each', async () => {
  const limits = `sbatch --hold --wrap true 2>&1 >/dev/null; squeue -h -t pending -o %l; scancel --me; srun -Q sh -c 'squeue -h -j $SLURM_JOB_ID -o %l'`;
  assert.equal(
    await ada(limits),
    'sbatch: the job has the default time limit of 7 days. Set another with --time, up to 30 days\n7-00:00:00\n12:00:00\n',
  );
  assert.equal(await ada('sbatch --hold --time=5 --wrap true 2>&1 >/dev/null; scancel --me'), '');
  await configure('.slurm += { defaultTime: "1-0", interactiveTime: "30", maxTime: "2-0" }');
  assert.match(await ada(limits), /limit of 1 day\..* up to 2 days\n1-00:00:00\n30:00\n$/);
});

step('a job that can never start is refused, and learns what exists here', async () => {
  for (const [options, text] of [
    ['-p batch', /no partition "batch" here.*background, gpu, main/],
    ['--gres=gpu:h100:9', /node-a: 16 cores .*gpu:p400:1, gpu:a6000:1\n.*node-b: .*gpu:t4:3\n/],
    ['-c 12', /node-b: 24 cores \(6 with each GPU, 6 for any job\)/],
    ['-N1 --gpus=5', /gpu:t4:3/],
    ['--gpus=1 --mem-per-gpu=400G', /M of memory/],
    ['-N 4', /node-c: 4 cores/],
    ['--mem=1T', /M of memory/],
    ['--time=3-0', /longest time limit here is 2 days/],
    ['--constraint=a100', /no machine has the feature "a100".*gpu_nvidia/],
    ['-w gpu01', /no machine "gpu01" here.*node-a, node-b, node-c/],
    ['--reservation=course', /no reservation "course"/],
  ] as const)
    assert.match(await refusal(`sbatch ${options} --wrap true`), text);
});

step(
  'a job that can run gets no warning, and --mem-per-cpu does not multiply with the cores of its GPU',
  async () => {
    for (const options of [
      '--exclusive -N1 -n 20',
      '--overcommit -n 100',
      '--gpus=5',
      '-N1 -n 10 --gres=gpu:1',
    ])
      assert.equal(await ada(`sbatch --hold --time=5 ${options} --wrap true 2>&1 >/dev/null`), '', options);
    await ada(
      'sbatch --hold --time-min=1-12 --wrap true; sbatch --hold --partition=main,background --wrap true; scancel --me',
    );
    const given = (memory: string) =>
      ada(`srun -w node-b --gres=gpu:1 --mem-per-cpu=${memory} printenv SLURM_CPUS_ON_NODE`);
    assert.deepEqual([await given('100M'), await given('500M'), await given('4G')], ['6\n', '3\n', '1\n']);
  },
);

step('one cap holds for everybody, unless a user has her own, and not in the background', async () => {
  await configure('.slurm.maxGpusPerUser = 1');
  await root('clusterctl user set bob --max-gpus 2');
  await untilOutput(a, 'sacctmgr -nP show associations user=ada format=grptres', /gres\/gpu=1/);
  assert.match(await refusal('sbatch --gpus=2 --wrap true'), /your limit on GPUs is 1/);
  await submit('--job-name=idle --partition=background --array=1-2 --gres=gpu:1');
  await untilRunning('idle', 2);
  await untilReason(await submit('--job-name=ada --array=1-2 --gres=gpu:1'), /AssocGrpGRES/);
  await untilReason(await submit('--job-name=bob --array=1-3 --gres=gpu:1', 'bob'), /AssocGrpGRES/);
  await untilRunning('ada,bob,idle', 1 + 2 + 2);
  await cancelAll();
});

step(
  'a background job gives way after a signal, continues from its checkpoint, and keeps its log',
  async () => {
    await ada(`cat >count.sh <<'END'
#!/bin/bash
[ ! -e saved.$SLURM_JOB_ID ] || { echo "resumed at $(cat saved.$SLURM_JOB_ID)"; exit; }
trap 'sleep 40; echo 17 >saved.$SLURM_JOB_ID; echo saved; exit' TERM
echo started
while :; do sleep 1 & wait; done
END
chmod +x count.sh`);
    const options = '--parsable --partition=background --gres=gpu:1 -w node-a';
    // Saving takes longer than KillWait, so it needs the signal at the start of the two minutes.
    const jobs = [
      await ada(`sbatch ${options} -o script.log count.sh`),
      await ada(`sbatch ${options} -o step.log --wrap 'srun count.sh'`),
    ];
    await untilOutput(a, 'cat ~ada/{script,step}.log', /started\nstarted/);
    await as('bob', 'sbatch --wait -w node-a --gres=gpu:2 --wrap true');
    for (const job of jobs)
      await untilOutput(a, `scontrol update job=${job.trim()} StartTime=now && echo done`, /^done/);
    for (const log of ['script', 'step'])
      assert.match(
        await untilOutput(a, `cat ~ada/${log}.log`, /resumed/),
        /^started\n.*^saved\n.*^resumed at 17\n$/ms,
      );
  },
);

const reservations = () =>
  root(
    `scontrol -o show reservations | grep -oP '(ReservationName|Nodes|TRES|Users)=\\S+' | xargs -n 4 | sort`,
  );

step('reservations survive a change of their nodes, and keep other jobs away meanwhile', async () => {
  await followDocs('Reserve a machine', shellOn(a, '/root'), { values: { atlas: 'node-a' } });
  await root(`scontrol create reservation reservationname=part users=bob starttime=now duration=1-0 nodes=node-b TRESPerNode=gres/gpu=2
scontrol create reservation reservationname=later users=bob starttime=now+5days duration=60 nodes=node-b,node-c`);
  const before = await reservations();
  const own = await submit('--hold --reservation=deadline');
  const other = await submit('-w node-a', 'bob');
  await root('clusterctl member share set --gpu-shards 4 --yes');
  await untilOutput(a, "sinfo -h -N -p main -o '%G %T' | grep -c 'shard.* reserved'", /^2$/m);
  await waitForHealthy(a);
  assert.equal(await reservations(), before);
  assert.equal(
    await root(`squeue -h -j ${own},${other} -S i -o '%T %v' | xargs`),
    'PENDING deadline PENDING (null)\n',
  );
  await cancelAll();
});

step('a reservation follows a rename, and holds up no removal', async () => {
  await root('scontrol delete reservationname=deadline; clusterctl member rename node-b borea --yes');
  await untilOutput(a, 'scontrol -o show reservation part', /Nodes=borea .*gres\/gpu=2/);
  await root(
    'scontrol delete reservationname=part; scontrol create reservation reservationname=gone users=bob starttime=now duration=60 nodes=node-c',
  );
  await root('clusterctl member remove node-c --yes --force');
  await untilOutput(a, 'sinfo -h -p main -o %N', /^(borea,node-a|node-a,borea)$/m);
  assert.equal(await reservations(), 'ReservationName=later Nodes=borea TRES=cpu=24 Users=bob\n');
});

step('shards and whole cards count towards one cap, and towards GPU hours', async () => {
  await untilOutput(a, 'sacctmgr -nP show associations user=ada format=grptres', /milligpu=1000/);
  const shards = await submit('--job-name=shard --array=1-5 --gres=shard:1');
  await untilRunning('shard', 4);
  await untilReason(shards, /AssocGrp/);
  const whole = await submit('--gres=gpu:1');
  await untilReason(whole, /AssocGrpLicense/);
  assert.match(await ada(`clusterctl job show ${whole}`), /limit on GPUs is reached/);
  assert.match(await refusal(`scontrol update job=${whole} Licenses=`), /cannot change here/);
  await root('clusterctl user add eve --ssh-key key.pub');
  await as('eve', 'srun --gres=shard:2 sleep 10');
  await untilOutput(
    a,
    `clusterctl user usage -o json | jq '.. | objects | select(.name == "eve" or .user == "eve") | .gpuHours > 0'`,
    /true/,
  );
  await cancelAll();
});

step('an expired user cannot log in or submit, keeps her files, and can come back', async () => {
  const login = () =>
    attempt(
      a,
      `ssh -n -i /root/key -o BatchMode=yes -o StrictHostKeyChecking=no dana@${lab.host('node-b').ip} echo welcome`,
    );
  await root('cp key.pub dana.pub');
  await followDocs('Let an account expire', shellOn(a, '/root'), {
    values: { '2027-09-30': '2097-09-30', '2028-03-31': '2098-03-31' },
  });
  assert.match((await login()).text, /welcome/);
  await as('dana', 'echo thesis >thesis');
  const waiting = await submit('--hold', 'dana');
  assert.match(
    await root('clusterctl user set dana --expires 2020-01-01'),
    /dana cannot log in or submit jobs from now on/,
  );
  assert.match((await login()).text, /account has expired/);
  await untilOutput(
    a,
    'cd /; setpriv --reuid=dana --regid=dana --init-groups sbatch --test-only --wrap true',
    /account dana expired on 2020-01-01/,
  );
  await root(`scontrol release ${waiting}`);
  await untilOutput(a, `clusterctl job show ${waiting}`, /the account dana has expired/);
  assert.equal(await root('cat ~dana/thesis'), 'thesis\n');
  await root('clusterctl user set dana --expires none');
  assert.match((await login()).text, /welcome/);
  await untilOutput(a, `squeue -h -j ${waiting} -o %T`, /RUNNING/);
  assert.match(
    (await attempt(a, 'clusterctl user set dana --expires 2027-02-30')).text,
    /must be a date such as/,
  );
});
