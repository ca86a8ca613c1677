// Does on a user's laptop what clusterctl tells her to do there.
import assert from 'node:assert/strict';
import { exec } from '../exec.ts';
import { asRoot } from '../journey.ts';
import type { Host } from '../lab/host.ts';
import { untilOutput } from './observe.ts';

export const sshLineIn = (text: string) => /^ *(ssh .*)$/m.exec(text)?.[1] ?? assert.fail(text);

/** The first link that `job show` says to open. */
export const openedIn = (text: string) => /[Oo]pen (http:\S+)$/m.exec(text)?.[1] ?? assert.fail(text);

/** Runs the first ssh line in `text`, and leaves it running. Resolves with its local port. */
export async function startTunnel(laptop: Host, text: string): Promise<string> {
  const line = sshLineIn(text);
  const [, port = ''] = /127\.0\.0\.1:(\d+):/.exec(line) ?? assert.fail(line);
  // The pipe stands for a terminal in which she types nothing.
  await exec(laptop, ['systemd-run', '--slice=tunnels', 'bash', '-c', `sleep 1h | ${line}`]);
  await untilOutput(laptop, `ss -Hltn sport = :${port}`, /LISTEN/);
  return port;
}

export const stopTunnels = (laptop: Host) => exec(laptop, 'systemctl stop tunnels.slice');

/** Starts a workspace for an editor, enters it from the laptop, and stops it. */
export async function useEditor(
  laptop: Host,
  member: Pick<Host, 'ip'>,
  user: string,
  flags = '',
): Promise<void> {
  const login = `ssh ${user}@${member.ip}`;
  const config = await asRoot(
    laptop,
    `${login} clusterctl workspace start --memory 500M ${flags} | tee -a .ssh/config`,
  );
  const [, host] = /^Host (\S+)/.exec(config) ?? assert.fail(config);
  const job = (await asRoot(laptop, `ssh ${host} printenv CLUSTEROS_WORKSPACE`)).trim();
  const { ports } = JSON.parse(await asRoot(laptop, `${login} clusterctl job show ${job} -o json`));
  assert.deepEqual(ports, { listening: [], others: 0, unknownOn: [] });
  await asRoot(laptop, `${login} clusterctl workspace stop ${job}`);
}
