// The faults and settings that several files of test/faults/slurm inject.
import { exec } from '../exec.ts';
import type { Host } from '../lab/host.ts';
import { type Fault, scripted } from '../rows/faults.ts';
import { askJson } from '../rows/problems.ts';
import { waitFor } from '../wait-for.ts';

export const agentPid = '$(systemctl show -P MainPID node-agent)';
export const signalAgent = (signal: string) =>
  `systemctl kill --signal=${signal} --kill-whom=main node-agent`;

/** Without its watchdog, systemd does not replace the agent. */
export const frozenAgent = (host: Host) =>
  scripted(host, {
    cause: `systemctl service-watchdogs no; ${signalAgent('STOP')}`,
    proof: `ps -o state= -p ${agentPid} | grep -q T`,
    cure: `[ ${agentPid} = 0 ] || ${signalAgent('CONT')}; systemctl service-watchdogs yes`,
  });

/** Sets the end of slurmctld's lease, in hundredths of a second since boot (src/integrations/slurm/controller/lease.ts). */
export const setLease = (end: number) =>
  `lease=/run/clusteros-slurmctld.lease; read -r _ token <$lease; echo ${end} $token >$lease.new; mv $lease.new $lease`;

/** The shell command that changes the section `slurm` with a filter of jq(1). */
export const changeSlurm = (filter: string, flags = '--yes') =>
  `clusterctl config show -o json | jq '.slurm |= ${filter}' | clusterctl config apply -f - --timeout 3m ${flags}`;

/** Not a fault, but injected like one, so that the former settings return when the row ends. */
export function slurmSettings(host: Host, settings: object): Fault {
  const present = async () => JSON.stringify((await askJson(host, 'config show')).slurm);
  let former = '';
  return {
    name: `the settings ${JSON.stringify(settings)}`,
    async cause() {
      former = await present();
      await exec(host, changeSlurm(`. * ${JSON.stringify(settings)}`), { timeoutMs: 200_000 });
    },
    hasHappened: async () => (await present()) !== former,
    async cure() {
      // The host may have just booted.
      await waitFor(present, { what: `the agent of ${host.name}`, timeoutMs: 60_000 });
      await exec(host, changeSlurm(former), { timeoutMs: 200_000 });
    },
  };
}

/** Fills the disk of `folder` as far as the caller may. */
export const fillDisk = (folder: string) =>
  `for size in 1G 100M 10M 1M 4k; do while fallocate -l $size ${folder}/filler$((++n)) 2>/dev/null; do :; done; done`;
