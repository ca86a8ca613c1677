// Job scripts from other clusters, run by ordinary users on three members. The containers are in faults/fleet/containers.test.ts.
import assert from 'node:assert/strict';
import { after } from 'node:test';
import { controllerOf, labTree, untilSettled } from '../../harness/cluster/cluster.ts';
import { attempt, untilOutput } from '../../harness/cluster/observe.ts';
import { giveUv, type People, startLab } from '../../harness/cluster/people.ts';
import { wheelsOf, workflowPackages } from '../../harness/cluster/wheels.ts';
import { must } from '../../harness/command.ts';
import { exec } from '../../harness/exec.ts';
import { cards } from '../../harness/gpu/recorded.ts';
import { giveCards } from '../../harness/gpu/stand-ins.ts';
import { journey } from '../../harness/journey.ts';
import { missingFor } from '../../harness/lab/requirements.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';

const step = journey();
let people: People;
after(() => people?.lab.stop());

/** With the profile, as at a terminal. */
const as = (name: string, script: string) =>
  people.ssh(name, people.a, `bash -el <<'LOGIN'\n${script}\nLOGIN`);
const ada = (script: string) => as('ada', script);
const srun = 'srun -Q -i none -w node-b';
const sixVersion = 'python -c "import six; print(six.__version__)"';

step('a lab has uv, two users and a project', async () => {
  people = await startLab({ prepare: async host => host.name === 'node-c' && giveCards(host, [cards.t4]) });
  await giveUv(people);
  for (const names of [workflowPackages, ['huggingface_hub']])
    must('cp', ['-aT', wheelsOf(labTree(), names), people.outside.outside('/opt/wheels')]);
  await exec(
    people.a,
    'clusterctl user add bob --ssh-key /root/key.pub; clusterctl project add vision --user ada bob',
  );
});

step('a job gets the extra and the additions that uv was asked for', async () => {
  await ada(`mkdir extras; cat >extras/pyproject.toml <<END
[project]
name = "extras"
version = "1"
optional-dependencies = { cpu = ["six==1.16.0"], gpu = ["six==1.17.0"] }
[tool.uv]
conflicts = [[{ extra = "cpu" }, { extra = "gpu" }]]
END`);
  assert.equal(
    await ada(`cd extras; uv sync -q --extra cpu; uv run -q --extra gpu ${srun} ${sixVersion}`),
    '1.17.0\n',
  );
  await ada(`cd extras; uv run -q --with tzdata ${srun} python -c 'import tzdata'`);
  await ada(`cd extras; uv pip install -q numpy; ${srun} .venv/bin/numpy-config --version`);
  await ada(`cd extras; rm -r .venv; python3 -m venv .venv; ${srun} .venv/bin/pip --version`);
});

step('a submitit script has its inline dependencies on the node', async () => {
  const script = `cat >inline.py <<END
# /// script
# dependencies = ["submitit", "six==1.16.0"]
# ///
import six, submitit
executor = submitit.SlurmExecutor(folder="logs")
executor.update_parameters(nodelist="node-b")
print(executor.submit(lambda: six.__version__).result())
END
uv run -q inline.py`;
  assert.equal(await ada(script), '1.16.0\n');
});

step("root's uv writes nothing in a user's project", async () => {
  await ada(
    'cd extras; rm -r .venv; mkdir -p .venv/bin; ln -s /root/victim .venv/bin/activate; ln -s /root/victim .venv/pyvenv.cfg',
  );
  const script =
    'echo mine >/root/victim; cd ~ada/extras; uv --version >/dev/null; cat /root/victim; find . -user root';
  assert.equal(await exec(people.a, script), 'mine\n');
});

