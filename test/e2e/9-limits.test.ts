// Ordinary users run into the limits of their jobs and logins, on a machine with its own kernel, two cores, two GPUs and swap space.
import assert from 'node:assert/strict';
import { withoutTimeNote } from '../harness/cluster/cluster.ts';
import { attempt, untilOutput } from '../harness/cluster/observe.ts';
import { newMachines, startCluster } from '../harness/cluster/start.ts';
import { cards } from '../harness/gpu/recorded.ts';
import { giveCards } from '../harness/gpu/stand-ins.ts';
import { asRoot, journey, waitForHealthy } from '../harness/journey.ts';
import { missingForKernel } from '../harness/kernel/build.ts';
import type { Host } from '../harness/lab/host.ts';

const step = journey(missingForKernel());
let host: Host;
/** A job of ada, which must outlast all that eve does. */
let bystander: string;
let daemons: string;

const root = async (script: string) => (await asRoot(host, script)).trim();

/** Runs a script through SSH. Resolves with all its output, and a last line with its exit code. */
async function ssh(target: string, script: string): Promise<string> {
  const argv = ['ssh', '-q', '-oStrictHostKeyChecking=no', target, `exec 2>&1; ${script}`];
  const { stdout, exitCode } = await host.run(argv, { timeoutMs: 300_000 });
  return `${withoutTimeNote(stdout)}exit ${exitCode}`;
}
const login = (user: string, script: string) => ssh(`${user}@localhost`, script);

async function submit(user: string, options: string, script: string): Promise<string> {
  const text = await login(user, `sbatch --parsable ${options} <<'END'\n#!/bin/bash\n${script}\nEND`);
  return /^(\d+)\nexit 0$/.exec(text)?.[1] ?? assert.fail(text);
}

const untilState = (job: string, state: RegExp) =>
  untilOutput(host, `squeue -h -t all -j ${job} -o %T`, state);
const untilRunning = (name: string, count: RegExp) => untilOutput(host, `pgrep -c -u eve -x ${name}`, count);
const daemonPids = () =>
  root('systemctl show --value -p MainPID node-agent; cat /run/slurmd.pid /run/slurmctld/slurmctld.pid');

const fill = (mib: number) => `dd if=/dev/zero of=/dev/null bs=${mib}M count=1 status=none`;
/** There is no driver, so a device that may be opened answers "No such device". */
const openGpus = 'cat /dev/nvidia0 /dev/nvidia1';
const noGpu = /nvidia0: Operation not permitted\n.*nvidia1: Operation not permitted/;
const secondGpu = /nvidia0: Operation not permitted\n.*nvidia1: No such device/;
const takeAllCores = 'taskset -pc 0-1 $$ >/dev/null; grep Cpus_allowed_list /proc/self/status';

async function assertUndisturbed(): Promise<void> {
  const ticks = await root('wc -l <~ada/ticks');
  await untilOutput(host, `sed 1,${ticks}d ~ada/ticks`, /tick/);
  assert.match(await login('ada', `scontrol -o show job ${bystander}`), /JobState=RUNNING .* Restarts=0/);
  assert.match(await root('clusterctl members'), /node-a +alive +leader/);
  assert.equal(await daemonPids(), daemons);
}

step('a new cluster confines its jobs with control groups', async () => {
  host = (await startCluster({ ...newMachines, hosts: 1, ownKernels: { cpus: 2, memoryMib: 4096 } })).host(
    'node-a',
  );
  await giveCards(host, [cards.t4, cards.t4]);
  await root(`fallocate -l 2G /swapfile; chmod 600 /swapfile; mkswap /swapfile; swapon /swapfile
clusterctl init --no-tailscale --no-shared-homes --no-accounting --no-mpi
ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; cp .ssh/id_ed25519.pub .ssh/authorized_keys
for name in ada eve; do clusterctl user add $name --ssh-key .ssh/authorized_keys; done`);
  await waitForHealthy(host);
  const script = `cat /proc/self/cgroup; ${takeAllCores}; while echo tick; do sleep 1; done`;
  bystander = await submit('ada', '--mem=50M --gpus=1 --cpus-per-task=1 --output=ticks', script);
  assert.match(
    await untilOutput(host, 'cat ~ada/ticks', /^tick/m),
    /slurmstepd\.scope\/job_.*\n.*list:\s0\n/,
  );
  daemons = await daemonPids();
});

step('a job beyond its memory ends, and "job show" says why', async () => {
  const job = await submit('eve', '--mem=50M', fill(200));
  assert.equal(await untilState(job, /OUT_OF_MEMORY|COMPLETED|FAILED/), 'OUT_OF_MEMORY\n');
  assert.match(
    await login('eve', `clusterctl job show ${job}`),
    /ran out of memory\. It had 50M.*--mem=100M/s,
  );
  assert.equal(await login('eve', `srun --quiet --mem=300M ${fill(200)}`), 'exit 0');
});

