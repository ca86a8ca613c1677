// What jobs and logins need real control groups or NFS for.
import assert from 'node:assert/strict';
import { atHome } from '../../harness/cluster/cluster.ts';
import { untilOutput } from '../../harness/cluster/observe.ts';
import { inLogin } from '../../harness/files/desktop.ts';
import type { KernelRow } from '../../harness/files/kernel-lab.ts';
import { asRoot } from '../../harness/journey.ts';
import type { Host } from '../../harness/lab/host.ts';

const submit = async (host: Host, options: string, script: string) =>
  (await atHome(host, `sbatch --parsable --mem=100M ${options} <<'END'\n#!/bin/bash\n${script}\nEND`)).trim();
const untilRunning = (host: Host, job: string) => untilOutput(host, `squeue -h -j ${job} -o %T`, /RUNNING/);

/** Stands in for the private port that "ssh -X" opens for her, and greets whoever shows a cookie. */
const display = `import socket
with socket.create_server(("127.0.0.1", 6042)) as listener, listener.accept()[0] as client:
    client.sendall(b"display: " + client.recv(4))`;
const window = `import os, socket
name, number = os.environ["DISPLAY"].split(":")
with socket.create_connection((name, 6000 + int(number.split(".")[0]))) as link: link.sendall(b"ping"); print(link.recv(99).decode())`;

export function sessionRows(row: KernelRow): void {
  row('a session joins the job that has opened it, and a login outlasts all jobs', async ({ a, b }) => {
    const ada = (script: string) => asRoot(b, inLogin('ada', script));
    const first = await submit(
      b,
      '-w node-a,node-b -o first',
      `echo mine >/tmp/mark; until [ -e go ]; do sleep 1; done
srun -Q -N1 -n1 -w node-b ssh -n node-a 'cat /tmp/mark /proc/self/cgroup; echo $SLURM_JOB_ID'; echo done; sleep 900`,
    );
    await untilRunning(b, first);
    // Unlike that job, this one is the newest on node-a.
    await untilRunning(b, await submit(b, '-w node-a -o /dev/null', 'sleep 900'));
    await atHome(b, 'touch go');
    assert.match(
      await untilOutput(a, 'cat ~ada/first', /done/),
      RegExp(`^mine\n.*/job_${first}/step_extern/.*\n${first}\ndone`),
    );
    const login = await ada(
      "ssh -n node-a 'cat /proc/self/cgroup; nohup tail -f /dev/null &>/dev/null & echo $!'",
    );
    const [, pid] = /^0::\/user\.slice\/.*\n(\d+)\n$/.exec(login) ?? assert.fail(login);
    const greeting = await ada('echo exit | ssh -tt node-a');
    const [, enter] = /run: (srun .*) --pty bash/.exec(greeting) ?? assert.fail(greeting);
    assert.match(await ada(`${enter} -i none cat /proc/self/cgroup`), /\/job_\d+\//);
    await untilOutput(b, 'scancel -u ada; squeue -h', /^$/);
    assert.match(await asRoot(a, `ps -o state= -p ${pid}; kill ${pid}; rm ~ada/{go,first}`), /^S/);
  });

  row('a job may lock memory, copy a project, open a window, and save for 20 s after TERM', async tools => {
    const { a, b } = tools;
    const save = "ulimit -l; trap 'sleep 20; echo saved; exit' TERM; echo ready; sleep 900 & wait";
    const job = await submit(b, '-w node-a -o saving', save);
    await untilOutput(a, 'cat ~ada/saving', /ready/);
    await atHome(b, `scancel ${job}`);

    const data = '/cluster/projects/vision/data';
    await atHome(b, `umask 077; mkdir -p ${data}/birds; echo robin >${data}/birds/1`);
    const copy = `cp -a ${data} /tmp/; cp -p ${data}/birds/1 /tmp/one; stat -c %a /tmp/data/birds /tmp/one; ! cp /nothing /tmp`;
    assert.equal(await atHome(b, `srun -Q -w node-a sh -ec '${copy}'`), '2775\n664\n');

    b.writeFile('/opt/display.py', display);
    a.writeFile('/opt/window.py', window);
    await asRoot(b, 'systemd-run --uid=ada python3 /opt/display.py');
    await untilOutput(b, 'ss -Hltn sport :6042', /6042/);
    const open = `export DISPLAY=localhost:42.0; touch .Xauthority; xauth add $DISPLAY . $(mcookie)
srun -Q -i none -w node-a --x11 sh -c 'xauth list $DISPLAY | wc -l; python /opt/window.py'`;
    assert.equal(await asRoot(b, inLogin('ada', open)), '1\ndisplay: ping\n');

    await untilOutput(b, 'squeue -h', /^$/);
    assert.match(await atHome(b, 'cat saving; rm saving'), /^unlimited\n.*^saved$/ms);
  });

  row('"doctor test" passes, and its report has no secrets', async ({ a }) => {
    const report = await asRoot(a, 'clusterctl doctor test --timeout 3m');
    for (const wanted of [
      /^job +node-b +passed/m,
      /^memory limit +node-b +passed/m,
      /^.cluster +node-b +passed +writes \d/m,
      /^MPI +node-a,node-b +passed/m,
      /^link of the copies +\S+ +passed +round trip [\d.]+ ms, [\d.]+ MB/m,
    ])
      assert.match(report, wanted);
    for (const secret of [a.ip, 'ada', a.readFile('/etc/clusteros/cluster.key').trim()])
      assert.ok(!report.includes(secret));
    assert.equal(await asRoot(a, "find /cluster/.health -name '.clusteros-test*'"), '');
  });
}
