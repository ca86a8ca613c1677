// Runs slurmctld under a small supervisor. The supervisor kills slurmctld if the agent does not renew the controller's lease in time.
// Without the supervisor, if an agent crashed or hung, slurmctld would keep running while another node took over. The two controllers would
// then assign duplicate job IDs.
import { textOrEmpty } from '../../file-text.ts';
import type { Host } from '../../host.ts';
import { SerialQueue } from '../../serial.ts';
import { controllerSaveMs } from '../limits.ts';
import { files, leaseEndText } from '../names.ts';

/**
 * The lease file contains one line with two numbers: the end of the lease, in hundredths of a second since boot, and the agent's process
 * ID. The /proc/uptime clock keeps running while a machine is suspended, so the lease can expire during a suspend (proc_uptime(5)).
 *
 * SIGTERM makes slurmctld save its state and exit. The supervisor sends this signal if the agent has exited, because slurmctld's state is
 * no longer being replicated. It also sends the signal if the lease is about to end, for example because the agent is hung. slurmctld holds
 * the other end of the pipe that the supervisor reads from. Therefore, `read` returns 1 as soon as slurmctld has exited. If `read` times
 * out instead, it returns a status above 128 (bash(1)).
 */
const supervisor = `lease=$1
shift
exec 3< <(exec "$@")
controller=$!
trap 'kill -TERM "$controller"' TERM
while read -r end agent <"$lease" && read -r now _ </proc/uptime && ((\${now/./} < end)); do
  if [[ ! $asked ]] && { [[ ! -d /proc/$agent ]] || ((end - \${now/./} < ${controllerSaveMs / 10})); }; then
    asked=yes
    [[ -f ${files.controllerLog} ]] && echo 'error: ${leaseEndText}' >>${files.controllerLog}
    kill -TERM "$controller"
  fi
  read -r -t 0.1 -u 3
  (($? == 1)) && exit
done
kill -KILL "$controller"`;

/**
 * The command that runs slurmctld under the supervisor. If the supervisor is killed, the kernel kills slurmctld (prctl(2),
 * PR_SET_PDEATHSIG).
 */
export const supervisedSlurmctld: readonly [string, ...string[]] = [
  'bash',
  '-c',
  supervisor,
  'clusteros-slurmctld',
  files.controllerLease,
  // Start slurmctld as the slurm user. If started as root, slurmctld would switch users, and the kernel would clear the
  // parent-death signal.
  'setpriv',
  '--reuid=slurm',
  '--regid=slurm',
  '--init-groups',
  '--pdeathsig=KILL',
  'slurmctld',
  '-D',
  '-f',
  files.controllerConf,
];

/** This machine's lease file. */
export class ControllerLease {
  readonly #mutex = new SerialQueue();

  /**
   * Lets slurmctld run for another `leftMs()` milliseconds. Reads the clock before calling `leftMs`, so that a delay between the two calls
   * can only shorten the lease.
   * @throws Error when /proc/uptime cannot be read
   */
  renew(host: Host, leftMs: () => number, agent = process.pid): Promise<void> {
    return this.#mutex.run(async () => {
      const uptime = /^(\d+)\.(\d\d) /.exec(await textOrEmpty(host, '/proc/uptime'));
      if (!uptime) throw new Error('/proc/uptime does not contain the time since boot');
      const end = Number(`${uptime[1]}${uptime[2]}`) + Math.floor(leftMs() / 10);
      await host.writeFile(files.controllerLease, `${end} ${agent}\n`, { mode: 0o600 });
    });
  }
}
