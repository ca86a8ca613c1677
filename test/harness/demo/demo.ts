// The program behind `make demo` and `make demo-stop`. With KEEP=1, the machines keep running until it is called with --stop.
import { parseArgs } from 'node:util';
import { startAgents, untilCluster } from '../agents/agent-host.ts';
import { Lab } from '../lab/lab.ts';
import { startLocalMachines } from '../lab/local-machine.ts';
import type { Machine } from '../lab/machine.ts';
import { clusterPackages, installPackages, isRoot, missingNamespaces } from '../lab/requirements.ts';
import { explainFailure } from '../post-mortem.ts';
import { show, step } from './terminal.ts';
import { tour } from './tour.ts';

const exitCodes = { SIGINT: 130, SIGTERM: 143, SIGHUP: 129 } as const;
const isKept = process.env.KEEP === '1';

let started: { stop(): Promise<void> } | undefined;
let isEnding = false;

function hasStopOption(): boolean {
  try {
    return parseArgs({ options: { stop: { type: 'boolean' } } }).values.stop ?? false;
  } catch (error) {
    console.error(`error: ${(error as Error).message}\nusage: node test/harness/demo/demo.ts [--stop]`);
    process.exit(2);
  }
}

/** Returns why this computer cannot simulate machines; undefined if it can. Does not check for missing packages. */
function whyNoHosts(): string | undefined {
  if (!isRoot()) return 'only root can create simulated machines';
  const missing = missingNamespaces();
  return missing && `this computer does not allow new namespaces (${missing})`;
}

async function agentsAlone(reason: string): Promise<void> {
  console.log(
    `This demo has agents but no SLURM, because ${reason}.${isKept ? ' KEEP=1 is ignored.' : ''}\n`,
  );
  const local = startLocalMachines(3);
  started = local;
  await step('three agents start on 127.0.0.1, 127.0.0.2 and 127.0.0.3, and elect a leader', async () => {
    // Three web pages would need the same port.
    await startAgents(local.machines, {
      settings: { 'integrations.slurm.enabled': false, 'http.enabled': false },
    });
    await Promise.all(local.machines.map(each => untilCluster(each, 60, 'members=3', 'leader')));
  });
  await show(local.machines[0] as Machine, 'clusterctl members');
  console.log('The demo is complete. To see jobs too, run it as root on a computer that allows namespaces.');
}

function leave(lab: Lab): void {
  lab.keep();
  started = undefined;
  const quoted = (word: string) => (/[\s"]/.test(word) ? `'${word}'` : word);
  const shells = lab.hosts.map(
    host => `  ${host.name}:  ${host.enterCommand().map(quoted).join(' ')} bash -l`,
  );
  console.log(`
The cluster keeps running. Each of these lines opens a shell on one machine:

${shells.join('\n')}

There, try "clusterctl status", "journalctl -u node-agent" or "su - ada". To remove the cluster, run "make demo-stop".`);
}

async function runDemo(): Promise<number> {
  const reason = whyNoHosts();
  if (reason !== undefined) await agentsAlone(reason);
  else if (!installPackages('the demo', clusterPackages)) return 1;
  else await tour(isKept, lab => (started = lab));
  if (!(started instanceof Lab)) return 0;
  if (isKept) leave(started);
  else
    console.log(
      'The demo is complete, and its machines are being removed. To keep them, run "make demo KEEP=1".',
    );
  return 0;
}

async function stopKept(): Promise<number> {
  const names = await Lab.stopKept();
  console.log(names.length === 0 ? 'no demo is running' : `stopped ${names.join(', ')}`);
  return 0;
}

/** Cleans up and exits, after success, an error or a signal. Only the first call has an effect. */
async function end(exitCode: number): Promise<void> {
  if (isEnding) return;
  isEnding = true;
  try {
    await started?.stop();
  } catch (error) {
    console.error(`error: could not clean up: ${(error as Error).message}`);
    process.exit(1);
  }
  process.exit(exitCode);
}

const isStop = hasStopOption();
for (const [signal, code] of Object.entries(exitCodes)) process.on(signal, () => end(code));
try {
  await end(await (isStop ? stopKept() : runDemo()));
} catch (error) {
  if (!isEnding) {
    await explainFailure();
    console.error(`error: ${(error as Error).message}`);
  }
  await end(1);
}