step('a model in HF_HOME is found', async () => {
  const script = `uv venv -q hf; uv pip install -q -p hf huggingface_hub
model=models/hub/models--lab--tiny; mkdir -p $model/refs $model/snapshots/abc; printf abc >$model/refs/main; touch $model/snapshots/abc/config.json
sbatch -Q -W -w node-b -o found <<'END' || true
#!/bin/bash
export HF_HOME=~/models HF_HUB_OFFLINE=1
srun hf/bin/python -c 'import huggingface_hub as hub; print(hub.hf_hub_download("lab/tiny", "config.json"))'
END
cat found`;
  assert.match(await ada(script), /^\/cluster\/home\/ada\/models\/\S+config\.json\n$/);
});

step('a job and a login get no variable that the table in guarantees.md lacks', async () => {
  const documented = must('grep', [
    '-ow',
    '[A-Z][A-Z_a-z]*_[A-Z_a-z]*\\|TMPDIR',
    `${import.meta.dirname}/../../../docs/guarantees.md`,
  ]).split('\n');
  const names = await ada(`sbatch -Q -W --gpus=1 -o names --wrap 'srun env'; cut -d= -f1 names`);
  const ordinary =
    /^(SLURM|SRUN|PMIX_|OMPI_MCA_orte_precondition|SSH|XDG|LANG|LC_|CUDA_VISIBLE|\w+_plm_slurm_|(I_MPI_)?HYDRA_|(_|ENVIRONMENT|HOME|HOSTNAME|LOGNAME|MAIL|MOTD_SHOWN|PATH|PWD|SHELL|SHLVL|USER)?$)/;
  const ofLmod = /^(LMOD_|MODULE|(FPATH|MANPATH)$)/;
  assert.deepEqual(
    names
      .split('\n')
      .filter(name => !ordinary.test(name) && !ofLmod.test(name) && !documented.includes(name)),
    [],
  );
});

step("a job's /tmp and /dev/shm go with it, and its user's own settings stay", async () => {
  const look = `sh -c 'echo "$TMPDIR $XDG_RUNTIME_DIR"'`;
  assert.match(
    await ada(`echo "$TMPDIR $XDG_RUNTIME_DIR"; ${srun} ${look}`),
    /^\/scratch\/ada\/\.tmp \/run\/user\/\d+\n\/tmp \n$/,
  );
  assert.equal(
    await ada(`TMPDIR=/scratch/ada XDG_RUNTIME_DIR=/var/tmp ${srun} ${look}`),
    '/scratch/ada /var/tmp\n',
  );
  const steps = `touch /tmp/left /dev/shm/left; srun ls /tmp/left /dev/shm/left`;
  assert.equal(
    await ada(`sbatch -Q -W -w node-b -o left --wrap '${steps}'; cat left; rm left`),
    '/dev/shm/left\n/tmp/left\n',
  );
  await untilOutput(people.b, 'find /tmp /dev/shm /scratch /var/spool -name left', /^$/);
});

step('a link in the scratch folder does not become the /tmp of a job', async () => {
  await exec(people.b, 'install -d -m 777 /root/open; touch /root/open/secret');
  const job = (await ada(`sbatch --parsable --hold -w node-b -o seen --wrap 'ls /tmp; echo ran'`)).trim();
  await people.ssh('ada', people.b, `ln -s /root/open /scratch/ada/.tmpdirs/${job}`);
  await ada(`scontrol release ${job}`);
  assert.equal(await untilOutput(people.a, 'cat ~ada/seen', /ran/), 'ran\n');
});

step('a user goes from member to member without a key, and nobody else does', async () => {
  const ssh = 'ssh -n -o BatchMode=yes';
  assert.equal(
    await ada(`${ssh} node-c hostname; ${srun} ${ssh} ${people.a.ip} hostname`),
    'node-c\nnode-a\n',
  );
  assert.match(await ada(`${ssh} bob@node-c true || true`), /Permission denied/);
  for (const host of [people.a, people.c]) await exec(host, 'useradd -m carol');
  const own = `${ssh} -o HostbasedAuthentication=yes -o EnableSSHKeysign=yes`;
  for (const command of [`runuser -u carol -- ${own} node-c true`, `${own} node-c true`])
    assert.match((await attempt(people.a, command)).text, /Permission denied/);
});

