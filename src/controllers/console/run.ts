// Runs a committed shell command as root, in a unit of its own, so that the command may even restart the agent.

import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { runChecked } from '../../host/run-checked.ts';
import { readScript, withVariables } from '../../host/scripts.ts';
import { isBusy, startTask } from '../../host/systemd.ts';
import type { AnswerTo } from '../../model/requests.ts';
import { isRecent } from '../../model/time.ts';
import type { ClusterView } from '../../model/view.ts';
import type { Context } from '../../reconcile/definition.ts';

const outputBytesMax = 64 * 1024;
/** A command that has not started within this time never starts. It allows for clocks that differ. */
const startWithinMs = 300_000;
/** Results are deleted once no command can still be running. */
const keptMs = 25 * 3_600_000;

const wrapper = (timeoutS: number) =>
  withVariables(readScript(new URL('./run.sh', import.meta.url)), {
    bytes_max: outputBytesMax + 1,
    timeout_s: timeoutS,
  });

/** Starts the command `id` unless it was started before, and returns its state. Calls must not overlap. @throws Error for the operator */
export async function runOnce(
  host: Host,
  view: ClusterView,
  { dataDir, trustedMs }: Pick<Context, 'dataDir' | 'trustedMs'>,
  id: string,
): Promise<AnswerTo<'console.run'>> {
  const folder = `${dataDir}/runs/${id}`;
  const unit = `clusteros-run-${id}.service`;
  if ((await textOf(host, `${folder}/wrapper`)) !== undefined) {
    const isRunning = await isBusy(host, unit);
    const status = await textOf(host, `${folder}/status`);
    if (status === undefined && isRunning) return null;
    if (status === undefined) throw new Error('the command was interrupted, for example by a reboot');
    const { text, size } = await host.readEnd(`${folder}/output`, outputBytesMax + 1);
    return { exitCode: Number(status), output: text, isCut: size > outputBytesMax };
  }
  const run = view.runs.find(each => each.id === id && each.nodes.includes(view.self.id));
  if (!run) throw new Error('the leader has not committed this command for this machine');
  if (!isRecent(view, run.atMs, startWithinMs))
    throw new Error("the request is too old, or this machine's clock is wrong");
  await host.ensureFolder(folder, { mode: 0o700 });
  await host.writeFile(`${folder}/command`, `${run.script}\n`, { mode: 0o600 });
  await host.writeFile(`${folder}/wrapper`, wrapper(run.timeoutS), { mode: 0o600 });
  const oldS = Math.floor(Math.max(0, ((await trustedMs(host)) ?? 0) - keptMs) / 1000);
  const old = ['-mindepth', '1', '-maxdepth', '1', '!', '-newermt', `@${oldS}`];
  await runChecked(host, 'find', [`${dataDir}/runs`, ...old, '-exec', 'rm', '-rf', '{}', '+'], {
    timeoutMs: commandTimeoutMs,
    explain: ({ stderr }) => new Error(`cannot start the command: ${stderr}`),
  });
  await startTask(host, ['bash', `${folder}/wrapper`], {
    unit,
    properties: ['IgnoreSIGPIPE=no', 'TimeoutStopSec=5'],
  });
  return null;
}
