// Cards that work, break, or are used outside SLURM.
import assert from 'node:assert/strict';
import { untilNode, untilOutput } from '../../harness/cluster/observe.ts';
import { jobIn, type Researchers, together } from '../../harness/cluster/researchers.ts';
import { exec } from '../../harness/exec.ts';
import { libcuda, untilGres } from '../../harness/gpu/stand-ins.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import type { Host } from '../../harness/lab/host.ts';
import { scripted } from '../../harness/rows/faults.ts';
import type { Row, Run } from '../../harness/rows/shared-cluster.ts';

/** The machine and the cards that a job gets. */
const given = async ({ ada }: Researchers, options: string) =>
  (
    await ada(`srun -Q ${options} sh -c 'echo $(hostname) \${CUDA_VISIBLE_DEVICES:-$ROCR_VISIBLE_DEVICES}'`)
  ).trim();

const gpuFault = (host: Host, kind: 'lost' | 'mismatch') =>
  scripted(host, { cause: `echo ${kind} >/run/gpu-fault`, proof: '! nvidia-smi', cure: 'rm /run/gpu-fault' });

async function untilRanOnce({ a, untilCompleted }: Researchers, job: string): Promise<void> {
  assert.match(await exec(a, `scontrol -o show job ${await untilCompleted(job)}`), /Restarts=0 /);
}

/** It is given to no job, and costs neither the running job nor a waiting one. */
const loseCard: Run<Researchers> = async lab => {
  const { a, b, submit, inject, shows } = lab;
  const wait = 'for _ in $(seq 600); do [ -e finish ] && break; sleep 1; done';
  const running = await submit(`rm -f finish; sbatch --gres=gpu:a6000:1 --wrap '${wait}'`);
  await untilOutput(b, 'clusterctl gpu list', new RegExp(`a6000 .* 1.0/48 +7 % +51 C +${running} +ok`));
  await inject(gpuFault(a, 'lost'));
  await shows(b, 'gpus-broken', { reporter: a.name, args: { cause: /0000:01:00\.0: .*off the bus/ } });
  await untilNode(b, a.name, /draining/);
  const waiting = await submit("sbatch -w node-a --gres=gpu:1 --wrap '[ $CUDA_VISIBLE_DEVICES = 1 ]'");
  const typed = await submit('sbatch --gres=gpu:a6000:1 --wrap true');
  await lab.ada('touch finish');
  for (const job of [running, waiting, typed]) await untilRanOnce(lab, job);
  await untilGres(a, 'gpu:a6000:1');
};

/** No card is offered, and a job that waits for one runs after the repair. */
const mismatchDriver: Run<Researchers> = async lab => {
  const { a, b, inject, shows } = lab;
  const waiting = await lab.submit('sbatch --hold --gres=gpu:t4:1 --wrap true');
  const repair = await inject(gpuFault(b, 'mismatch'));
  await shows(a, 'gpus-broken', { reporter: b.name, args: { cause: /^3 GPUs: .*mismatch/ } });
  await untilGres(b, '\\(null\\)');
  await lab.ada(`scontrol release ${waiting}`);
  assert.equal(await given(lab, '-w node-b'), 'node-b');
  await repair();
  await untilRanOnce(lab, waiting);
};

/** Its card is held back. A display and a job do not count. */
const workOutsideSlurm: Run<Researchers> = async lab => {
  const { a, b, inject } = lab;
  const start = (name: string, bus: number, mib: number) => `cp /usr/bin/sleep /var/tmp/${name}
systemd-run --quiet --collect --service-type=exec --unit=${name} --uid=ada /var/tmp/${name} 600
echo 00000000:0${bus}:00.0, $(systemctl show -P MainPID ${name}), ${mib} >>/run/gpu-clients`;
  await exec(b, 'install -m 666 /dev/null /run/gpu-clients');
  const inJob = 'echo 00000000:02:00.0, $$, 9000 >>/run/gpu-clients; exec sleep 600';
  const own = jobIn(await lab.ada(`sbatch -w node-b --gres=gpu:1 --wrap '${inJob}'`));
  await untilOutput(b, 'cat /run/gpu-clients', /9000/);
  await inject(
    scripted(b, {
      cause: `${start('gnome-shell', 2, 250)}\n${start('train', 1, 15_000)}`,
      proof: 'nvidia-smi --query-compute-apps | grep -q 15000',
      // The restart spares the minute for which the card stays hers. gpu.test.ts has that.
      cure: 'systemctl stop train gnome-shell; rm /run/gpu-clients; systemctl restart node-agent',
    }),
  );
  const list = await untilOutput(a, 'clusterctl gpu list', /node-b .*ada \(train, PID \d+\)/);
  assert.equal(list.match(/PID/g)?.length, 1, list);
  await lab.ada(`scancel ${own}`);
  await untilGres(b, 'gpu:t4:2');
  assert.equal(await given(lab, '-w node-b --gres=gpu:2'), 'node-b 1,2');
};

