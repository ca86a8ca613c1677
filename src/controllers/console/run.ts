// Runs a committed shell command as root, in a unit of its own, so that the command may even restart the agent.

import { textOf } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { commandTimeoutMs } from '../../host/limits.ts';
import { hasSystemd, isBusy } from '../../host/systemd.ts';
import type { ClusterView } from '../../model/view.ts';

const outputBytesMax = 64 * 1024;
/** A command that has not started within this time never starts. It allows for clocks that differ. */
const startWithinMs = 300_000;
/** Results are deleted once no command can still be running. */
const keptMinutes = 25 * 60;

/** `exitCode` is absent while the command is running, and is 124 or 137 after its time limit (timeout(1)). */
export interface RunResult {
  readonly exitCode?: number;
  readonly output?: string;
  readonly isCut?: boolean;
}

/** Discards the output beyond the limit instead of ending the command. A background process may keep the pipe open, so wait only briefly. */
const wrapper = (timeoutS: number) => `cd "$(dirname "$0")"
exec 3> >(stdbuf -o0 head -c ${outputBytesMax + 1} >output; cat >/dev/null)
reader=$!
env --chdir=/root HOME=/root timeout --kill-after=2 ${timeoutS} bash "$PWD/command" >&3 2>&1 3>&- </dev/null
echo $? >status.new
exec 3>&-
timeout 2 tail --pid=$reader --sleep-interval=0.02 --follow /dev/null
mv status.new status
`;

/** Starts the command `id` unless it was started before, and returns its state. Calls must not overlap. @throws Error for the operator */
export async function runOnce(
  host: Host,
  view: ClusterView,
  dataDir: string,
  id: string,
): Promise<RunResult> {
  if (!/^[0-9a-f]{32}$/.test(id)) throw new Error('invalid ID');
  const [folder, unit] = [`${dataDir}/runs/${id}`, `clusteros-run-${id}.service`];
  if ((await textOf(host, `${folder}/wrapper`)) !== undefined) {
    const isRunning = await isBusy(host, unit);
    const status = await textOf(host, `${folder}/status`);
    if (status === undefined && isRunning) return {};
    if (status === undefined) throw new Error('the command was interrupted, for example by a reboot');
    const { text, size } = await host.readEnd(`${folder}/output`, outputBytesMax + 1);
    return { exitCode: Number(status), output: text, isCut: size > outputBytesMax };
  }
  const run = view.runs?.find(each => each.id === id && each.nodes.includes(view.self.id));
  if (!run) throw new Error('the leader has not committed this command for this member');
  if (Math.abs(view.wallMs - run.atMs) > startWithinMs)
    throw new Error("the request is too old, or this member's clock is wrong");
  if (!(await hasSystemd(host))) throw new Error('commands need systemd');
  await host.ensureFolder(folder, { mode: 0o700 });
  await host.writeFile(`${folder}/command`, `${run.script}\n`, { mode: 0o600 });
  await host.writeFile(`${folder}/wrapper`, wrapper(run.timeoutS), { mode: 0o600 });
  for (const [program = '', ...args] of [
    [
      'find',
      `${dataDir}/runs`,
      '-mindepth',
      '1',
      '-maxdepth',
      '1',
      '-mmin',
      `+${keptMinutes}`,
      '-exec',
      'rm',
      '-rf',
      '{}',
      '+',
    ],
    [
      'systemd-run',
      '--quiet',
      '--collect',
      `--unit=${unit}`,
      '--property=IgnoreSIGPIPE=no',
      '--property=TimeoutStopSec=5',
      'bash',
      `${folder}/wrapper`,
    ],
  ]) {
    const { exitCode, stderr } = await host.run(program, args, { timeoutMs: commandTimeoutMs });
    if (exitCode !== 0) throw new Error(`cannot start the command: ${stderr}`);
  }
  return {};
}