step("the page's plots come from the job's control group", async () => {
  const job = await submit('eve', '--mem=200M', 'dd if=/dev/zero of=/dev/null bs=100M');
  const ask = `import json, urllib.request as u
body = json.dumps({"id": "${job}"}).encode()
answer = u.urlopen(u.Request("http://127.0.0.1:7480/api/job-progress", body, {"Content-Type": "application/json"}))
print(any(0.1 < each["cores"] < 1.5 and 100 <= each["memoryMib"] < 200 for each in json.load(answer)["samples"]))`;
  await untilOutput(host, `python3 -c '${ask}'`, /True/);
  await root(`scancel ${job}`);
});

step('a job sees only its core and its GPU', async () => {
  const seen = await login('eve', `srun --gpus=1 sh -c '${takeAllCores}; ${openGpus}'`);
  assert.match(seen, /list:\s1\n/);
  assert.match(seen, secondGpu);
  assert.match(await login('eve', `srun ${openGpus}`), noGpu);
});

step('a session that a job opens has its GPU, and ends with that job', async () => {
  const job = /job allocation (\d+)/.exec(await login('eve', 'salloc --no-shell --gpus=1 --mem=100M'))?.[1];
  await untilOutput(
    host,
    `cat /sys/fs/cgroup/system.slice/*/job_${job}/step_extern/user/*/cgroup.procs`,
    /^\d/,
  );
  const hop = (script: string, from = '') => login('eve', `${from} ssh -o BatchMode=yes node-a '${script}'`);
  const seen = await hop(
    `${takeAllCores}; ${openGpus}; setsid --fork tail -f /dev/null &>/dev/null`,
    `srun --jobid=${job}`,
  );
  assert.match(seen, /list:\s1\n/);
  assert.match(seen, secondGpu);
  assert.match(await login('eve', openGpus), noGpu, 'a login from elsewhere stays a login');
  assert.match(await hop(openGpus), noGpu, 'so does one from another login');
  await untilRunning('tail', /^1\n/);
  await root(`scancel ${job}`);
  await untilRunning('tail', /^0\n/);
  await untilState(`${job}`, /CANCELLED/);
  assert.match(await hop(openGpus), noGpu);
});

step('a workspace has the limits of its job', async () => {
  const name = await root(`ssh eve@localhost clusterctl workspace start --gpus 1 --memory 200M >config
mv config .ssh; ssh-keyscan ${host.ip} >>.ssh/known_hosts; sed -n 's/^Host //p' .ssh/config`);
  const seen = await ssh(
    name,
    `${takeAllCores}; ${openGpus}; ${fill(100)} && echo fits; ${fill(300)}; exit $?`,
  );
  assert.match(seen, /list:\s1\n.*\nfits\n.*exit 137$/s);
  assert.match(seen, secondGpu);
  await root('scancel --user=eve');
});

step('a process that detaches ends with its job, even if slurmstepd has died', async () => {
  const script =
    "(trap '' HUP TERM; env -i setsid --fork tail -f /dev/null); until rm end 2>/dev/null; do sleep 1; done";
  for (const hasDied of [false, true]) {
    const job = await submit('eve', '', script);
    await untilRunning('tail', /^1\n/);
    await root(
      hasDied ? `pkill -KILL -f '^slurmstepd: .${job}.(batch|extern)'; scancel ${job}` : 'touch ~eve/end',
    );
    await untilState(job, /COMPLETED|CANCELLED/);
    await untilRunning('tail', /^0\n/);
    await untilOutput(host, `find /var/spool/clusteros-jobs -maxdepth 2 -name ${job}`, /^$/);
  }
});

step('a user cannot attach to the programs that run with her UID outside her limits', async () => {
  // These wait, so that she need not win a race. The Epilog starts rm, and "job show" reads the output with timeout and dd.
  for (const [program, options] of [
    ['rm', '-rf --one-file-system'],
    ['timeout', '5 dd'],
  ]) {
    await root(`cp /usr/bin/${program} /opt; mv /usr/bin/${program} /root`);
    const wait = `echo $$ >/tmp/${program}.pid; while [ -s /tmp/${program}.pid ]; do sleep 0.2; done`;
    // Root's own rm runs only if the Epilog is faster than slurmstepd at removing the job's namespace.
    const isHers = `[ "$1 $2" = '${options}' ] && [ "\${3#/var/spool/}" = "$3" ]`;
    host.writeFile(
      `/usr/bin/${program}`,
      `#!/bin/sh\nif ${isHers}; then ${wait}; fi\nexec /opt/${program} "$@"\n`,
      { mode: 0o755 },
    );
  }
  const attack = (
    program: string,
  ) => `until [ -s /tmp/${program}.pid ]; do sleep 0.2; done; pid=$(</tmp/${program}.pid)
kill -0 $pid && echo hers; timeout 3 strace -o /dev/null -p $pid; (: <>/proc/$pid/mem); : >/tmp/${program}.pid; wait`;
  // /proc hides exactly the processes that she may not attach to.
  const refused = /^hers\n.*attach: .*Operation not permitted\n.*mem: No such file or directory\n/;
  // The kernel itself lets her attach, as Debian's does.
  assert.match(await login('eve', 'sleep 100 & timeout 3 strace -o /dev/null -p $!; kill $!'), /attached/);
  const job = await submit('eve', '', 'touch $TMPDIR/file; ls /scratch/eve/.tmpdirs/*/file');
  assert.match(await login('eve', attack('rm')), refused);
  await untilState(job, /COMPLETED/);
  // It prints its progress while it is held up.
  assert.match(await login('eve', `clusterctl job show ${job} &>shown & ${attack('timeout')}`), refused);
  await root('mv rm timeout /usr/bin');
  const [tmpdir] =
    /\/scratch\/eve\/\S+/.exec(await login('eve', `clusterctl job show ${job}`)) ?? assert.fail('no output');
  assert.match((await attempt(host, `ls ${tmpdir}`)).text, /No such file/);
});

