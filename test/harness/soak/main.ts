// `make soak SEED=n MINUTES=m SITES=2`. Exits with 0 if the faults cost nothing, with 1 if they did, and with 2 if the soak cannot run.
import { cpSync } from 'node:fs';
import { missingForSoak, shell, startCluster } from '../cluster/cluster.ts';
import { isBuilt } from '../k3s/build.ts';
import { compiledK3sLauncher } from '../k3s/package.ts';
import type { Host } from '../lab/host.ts';
import { hasFailed, soak, tableOf } from './soak.ts';

const { SEED = '1', MINUTES = '10', SITES = '1' } = process.env;
const problem =
  (/^\d{1,9}$/.test(SEED) ? undefined : `SEED must be a whole number, not "${SEED}"`) ??
  (/^[1-9]\d{0,3}$/.test(MINUTES)
    ? undefined
    : `MINUTES must be a number from 1 to 9999, not "${MINUTES}"`) ??
  (['1', '2'].includes(SITES) ? undefined : `SITES must be 1 or 2, not "${SITES}"`) ??
  (SITES === '2' && !isBuilt()
    ? 'k3s is not compiled yet: run "make test-e2e ONLY=kubernetes"'
    : undefined) ??
  missingForSoak();
if (problem !== undefined) {
  console.error(`error: cannot run the soak: ${problem}`);
  process.exit(2);
}

console.log('building the package and starting the machines (a few minutes)');
const withK3s = async (host: Host) =>
  host.writeFile('/usr/bin/k3s', compiledK3sLauncher([host]), { mode: 0o755 });
const lab = await startCluster(SITES === '2' ? { hasTwoSites: true, prepare: withK3s } : {});
try {
  const rows = await soak(lab, Number(SEED), Number(MINUTES), console.log);
  if (SITES === '2')
    console.log(await shell(lab.host('node-a'), 'clusterctl status || true; k3s kubectl get nodes || true'));
  const hasPassed = !rows.some(hasFailed);
  console.log(
    `\n${tableOf(rows)}\n\n${hasPassed ? 'PASSED' : 'FAILED'} (SEED=${SEED} MINUTES=${MINUTES} SITES=${SITES})`,
  );
  process.exitCode = hasPassed ? 0 : 1;
} finally {
  const logs = `build/soak/${SEED}`;
  for (const host of lab.hosts) {
    await shell(host, 'journalctl -u node-agent -o short-precise >/var/log/slurm/node-agent.log');
    cpSync(host.outside('/var/log/slurm'), `${logs}/${host.name}`, { recursive: true });
  }
  console.log(`The logs are in ${logs}.`);
  await lab.stop();
}
