// The lab's limits on its users: caps, shares, accounts, shards, reservations and expiry dates.
import assert from 'node:assert/strict';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { leaveProgramsRunning, sleepers } from '../../harness/cluster/people.ts';
import { changeSlurm, type Researchers, sleeper } from '../../harness/cluster/researchers.ts';
import { untilGres } from '../../harness/gpu/stand-ins.ts';
import { followDocs, shellOn } from '../../harness/guide.ts';
import { asRoot, waitForHealthy } from '../../harness/journey.ts';
import type { Row, Run } from '../../harness/rows/shared-cluster.ts';

const untilReason = ({ a }: Researchers, job: string, reason: RegExp) =>
  untilOutput(a, `squeue -h -j ${job} -o %r`, reason);
const untilAssociation = ({ a }: Researchers, user: string, pattern: RegExp) =>
  untilOutput(a, `sacctmgr -nP show associations user=${user} format=fairshare,grptres`, pattern);

const capGpus: Run<Researchers> = async lab => {
  const { a, submit, undo, untilRunning } = lab;
  await changeSlurm(a, undo, { maxGpusPerUser: 1 });
  await asRoot(a, 'clusterctl user set bob --max-gpus 2');
  undo(() => asRoot(a, 'clusterctl user set bob --max-gpus none'));
  await untilAssociation(lab, 'ada', /gres\/gpu=1/);
  await untilAssociation(lab, 'bob', /gres\/gpu=2/);
  await lab.assertRefused('sbatch --gpus=2 --wrap true', /limit on GPUs is 1/);
  await submit(sleeper('-J idle --partition=background --array=1-2 --gres=gpu:1'));
  await untilRunning('idle', 2);
  await untilReason(lab, await submit(sleeper('-J ada --array=1-2 --gres=gpu:1')), /AssocGrpGRES/);
  await untilReason(lab, await submit(sleeper('-J bob --array=1-3 --gres=gpu:1'), 'bob'), /AssocGrpGRES/);
  await untilRunning('ada,bob,idle', 1 + 2 + 2);
};

const shareFairly: Run<Researchers> = async lab => {
  const { a, ada, undo } = lab;
  const root = shellOn(a, '/root');
  const billed = await lab.complete("sbatch --gres=gpu:t4:1 --mem=4G -o /dev/null --wrap 'sleep 2'");
  // Six cores, a GPU that costs as much as sixteen, and 4 GiB that cost as much as one.
  await untilOutput(a, `sacct -XnP -j ${billed} -o alloctres`, /billing=23,.*gres\/gpu=1/);
  const early = await lab.submit(
    'sbatch --account=elsewhere --begin=now+1hour -o /dev/null --wrap true',
    'bob',
  );
  undo(() =>
    asRoot(a, 'clusterctl user set ada --no-sudo --remove-group vision --shares none --max-gpus none'),
  );
  await asRoot(a, 'sacctmgr -i add account grant; sacctmgr -i add user bob account=grant');
  undo(() => asRoot(a, 'sacctmgr -i delete user bob account=grant; sacctmgr -i delete account grant'));
  await followDocs('Share the cluster fairly', root);
  const usage: { user: string; gpuHours: number; coreHours: number; homeBytes: null }[] = await lab.askAs(
    'bob',
    'user usage',
  );
  const hers = usage.find(({ user }) => user === 'ada');
  assert.ok(hers && hers.gpuHours > 0 && hers.coreHours > hers.gpuHours, JSON.stringify(usage));
  assert.equal(hers.homeBytes, null, 'only replicated folders know their sizes');
  await untilAssociation(lab, 'ada', /^2\|.*gres\/gpu=4/m);
  assert.match(await ada('sudo -n whoami; groups'), /^root\n.*vision/);
  await asRoot(a, 'clusterctl user set ada --no-sudo');
  await lab.assertRefused('sudo -n true', /password/);
  await lab.startAgainNow(early);
  await lab.untilCompleted(early);
  const account = 'srun -Q -D / --account=grant printenv SLURM_JOB_ACCOUNT';
  await untilOutput(a, `runuser -u bob -- ${account}`, /^grant$/m);
  assert.match(await ada(account.replace('-Q', '')), /no account "grant".*\nclusteros\n$/s);
};

const limitJobs: Run<Researchers> = async ({ a, assertRefused, undo }) => {
  const former = (await asRoot(a, 'sacctmgr -nP show qos normal format=MaxSubmitJobsPerUser')).trim();
  undo(() => asRoot(a, `sacctmgr -i modify qos normal set MaxSubmitJobsPerUser=${former}`));
  const confirming = (line: string) => shellOn(a, '/root')(`echo y | ${line}`);
  await followDocs('sacctmgr modify qos normal set MaxSubmitJobsPerUser=NUMBER', confirming, {
    values: { NUMBER: '100' },
  });
  await untilOutput(a, 'scontrol show assoc_mgr flags=qos', /MaxSubmitJobsPU=100\b/);
  await assertRefused('sbatch -H --array=1-101 --wrap true', /QOSMaxSubmitJobPerUserLimit/);
};

