// k3s on a machine: its ports, its tokens, its labels, and a start that fails.
import assert from 'node:assert/strict';
import { files, folders } from '../../../src/integrations/k3s/names.ts';
import { connectByLan, documentedReachOf, reachOf, sockets } from '../../harness/cluster/documented-ports.ts';
import { exec } from '../../harness/exec.ts';
import { configure, nodesOn } from '../../harness/k3s/inspect.ts';
import type { Host } from '../../harness/lab/host.ts';
import { scripted } from '../../harness/rows/faults.ts';
import type { Row } from '../../harness/rows/shared-cluster.ts';
import { waitFor } from '../../harness/wait-for.ts';
import { type Kubernetes, withServers } from './k3s-cluster.ts';

/** grep reads the tokens from a file, because it would otherwise find them in its own arguments. */
function searchFor(host: Host, tokens: readonly string[]) {
  host.writeFile('/run/canaries', tokens.join('\n'), { mode: 0o600 });
  return (places: string, input = ':') =>
    host.run(['bash', '-c', `${input} | grep -ral --file /run/canaries ${places}`], { timeoutMs: 60_000 });
}
const nothing = { exitCode: 1, stdout: '', stderr: '' };

export function nodeRows(row: Row<Kubernetes>): void {
  row('the ports of a server are reachable exactly as docs/security.md says', async on => {
    const { a, b, laptop, undo } = on;
    const lanAddresses = await connectByLan(a, laptop);
    undo(() => exec(a, `ip link delete lan${laptop.port.number}`));
    // The lab has no kube-proxy, so a plain listener stands in for a NodePort service.
    const nodePort = await a.spawn(sockets('listen', '30080'));
    undo(() => nodePort.kill('SIGKILL'));
    await waitFor(() => nodePort.stdout.length > 0, { what: 'the listener' });
    // VXLAN and rpcbind never answer a probe, so it cannot tell whether their ports are open.
    const { 'udp/8472': vxlan, 'udp/111': _rpcbind, ...documented } = await documentedReachOf(a);
    assert.equal(vxlan, 'no no yes');
    assert.match(await exec(a, 'nft list table inet clusteros'), /udp dport \{[^}]* 8472 \} drop/);
    for (const port of ['6443', '2379', '2380', '30080']) assert.ok(port in documented, port);
    const origins = { outsider: laptop, lanAddresses, member: b };
    assert.deepEqual(await reachOf(a, origins, Object.keys(documented)), documented);
  });

  row('no token is in an argument, a log, a member record, or a file that users can read', async on => {
    const { a, b, c, members } = on;
    await withServers(a, 1);
    const secretIn = (host: Host, file: string) => host.readFile(file).trim().split(/[:.]/).at(-1) ?? '';
    const ofServer = secretIn(a, files.serverToken);
    const tokens = [ofServer, secretIn(b, files.joinToken), secretIn(c, files.joinToken)];
    assert.match(tokens.join(), /^[0-9a-f]{64},\w{16},\w{16}$/);
    assert.equal(new Set(tokens).size, 3);
    for (const host of members) {
      const search = searchFor(host, tokens);
      // Processes may exit during the search.
      const processes = 'cat /proc/[0-9]*/{cmdline,environ} 2>/dev/null';
      const readable = `$(find /etc/rancher /var/lib/rancher /var/lib/clusteros /run/clusteros -type f -perm /077)`;
      for (const input of [processes, 'journalctl', 'clusterctl members -o json'])
        assert.deepEqual(await search('-', input), nothing, `${input} on ${host.name}`);
      assert.deepEqual(await search('/var/log/*.log /var/lib/clusteros/members/*'), nothing);
      assert.equal((await search(readable)).stdout, '', `users can read a token on ${host.name}`);
      const kept = await searchFor(host, [ofServer])('/etc/rancher');
      assert.equal(kept.exitCode, host === a ? 0 : 1, 'only a server has the server token');
    }
  });

  row('labels and taints follow the tags of a member', async ({ a, c, root, undo }) => {
    const taint = { key: 'site.example/far', value: 'yes', effect: 'NoSchedule' };
    const untilNode = (zone: string | undefined, taints: readonly object[]) =>
      waitFor(
        async () => {
          const node = (await nodesOn(a)).find(({ metadata }) => metadata.name === c.name);
          assert.ok(node);
          assert.equal(node.metadata.labels['topology.kubernetes.io/zone'], zone);
          assert.deepEqual(node.spec.taints ?? [], taints);
          return true;
        },
        { what: `the zone ${zone}`, timeoutMs: 60_000 },
      );
    undo(() => configure(a, '.taints = []'));
    await configure(a, `.taints = ${JSON.stringify([{ tags: { site: 'rack2' }, ...taint }])}`);
    await root.run(`clusterctl member tag ${c.name} site=rack2`);
    await untilNode('rack2', [taint]);
    await root.run(`clusterctl member tag ${c.name} site-`);
    await untilNode(undefined, []);
  });

  row('an agent reports why k3s cannot start again, and starts it once that is fixed', async on => {
    const { a, b, inject, shows } = on;
    await withServers(a, 1);
    const site = `${folders.drop}/90-site.yaml`;
    await inject(
      scripted(b, {
        cause: `echo 'flannel-iface: missing0' >${site}; systemctl kill --signal=KILL k3s-agent`,
        proof: "journalctl --unit=k3s-agent --grep='interface missing0'",
        cure: `rm ${site}`,
      }),
    );
    await shows(a, 'interface-missing', { reporter: b.name, args: { line: /missing0/ } });
    // The node has not been admitted again, which would not help.
    await exec(b, `test -e ${files.kubeletCertificate}`);
  });
}
