// A cluster of an earlier build that has stored something of everything: settings, users, files, a job history and a backup.
import assert from 'node:assert/strict';
import { asUser, atHome } from '../cluster/cluster.ts';
import { untilOutput } from '../cluster/observe.ts';
import { copiesOn } from '../cluster/replicated.ts';
import { type ClusterOptions, startCluster, storageLab } from '../cluster/start.ts';
import { exec } from '../exec.ts';
import { asRoot, joinCluster, waitForHealthy } from '../journey.ts';
import type { Host } from '../lab/host.ts';
import type { Lab } from '../lab/lab.ts';
import { packageOf } from './former-builds.ts';

export const repository = '/mnt/backup/lab';
/** Of the recorded repositories too. */
export const backupPassword = 'recorded';

/** The window for updates must not open during a test. */
const laterDay = new Date(Date.now() + 3 * 86_400_000).toUTCString().slice(0, 3);

/** A jq program that changes each section which no other command here does. */
const settings = `.slurm.accounting.enabled = true | .slurm.partitions += [{ name: "short", maxTime: "60" }]
| .k3s.clusterCidr = "10.50.0.0/16" | .shares = [{ loginMemoryMib: 512 }] | .packages = ["jq"]
| .access = [{ who: "ada@example.com", role: "operator" }] | .firewall.trustedNetworks = ["10.1.0.0/24"]
| .upgrade.schedule = "${laterDay} 03:00" | .members["node-a"].tags.rack = "r1" | .projects = [{ name: "study", members: ["ada", "bob"] }]
| .users = [{ name: "ada", groups: ["vision"], shares: 3, sshKeys: [$key] }, { name: "bob" }]`;

/** Exit code 6 only says that some settings have no effect without Tailscale or k3s. */
export const configure = (host: Host, program: string) =>
  asRoot(
    host,
    `clusterctl config show -o json | jq --arg key "$(cat key.pub)" '${program}' >cluster.json
clusterctl config apply -f cluster.json --yes --timeout 8m || [ $? = 6 ]`,
  );

/** Three machines with their own kernels. node-a serves the shared folders, and node-b has the other copy. node-d is free for a mirror. */
export async function startStockedLab(commit: string, options: ClusterOptions = {}): Promise<Lab> {
  const lab = await startCluster({
    ...storageLab,
    hosts: 4,
    members: 0,
    ownKernels: { hosts: 3, memoryMib: 1536 },
    deb: packageOf(commit),
    ...options,
  });
  const [first, ...others] = lab.hosts as [Host, ...Host[]];
  // After one failed start of slurmctld, 03553de0 goes without accounting until its agent restarts. `init` then times out with code 7.
  const orRestart = commit === '03553de0' ? ' || { [ $? = 7 ] && systemctl restart node-agent; }' : '';
  await asRoot(first, `clusterctl init --no-tailscale --no-mpi${orRestart}`);
  for (const host of others.slice(0, 2)) await joinCluster(host, first);
  await waitForHealthy(first);
  await asRoot(first, "ssh-keygen -q -t ed25519 -N '' -C ada@laptop -f key");
  await configure(first, settings);
  await waitForHealthy(first);
  await atHome(
    first,
    `echo thesis >thesis.tex; mkdir -m 2750 data; chgrp vision data; echo code >data/run.sh; chmod 755 data/run.sh
ln -s thesis.tex latest; echo plan >../../projects/study/plan; srun --mem=10 -J history true`,
  );
  await exec(first, ['runuser', '-l', 'bob', '-c', 'echo private >notes; chmod 600 notes']);
  await untilOutput(first, 'sacct -a -X -n -o jobname,state', /history +COMPLETED/);
  await asRoot(
    first,
    `echo ${backupPassword} >password; clusterctl backup set ${repository} --password-file password --yes`,
  );
  await waitForHealthy(first);
  return lab;
}

/** What a cluster has decided. It has no times, and nothing else that changes by itself. */
export async function decisionsOf(host: Host): Promise<object> {
  const json = async (command: string) => JSON.parse(await asRoot(host, command));
  const { clusterId, nodes, settings, secrets, voting, storage } = (await json('clusterctl backup export -'))
    .decided.state;
  const { name, server, standby } = storage?.volume ?? {};
  const copies = [name, ...[server, standby].map(copy => `${copy?.id} ${copy?.node}`).sort()];
  const config = await json('clusterctl config show -o json');
  return {
    clusterId,
    nodes,
    settings,
    secrets,
    voting,
    copies,
    // Before 0.4.0, this setting did not exist. An upgrade must give it its default.
    config: { ...config, backup: { automatic: true, ...config.backup } },
  };
}

/** Everything that a stocked lab would miss. */
export async function inventoryOf(host: Host) {
  const files =
    "find home projects -printf '%p %y %U %G %m %l\\n'; find home projects -type f -exec sha256sum {} +";
  return {
    decisions: await decisionsOf(host),
    accounts: await asRoot(host, 'id ada; id bob'),
    files: await asRoot(host, `cd /cluster; { ${files}; } | sort`),
    history: await asRoot(host, 'sacct -X -n -P -u ada -S 2020-01-01 -o jobid,jobname,state,start,nodelist'),
    // A user has one association for each kind of partition.
    shares: await asRoot(
      host,
      'sacctmgr -n -P show association where user=ada,bob format=user,account,share | sort -u',
    ),
    backups: await asRoot(host, 'clusterctl backup list -o name'),
    mungeKey: await asRoot(host, 'sha256sum </etc/munge/munge.key'),
  };
}

/** Starts a job of the user that runs until `finish`. That resolves with what it has written: a line at its start, and one at its end. */
export async function startLongJob(host: Host): Promise<{ finish(): Promise<string> }> {
  const script =
    'echo start >>/var/tmp/long; until [ -e /var/tmp/finish ]; do sleep 1; done; echo end >>/var/tmp/long; cp /var/tmp/long ~';
  await atHome(host, `sbatch --mem=10 -J long -w ${host.name} -o /dev/null --wrap '${script}'`);
  await untilOutput(host, 'sacct -X -n -u ada -o jobname,state', /long +RUNNING/);
  return {
    async finish() {
      await exec(host, asUser('touch /var/tmp/finish'));
      await untilOutput(host, 'sacct -X -n -u ada -o jobname,state', /long +COMPLETED/);
      return await atHome(host, 'cat long');
    },
  };
}

/** Uses what the earlier build has stored: its backup, its standby copy and its queue. */
export async function assertWorks(lab: Lab): Promise<void> {
  const [a, b, c] = lab.hosts as [Host, Host, Host];
  const restored = await atHome(
    c,
    'rm thesis.tex; clusterctl backup restore thesis.tex >/dev/null; cat thesis.tex',
  );
  assert.equal(restored, 'thesis\n');
  await asRoot(a, 'clusterctl backup now');
  assert.deepEqual(await copiesOn(c), [a.name, b.name]);
  await lab.powerOff(a.name);
  assert.equal(await atHome(c, `srun --mem=10 -w ${b.name} cat thesis.tex`), 'thesis\n');
}
