// What the rows about an operator's tasks share.
import assert from 'node:assert/strict';
import { type MemberRow, peerAddress, startAgent } from '../agents/agent-host.ts';
import { exec } from '../exec.ts';
import { type FollowOptions, followDocs, shellOn } from '../guide.ts';
import type { Host } from '../lab/host.ts';
import { askJson } from '../rows/problems.ts';
import { waitFor } from '../wait-for.ts';
import { attempt } from './observe.ts';

/** Follows the documentation as root. By default, `atlas` is node-b. */
export const followDocsOn = (entry: string, host: Host, { values, ...options }: FollowOptions = {}) =>
  followDocs(entry, shellOn(host, '/root'), { ...options, values: { atlas: 'node-b', ...values } });

export const membersOf = (host: Host): Promise<MemberRow[]> => askJson(host, 'members');

export function untilMember(host: Host, name: string, isAsExpected: (member: MemberRow) => boolean) {
  let seen: MemberRow | undefined;
  const look = async () => {
    seen = (await membersOf(host)).find(member => member.name === name);
    return seen !== undefined && isAsExpected(seen);
  };
  return waitFor(look, {
    what: `${name} to fit ${isAsExpected}`,
    timeoutMs: 120_000,
    explain: () => JSON.stringify(seen),
  });
}

/** Returns a function that runs a script in a login with the key /root/key of `from`. It resolves with all output, also after a failure. */
export const loginOf =
  (user: string, from: Host, to = from) =>
  async (script: string) => {
    const ssh = `ssh -q -i /root/key -o BatchMode=yes -o StrictHostKeyChecking=no ${user}@${to.ip} bash -l`;
    const { exitCode, text } = await attempt(from, `${ssh} 2>&1 <<'LOGIN'\n${script}\nLOGIN`);
    assert.notEqual(exitCode, 255, `${user} cannot log in to ${to.name}: ${text}`);
    return text.trim();
  };

/** Starts an agent without a past, on a host without systemd. */
export async function startStranger(host: Host, member: Host, clusterKey: string) {
  await exec(host, `rm -rf ${host.paths.dataDir}/* /etc/clusteros/*`);
  return await startAgent(host, {
    peers: [peerAddress(member)],
    clusterKey,
    settings: { 'integrations.slurm.enabled': false },
  });
}

/** @param why a part of the reason that the machine's agent must give */
export async function assertTurnedAway(
  host: Host,
  member: Host,
  clusterKey: string,
  why: RegExp,
): Promise<void> {
  const agent = await startStranger(host, member, clusterKey);
  try {
    await waitFor(() => !agent.child.isRunning, {
      what: 'the agent to give up',
      timeoutMs: 120_000,
      explain: () => agent.logTail(),
    });
    assert.equal((await agent.child.exited).exitCode, 4);
    assert.match(agent.logTail(), why);
  } finally {
    await agent.crash();
  }
}

/** Searches the commands' output, the logs, all arguments and environments, and the agents' files other than those for the keys. */
export async function assertSecretsKept(members: readonly Host[], others: readonly string[]): Promise<void> {
  const [first] = members as [Host];
  // The end of the base64 text depends on the bytes that follow the secret.
  const munge = (await exec(first, 'base64 --wrap=0 /etc/munge/munge.key')).slice(0, 40);
  const secrets = [munge, first.readFile(first.paths.clusterKey), ...others].map(each => each.trim());
  assert.ok(secrets.every(({ length }) => length >= 32));
  await exec(
    first,
    `for each in 'backup export -' doctor {events,'events --local',members,status}' -o json'; do
  clusterctl $each || [ $? = 6 ]
done >/var/log/commands`,
  );
  for (const host of members) {
    // grep would find the secrets in its own arguments. It must find them in this file, and nowhere else.
    host.writeFile('/run/secrets', secrets.join('\n'), { mode: 0o600 });
    const found = await exec(
      host,
      `journalctl >/var/log/journal.txt
{ ls /run/secrets /proc/[0-9]*/{cmdline,environ}; find /var/log /var/lib/clusteros /run/clusteros -type f ! -name cluster.key ! -name cluster.keys; } |
  xargs grep --no-messages --text --files-with-matches --fixed-strings --file /run/secrets || true
find /etc/clusteros /var/lib/clusteros -name '*key*' -perm /077; rm /run/secrets`,
    );
    assert.equal(
      found,
      '/run/secrets\n',
      `these files on ${host.name} have a secret, or are key files that others can read`,
    );
  }
}
