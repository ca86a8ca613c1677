// Asks ClusterOS, Kubernetes and etcd about the nodes, and changes the Kubernetes settings.
import assert from 'node:assert/strict';
import { folders } from '../../../src/integrations/k3s/names.ts';
import { exec } from '../exec.ts';
import { asRoot } from '../journey.ts';
import type { Host } from '../lab/host.ts';
import { askJson } from '../rows/problems.ts';
import { waitFor } from '../wait-for.ts';

/** Servers join one at a time. Each takes half a minute on two idle cores, and minutes on busy ones. */
const rolesTimeoutMs = 400_000;

interface Part {
  readonly member: string;
  readonly role: string;
  readonly state: string;
}

export interface Node {
  readonly metadata: { readonly name: string; readonly labels: Readonly<Record<string, string>> };
  readonly spec: { readonly taints?: readonly object[] };
  readonly status: {
    readonly conditions: readonly { readonly type: string; readonly status: string }[];
    readonly nodeInfo: { readonly kubeletVersion: string };
  };
}

const partsOn = async (host: Host): Promise<readonly Part[]> =>
  (await askJson(host, 'service show k3s')).parts;

/** The names of the members that have this role. */
export const membersWith = async (role: string, asked: Host) =>
  (await partsOn(asked)).filter(each => each.role === role).map(({ member }) => member);

export const nodesOn = async (server: Host): Promise<readonly Node[]> =>
  JSON.parse(await exec(server, 'k3s kubectl get nodes -o json')).items;

export const isReady = ({ status }: Node) =>
  status.conditions.some(({ type, status: is }) => type === 'Ready' && is === 'True');

/** @param filter of jq, for the section `k3s`. Exit code 6 means that not all machines use the new settings yet */
export const configure = (host: Host, filter: string) =>
  asRoot(
    host,
    `clusterctl config show -o json | jq '.k3s |= (${filter})' >cluster.json
clusterctl config apply -f cluster.json --yes --timeout 30s || test $? = 6`,
  );

/** Sends a request about members to a server's etcd. */
export async function askEtcd(
  server: Host,
  what: 'list' | 'remove',
  body: object = { linearizable: true },
): Promise<{ readonly members: readonly { ID: string; name: string; isLearner?: boolean }[] }> {
  const curl = 'curl -fsS --cacert server-ca.crt --cert client.crt --key client.key';
  const request = `--data '${JSON.stringify(body)}' https://127.0.0.1:2382/v3/cluster/member/${what}`;
  return JSON.parse(await exec(server, `cd ${folders.data}/server/tls/etcd; ${curl} ${request}`));
}

/**
 * Waits until each member has a role that is ready, and a node that is ready and has its ID. etcd must consist of the servers.
 * @param server one that stays a server
 * @param count the number of servers; by default any
 */
export async function untilWhole(server: Host, count?: number): Promise<void> {
  const compare = async () => {
    const members: { name: string; id: string }[] = await askJson(server, 'members');
    const ready = (await partsOn(server)).filter(
      each => each.role !== 'coordinator' && each.state === 'ready',
    );
    const servers = ready.filter(({ role }) => role === 'server').map(({ member }) => member);
    assert.deepEqual(ready.map(({ member }) => member).sort(), members.map(({ name }) => name).sort());
    assert.equal(servers.length, count ?? servers.length, 'the number of servers');
    const nodes = (await nodesOn(server)).map(
      node => `${node.metadata.name} ${node.metadata.labels['clusteros.io/member']} ${isReady(node)}`,
    );
    assert.deepEqual(nodes.sort(), members.map(({ name, id }) => `${name} ${id} true`).sort());
    const etcd = (await askEtcd(server, 'list')).members.map(({ name }) => name.replace(/-[0-9a-f]{8}$/, ''));
    assert.deepEqual(etcd.sort(), servers.sort());
    return true;
  };
  await waitFor(compare, { what: 'ClusterOS, Kubernetes and etcd to agree', timeoutMs: rolesTimeoutMs });
}