step('the profile that slurmd reads for --export=NONE has the limits of a login', async () => {
  await login('eve', "echo 'cat /proc/self/cgroup >~/where' >>.profile");
  await untilState(await submit('eve', '--export=NONE', 'true'), /COMPLETED/);
  assert.match(await root('cat ~eve/where'), /^0::\/user\.slice\/user-\d+\.slice\//);
});

step('a fork bomb that fills the memory of its job ends, and disturbs nobody', async () => {
  // choom keeps the kernel from killing the script itself, which would end the job by chance.
  const job = await submit(
    'eve',
    '--mem=100M',
    'bomb() { bomb | bomb & }; (choom -n 500 -p $BASHPID; bomb) 2>&1 | cat >/dev/null',
  );
  await untilState(job, /OUT_OF_MEMORY/);
  await untilRunning('slurm_script', /^0\n/);
  await assertUndisturbed();
});

step('a fork bomb that has all the processes of its user disturbs nobody, and can be cancelled', async () => {
  assert.equal(
    await login('eve', "echo 'int fork(); int main() { for (;;) fork(); }' | gcc -xc - -o bomb"),
    'exit 0',
  );
  const limits = await login(
    'eve',
    "srun --quiet bash -c 'ulimit -Hu; cat /proc/sys/kernel/{threads-max,pid_max}'",
  );
  const [hers = NaN, ...machine] = limits.split('\n', 3).map(Number);
  assert.ok(hers <= Math.min(...machine) / 2, limits);
  // This kernel would need minutes to reach that limit.
  const job = await submit('eve', '--mem=500M', 'ulimit -u 200; ./bomb');
  await untilRunning('bomb', /^1[789]\d\n/);
  await assertUndisturbed();
  assert.equal(await login('eve', `scancel ${job}`), 'exit 0');
  await untilState(job, /CANCELLED/);
  await untilRunning('bomb', /^0\n/);
  await waitForHealthy(host);
});

step('a login has little memory, a low weight and no GPU', async () => {
  const seen = await login('eve', `${openGpus}; ${fill(200)} && echo fits; ${fill(900)}; exit $?`);
  assert.match(seen, noGpu);
  assert.match(seen, /\nfits\n.*exit 137$/s);
  assert.equal(await root('cat /sys/fs/cgroup/user.slice/cpu.weight'), '10');
  assert.match(await login('root', openGpus), /nvidia0: No such device/);
});

step('a login that holds all its memory disturbs nobody', async () => {
  assert.doesNotMatch(await login('eve', 'dd if=/dev/zero of=/dev/shm/full bs=1M count=1024'), /exit 0$/);
  assert.equal(await login('root', fill(500)), 'exit 0');
  await assertUndisturbed();
  await root('rm -f /dev/shm/full');
});

step('a fork bomb in a login disturbs nobody', async () => {
  assert.equal(await login('eve', 'ulimit -u 100; setsid --fork ./bomb &>/dev/null'), 'exit 0');
  await untilRunning('bomb', /^[789]\d\n/);
  await assertUndisturbed();
  assert.equal(await login('ada', 'srun --quiet hostname'), 'node-a\nexit 0');
  await root('echo 1 >/sys/fs/cgroup/user.slice/user-$(id -u eve).slice/cgroup.kill');
  await waitForHealthy(host);
});

step('jobs run again after their scope has failed', async () => {
  await root(`scancel ${bystander}`);
  await untilState(bystander, /CANCELLED/);
  // The scope fails by itself if systemd is too slow for slurmd. Here, one of the same name runs into its time limit.
  const scope = 'node-a_slurmstepd.scope';
  await root(`systemctl stop node-agent; systemctl kill --signal=KILL ${scope}; systemctl stop ${scope} || true
systemd-run --scope --unit=${scope} --property=RuntimeMaxSec=1 sleep 100 || true`);
  await untilOutput(host, `systemctl is-failed ${scope}`, /^failed/);
  await root('systemctl start node-agent');
  await waitForHealthy(host);
  assert.match(await login('ada', 'srun cat /proc/self/cgroup'), /slurmstepd\.scope\/job_.*exit 0$/s);
});
