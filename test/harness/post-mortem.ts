// Explains a failed system test: prints the status and the last errors of each machine, and keeps its logs in build/test-logs.
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Machine } from './lab/machine.ts';

interface Witness extends Pick<Machine, 'name' | 'run'> {
  copyLogs?(folder: string): void;
  readonly kernelError?: Error | undefined;
}

/** The lab hosts and virtual machines of this test file. */
export const machinesInUse = new Set<Witness>();

const checkout = join(import.meta.dirname, '../..');
const logsFolder = join(checkout, 'build/test-logs');
const linesShown = 12;

const scripts = {
  status: `PATH=$PATH:/opt/clusteros/bin:'${checkout}/bin' clusterctl status`,
  agent: 'cat /var/log/node-agent.log 2>/dev/null || journalctl --unit=node-agent --output=cat --lines=5000',
  journal: '[ ! -d /run/systemd/system ] || journalctl --output=short-precise --lines=20000',
  errors: `[ ! -d /run/systemd/system ] || journalctl --quiet --priority=err | grep -v ' slurmd\\[' | tail -n 3
grep -ishE '(error|fatal):' /var/log/slurm/*.log | sort | tail -n 3`,
};

/** @throws KernelError if the kernel of a machine has failed */
export function checkKernels(): void {
  for (const { kernelError } of machinesInUse) if (kernelError) throw kernelError;
}

/** Never rejects because of a machine, so that the test's own error is the one reported. */
export async function explainFailure(): Promise<void> {
  if (machinesInUse.size === 0) return;
  const time = new Date().toISOString().replaceAll(':', '');
  const folder = join(logsFolder, `${basename(process.argv[1] ?? '', '.test.ts')}-${time}`);
  const texts = await Promise.all([...machinesInUse].map(each => examine(each, join(folder, each.name))));
  console.log(`${texts.join('\n')}\nThe logs of all machines are in ${folder}`);
}

async function examine(machine: Witness, folder: string): Promise<string> {
  mkdirSync(folder, { recursive: true });
  machine.copyLogs?.(folder);
  const ask = async (name: keyof typeof scripts) => {
    const text = await machine
      .run(['sh', '-c', `exec 2>&1; ${scripts[name]}`], { timeoutMs: 60_000 })
      .then(({ stdout }) => stdout, String);
    writeFileSync(join(folder, `${name}.txt`), text);
    return text.trim();
  };
  const [status, agent, errors] = await Promise.all([
    ask('status'),
    ask('agent'),
    ask('errors'),
    ask('journal'),
  ]);
  // A line that is not JSON comes from systemd or from a crash.
  const problems = agent
    .split('\n')
    .filter(line => !/^\{"level":"(info|debug)"/.test(line))
    .slice(-linesShown)
    .map(line => line.replace(/^\{.*"time":"[^T]*T([^"]*)".*"msg":"(.*)"\}$/, '$1 $2'));
  return [`-- ${machine.name}: status`, status, `-- ${machine.name}: last errors`, ...problems, errors].join(
    '\n',
  );
}
