// `clusterctl logs` and `clusterctl doctor bundle`: read the logs of any member.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { AdminError } from '../../api/admin-client.ts';
import { askHealth } from '../../api/health.ts';
import { CliError, exitCode } from '../exit.ts';
import { writeNewFile } from '../files.ts';
import { withProgress } from '../progress.ts';
import { note, plainLines } from '../shell.ts';
import type { Session, Verb } from '../verb.ts';
import { countFrom } from '../verb.ts';
import { isTemporary } from './run.ts';

const followIntervalMs = 1000;
const bundleTimeoutMs = 150_000;

export function addLogs(program: Verb): void {
  program
    .verb('logs', 'Show a log of a machine.', ['table'], 30_000)
    .argument('<MACHINE>', 'name or ID of the machine')
    .argument(
      '[UNIT]',
      'a systemd unit, or slurmd, slurmctld, slurmdbd, home, apt, upgrade or kernel',
      'node-agent',
    )
    .option('-f, --follow', 'keep printing new lines until you press Ctrl-C', false)
    .option('-n, --lines <COUNT>', 'number of lines, at most 2000', '100')
    .run(logs);
}

export function addBundle(doctor: Verb): void {
  doctor
    .verb(
      'bundle',
      'Save the logs and the state of all machines in one file, without secrets.',
      ['table'],
      bundleTimeoutMs,
    )
    .argument('[FILE]', 'the .tar.gz file to create (default: a name with the time)')
    .run(bundle);
}

async function logs(
  { client, shell }: Session,
  { follow, lines }: { follow: boolean; lines: string },
  member: string,
  unit: string,
): Promise<void> {
  let cursor = '';
  const printNext = async () => {
    const part = await client.readLog({ member, unit, lines: countFrom('--lines', lines), cursor });
    shell.stdout.write(plainLines(part.text));
    cursor = part.cursor;
    return part.text;
  };
  const first = await printNext().catch(error => {
    if (!(error instanceof AdminError && error.code === 'nobody-answers')) throw error;
    throw new CliError(
      exitCode.unhealthy,
      `the agent on ${member} does not respond`,
      `log in there, and run "journalctl -u ${unit}"`,
    );
  });
  if (first === '') note(shell, `${member} has no log entries for ${unit}.`);
  for (let isSilent = false; follow; await sleep(followIntervalMs)) {
    const error = await printNext().then(
      () => undefined,
      (each: unknown) => each,
    );
    if (error && !(error instanceof AdminError && isTemporary(error))) throw error;
    if (error && !isSilent) note(shell, `waiting for ${member}`);
    isSilent = error !== undefined;
  }
}

async function bundle(session: Session, _flags: object, file?: string): Promise<number> {
  const { client, shell } = session;
  const name = `clusteros-support-${new Date(shell.nowMs()).toISOString().replace(/\D/g, '').slice(0, 14)}`;
  const path = resolve(file ?? `${name}.tar.gz`);
  using work = mkdtempDisposableSync(join(tmpdir(), 'clusteros-'));
  const save = (folder: string, part: string, text: string) => {
    // The names come from other machines.
    const [safeFolder = '', safePart = ''] = [folder, part].map(each => each.replace(/^\.|[^\w.-]/g, '_'));
    mkdirSync(join(work.path, name, safeFolder), { recursive: true });
    writeFileSync(join(work.path, name, safeFolder, safePart), text);
  };
  const health = await askHealth(client);
  save('', 'cluster.json', JSON.stringify(health, null, 2));
  // An administrator's command may contain a password.
  const events = (await Array.fromAsync(client.streamEvents({}))).map(each =>
    each.event === 'operator.run' ? { ...each, message: '[redacted]' } : each,
  );
  save('', 'events.json', JSON.stringify(events, null, 2));
  const collect = health.members
    .filter(({ admitted }) => admitted)
    .map(async ({ name: member }) => {
      try {
        const { files } = await client.getSupportFiles({ member });
        for (const [part, text] of Object.entries(files)) save(member, part, text);
        return [];
      } catch (error) {
        if (!(error instanceof AdminError) || error.reason === 'denied') throw error;
        save(member, 'missing.txt', `${error.detail}\n`);
        return [member];
      }
    });
  const missing = (
    await withProgress(session, Promise.all(collect), async () => 'collecting the logs')
  ).flat();
  const archive = execFileSync('tar', ['-cz', '-C', work.path, name], { maxBuffer: 2 ** 30 });
  await writeNewFile(path, archive, { code: exitCode.failed, hint: 'choose another file name' });
  shell.stdout.write(`${path}\n`);
  note(shell, 'The bundle contains no keys, but it names machines, addresses, users and jobs.');
  if (missing.length > 0) note(shell, `warning: the logs of ${missing.join(', ')} are missing`);
  return missing.length > 0 ? exitCode.unhealthy : exitCode.done;
}
