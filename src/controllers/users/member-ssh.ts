// Lets the cluster's users go from one member to another without a key of their own: the members' host keys vouch for them (ssh(1),
// "host-based authentication"). A machine's own accounts are left out, because their names may mean other people elsewhere.
import { blockIn, keepBlock } from '../../host/blocks.ts';
import { confMark, keepFiles, textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';
import { aliasesOf } from '../../host/host-names.ts';
import { reloadSshd } from '../../host/sshd.ts';
import { hostKey, statusIn } from '../../model/statuses.ts';
import type { User } from '../../model/users.ts';
import type { ViewNode } from '../../model/view.ts';

/** The public key of this machine's sshd; undefined if it has none yet. */
export async function ownHostKey(host: Host): Promise<string | undefined> {
  const line = await textOrEmpty(host, '/etc/ssh/ssh_host_ed25519_key.pub');
  return hostKey.safeParse(line.trim().split(' ', 2).join(' ')).data;
}

const knownHosts = '/etc/ssh/ssh_known_hosts';

/** The members whose host key is known. One whose agent has just started has no report yet, and keeps its key. */
export async function sshMembers(host: Host, nodes: readonly ViewNode[]) {
  const lines = await blockIn(host, knownHosts);
  return nodes
    .flatMap(node => {
      const { name, ip, reports } = node;
      const known = lines
        .find(line => line.startsWith(`${name},${ip} `) || line.startsWith(`${name},${ip},`))
        ?.replace(/^\S+ /, '');
      const key = reports.map(each => statusIn(each, 'users').hostKey).find(Boolean) ?? known;
      return key && /^\w[\w.-]* [\da-f.:]+$/i.test(`${name} ${ip}`)
        ? [{ name, ip, key, aliases: aliasesOf(node, nodes) }]
        : [];
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Without members, undoes everything. @param users those who have the cluster's UID on this machine */
export async function keepMemberSsh(
  host: Host,
  members: Awaited<ReturnType<typeof sshMembers>>,
  users: readonly User[],
): Promise<void> {
  const names = members.flatMap(({ name, aliases }) => [name, ...aliases]);
  const ips = members.map(({ ip }) => ip);
  const people = users.map(({ name }) => name).join();
  const ifUsed = (text: string) =>
    members.length > 0 && users.length > 0 ? `${confMark}\n${text}` : undefined;
  await keepBlock(
    host,
    knownHosts,
    members.map(({ name, ip, key, aliases }) => `${[name, ip, ...aliases]} ${key}`),
  );
  await keepBlock(host, '/etc/ssh/shosts.equiv', users.length > 0 ? names : []);
  // The setuid program ssh-keysign reads this file itself, so it signs for nobody else.
  const client = `Match localuser ${people}
  EnableSSHKeysign yes
Match localuser ${people} host ${[...names, ...ips]}
  HostbasedAuthentication yes
  HostbasedAcceptedAlgorithms ssh-ed25519
`;
  // Reverse DNS may not give a member's name. Its key and its address are the proof.
  const server = `Match User ${people} Address ${ips}
  HostbasedAuthentication yes
  HostbasedUsesNameFromPacketOnly yes
`;
  await keepFiles(host, { '/etc/ssh/ssh_config.d/zz-clusteros-members.conf': ifUsed(client) });
  if (await keepFiles(host, { '/etc/ssh/sshd_config.d/zz-clusteros-members.conf': ifUsed(server) }))
    await reloadSshd(host);
}