/** The shards of node-b and the graphics of node-c make both register again. */
const changeCardsUnderReservations: Run<Researchers> = async lab => {
  const { a, b, c, submit, undo } = lab;
  const root = shellOn(a, '/root');
  const unreserve = () =>
    asRoot(
      a,
      "scontrol -o show reservations | sed -n 's/^\\(ReservationName=\\S*\\).*/\\1/p' | xargs -rn1 scontrol delete",
    );
  undo(() =>
    asRoot(a, 'clusterctl member share reset --tag use=course --yes; clusterctl member share reset --yes'),
  );
  undo(unreserve);
  await followDocs('Reserve a machine', root, { values: { atlas: c.name } });
  await asRoot(
    a,
    `scontrol create reservation reservationname=part users=bob starttime=now duration=1-0 nodes=node-b TRESPerNode=gres/gpu=2
scontrol create reservation reservationname=later users=bob starttime=now+5days duration=60 nodes=node-a,node-b`,
  );
  const reservations = () =>
    asRoot(
      a,
      "scontrol -o show reservations | grep -oP '(ReservationName|Nodes|TRES|Users)=\\S+' | xargs -n 4 | sort",
    );
  const before = await reservations();
  const jobs = [
    await submit(sleeper('--hold --reservation=deadline')),
    await submit(sleeper('-w node-c'), 'bob'),
  ];
  await asRoot(
    a,
    'clusterctl member tag node-b use=course; clusterctl member share set --integrated-gpus --yes',
  );
  await followDocs('clusterctl member share set --tag use=course --gpu-shards 4', root);
  await untilGres(b, 'gpu:t4:3,shard:(t4:)?12', 'reserved');
  await untilGres(c, 'gpu:amd1586:1,gpu:rx7900xtx:1', 'reserved');
  await waitForHealthy(a);
  assert.equal(await reservations(), before);
  assert.equal(
    await asRoot(a, `squeue -h -j ${jobs} -S i -o '%T %v' | xargs`),
    'PENDING deadline PENDING (null)\n',
  );
  await asRoot(a, `scancel ${jobs.join(' ')}`);
  await unreserve();
};

const countShards: Run<Researchers> = async lab => {
  const { a, submit, undo } = lab;
  await asRoot(a, 'clusterctl user set ada --max-gpus 1');
  undo(() => asRoot(a, 'clusterctl user set ada --max-gpus none'));
  await untilAssociation(lab, 'ada', /milligpu=1000/);
  const shard = sleeper('-J shard --gres=shard:1');
  const jobs = [await submit(shard), await submit(shard)];
  await untilOutput(a, 'clusterctl gpu list', new RegExp(`node-b .* ${jobs.toSorted()} +ok`));
  await untilReason(lab, await submit(sleeper('-J shard --gres=shard:1 --array=1-3')), /AssocGrp/);
  await lab.untilRunning('shard', 4);
  const whole = await submit(sleeper('--gres=gpu:1'));
  await untilReason(lab, whole, /AssocGrpLicense/);
  await lab.untilJob(whole, { why: /limit on GPUs/ });
  await lab.assertRefused(`scontrol update job=${whole} Licenses=`, /cannot change/);
  await lab.ada('scancel --me');
};

const expire: Run<Researchers> = async lab => {
  const { a, b, submit } = lab;
  const dana = (script: string) => lab.ssh('dana', b, script);
  const values = {
    '2027-09-30': '2097-09-30',
    '2028-03-31': '2098-03-31',
    'dana.pub': 'key.pub --group sudo',
  };
  await followDocs('Let an account expire', shellOn(a, '/root'), { values });
  await leaveProgramsRunning('dana', a, b);
  await submit(
    "echo thesis >thesis; sbatch --mem=10 -w node-b -o /dev/null -J train --wrap 'sleep 9006'",
    'dana',
  );
  const waiting = await submit(sleeper('--hold -J later'), 'dana');
  await dana('clusterctl workspace start --machine node-a --mem 200M --time 1:00:00');
  await untilOutput(b, sleepers, /9006/);
  await asRoot(a, 'clusterctl user set dana --expires 2020-01-01');
  assert.equal(await asRoot(b, sleepers), '9006\n');
  await untilOutput(a, "squeue -h -o '%j %T' | sort", /^later PENDING\ntrain RUNNING\n$/);
  assert.equal(await asRoot(b, 'systemctl list-units --failed --no-legend "user*"'), '');
  await assert.rejects(dana('true'), /exit code (1|25[45])\n/);
  const submitting = 'cd /; setpriv --reuid=dana --regid=dana --init-groups sbatch --test-only --wrap true';
  await untilOutput(a, submitting, /expired on 2020-01-01/);
  await asRoot(a, `scontrol release ${waiting}`);
  await lab.untilJob(waiting, { state: 'PENDING', why: /expired/ });
  assert.equal((await attempt(a, 'clusterctl user set dana --expires 2027-02-30')).exitCode, 2);
  await asRoot(a, 'clusterctl user set dana --expires none');
  assert.equal(await dana('cat thesis'), 'thesis\n');
  await lab.untilRunning('later', 1);
};

export function limitRows(row: Row<Researchers>): void {
  row('one cap on GPUs holds for everybody, unless a user has her own, and not in the background', capGpus);
  row('usage counts GPUs, and the lab changes shares, groups, sudo and accounts', shareFairly);
  row('the lab can change how many jobs a user may have', limitJobs);
  row('reservations survive a change of the cards, and shards count towards the cap on GPUs', async lab => {
    await changeCardsUnderReservations(lab);
    await countShards(lab);
  });
  row('an expiry ends her logins and workspaces, but neither her batch job nor her files', expire);
}