/** It is used, and one that cannot work is reported. */
const writeGresConf: Run<Researchers> = async lab => {
  const { a, inject, shows, undo } = lab;
  const file = '/etc/slurm/gres.conf';
  undo(() => exec(a, `rm -f ${file}`));
  a.writeFile(
    file,
    'NodeName=node-a Name=gpu Type=mine File=/dev/nvidia[0-1]\nNodeName=other Name=gpu File=/dev/x\n',
  );
  await untilGres(a, 'gpu:mine:2');
  const slurmd = () => exec(a, 'cat /run/slurmd.pid');
  const before = await slurmd();
  assert.equal(await given(lab, '--gres=gpu:mine:2'), 'node-a 0,1');
  await exec(a, 'clusterctl wait --for healthy');
  assert.equal(await slurmd(), before);
  await inject(
    scripted(a, {
      cause: `echo Name=gpu Typo=mine File=/dev/nvidia0 >${file}`,
      proof: `grep -q Typo ${file}`,
    }),
  );
  await shows(a, 'slurm-failed', { reporter: a.name, args: { output: /gres\.conf/ } });
};

export function cardRows(row: Row<Researchers>): void {
  row('a job gets the kind of card that it asks for, and "doctor test" tries each kind', async lab => {
    const { a, c, undo } = lab;
    assert.equal(await given(lab, '--gres=gpu:a6000:1'), 'node-a 1');
    assert.match(await given(lab, '--gres=gpu:1 --constraint="gpu_16gb&gpu_nvidia"'), /^node-b/);
    assert.equal(await given(lab, '-w node-c --gres=gpu:1'), 'node-c 1');
    await lab.ada(': <>/dev/kfd <>/dev/dri/renderD129', c);
    a.writeFile('/root/cuda.c', libcuda);
    await exec(a, 'gcc -shared -fPIC -o /usr/lib/libcuda.so.1 /root/cuda.c');
    undo(() => exec(a, 'rm /usr/lib/libcuda.so.1'));
    const values = { 'doctor test': 'doctor test -o json; [ $? = 6 ]' };
    const output = await followDocs('Use GPUs', shellOn(a, '/root'), { values });
    const results: Record<string, string>[] = JSON.parse(/^\{.*^\}/ms.exec(output)?.[0] ?? output).results;
    const lines = results
      .map(({ test, on, result, detail }) => `${test} ${on} ${result} ${detail}`)
      .join('\n');
    assert.match(lines, /^gpu:a6000 node-a passed card 1 /m);
    assert.match(lines, /^gpu:t4 node-b FAILED libcuda/m);
    assert.match(lines, /^gpu:rx7900xtx node-c passed/m);
    assert.match(lines, /^MPI node-a,node-b,node-c passed/m);
    // These hosts have no cgroup controllers.
    const failed = results.filter(({ result }) => result === 'FAILED').map(({ test }) => test);
    assert.deepEqual(new Set(failed), new Set(['gpu:t4', 'memory limit']));
  });

  // The agents scan their cards twice a minute, so two machines have their faults at once.
  row('neither a lost card nor a driver mismatch costs a job', lab =>
    together(
      () => loseCard(lab),
      () => mismatchDriver(lab),
    ),
  );

  row("a program outside SLURM keeps its card, and an operator's gres.conf counts", lab =>
    together(
      () => workOutsideSlurm(lab),
      () => writeGresConf(lab),
    ),
  );

  row(
    'member names resolve to cluster addresses, also after somebody has rewritten /etc/hosts',
    async lab => {
      const { b, members, inject } = lab;
      await inject(
        scripted(b, {
          cause: "printf '127.0.0.1 localhost\\n127.0.1.1 node-b.example.org node-b\\n' >/etc/hosts",
          proof: 'grep -q example.org /etc/hosts',
        }),
      );
      for (const { name, ip } of members)
        await untilOutput(b, `getent ahosts ${name} | cut -d' ' -f1 | uniq`, new RegExp(`^${ip}\n$`));
      assert.equal(await lab.ada('NCCL_SOCKET_IFNAME=ib0 srun -Q printenv NCCL_SOCKET_IFNAME'), 'ib0\n');
    },
  );
}