step('the partition gpu, seff and scrontab work', async () => {
  assert.equal(
    await ada('srun -Q -i none --partition=gpu --gres=gpu:1 hostname; sinfo -h -p gpu -o %N'),
    'node-c\nnode-c\n',
  );
  assert.match(
    await ada('seff $(sbatch --parsable -W -o /dev/null --wrap true)'),
    /clusterctl job show.*memory/s,
  );
  await ada(`echo '* * * * * echo on time >~/cron' | scrontab -`);
  await untilOutput(people.a, 'cat ~ada/cron', /on time/);
  await ada('scrontab -r');
});

step(
  "a repair follows no link, and leaves an owner's private files to her, and root's as they are",
  async () => {
    const project = '/cluster/projects/vision';
    await ada(
      `touch outside; mkdir closed; cd ${project}; ln -s ~/outside ~/closed .; install -m 600 /dev/null private; install -m 4755 /bin/true tool`,
    );
    const modes = `stat -c %a ~ada/outside ~ada/closed ${project}/private ${project}/tool | xargs`;
    const before = await exec(people.a, modes);
    assert.match(await as('bob', 'clusterctl project repair vision'), /Shared 1 file .*Left out 1 /s);
    assert.equal(await exec(people.a, modes), before.replace('4755', '775'));
    await ada('clusterctl project repair vision');
    assert.match(await exec(people.a, modes), / 660 775/);
    await exec(
      people.a,
      `cd ${project}; install -d -m 755 data; install -m 644 /dev/null data/set; install -m 644 /dev/null rules`,
    );
    assert.match(await ada('clusterctl project repair vision'), /Left out 2 that belong to root/);
    assert.equal(
      await exec(
        people.a,
        `clusterctl project repair vision; cd ${project}; stat -c %a data data/set rules | xargs`,
      ),
      '2755 644 644\n',
    );
    await exec(people.a, 'clusterctl user add eve --ssh-key /root/key.pub');
    assert.match(
      await as('eve', 'clusterctl project repair vision || echo $?'),
      /only the users of vision.*\n4\n$/s,
    );
  },
);

step('a job that is requeued to its rebooted node runs there', async () => {
  const { lab, a, b, c } = people;
  const node = (await controllerOf(lab)) === b ? c : b;
  const script = 'srun true && echo attempt $SLURM_RESTART_COUNT; [ $SLURM_RESTART_COUNT ] || sleep 600';
  const job = (await ada(`sbatch --parsable -w node-a,${node.name} -o attempts --wrap '${script}'`)).trim();
  await untilOutput(a, 'cat ~ada/attempts', /attempt/);
  await lab.powerOff(node.name);
  await lab.powerOn(node.name);
  // SLURM delays a requeued job by two minutes.
  await untilOutput(a, `squeue -h -j ${job} -o %T`, /PENDING/);
  await untilOutput(a, 'cat ~ada/attempts', /^attempt 1$/m);
  await untilSettled(lab);
});

step('a conda environment that was made on one member runs on another', async t => {
  const missing = missingFor({ micromamba: 'micromamba, from conda-forge' });
  if (missing) return t.skip(missing);
  // The members cannot reach conda-forge.
  const download = `micromamba create -qy --download-only -r "$0" -n env -c conda-forge python=3.12 numpy
find "$0" -name '*.conda' -exec cp -t "$1" "$(command -v micromamba)" {} +`;
  must('sh', ['-ec', download, await temporaryFolder(t), people.a.outside('/opt')]);
  await ada('/opt/micromamba create -qy --offline -p ~/conda-env /opt/*.conda');
  const python = `conda-env/bin/python -c 'import sys, numpy; print(sys.version_info[1], numpy.ones(3).sum())'`;
  assert.equal(await ada(`${srun} ${python}`), '12 3.0\n');
});
