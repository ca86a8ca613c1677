// Runs the Kubernetes suite on the in-memory fake that simulations use. test/faults/k3s/contracts.rows.ts runs it on a real k3s cluster.
import { stringify } from 'yaml';
import { files } from '../../../src/integrations/k3s/names.ts';
import { MemoryK3s } from '../integrations/k3s/memory-k3s.ts';
import { clientOn } from '../integrations/k3s/memory-kube.ts';
import { authorityText, hashOf } from '../integrations/k3s/memory-process.ts';
import { kubeSuite } from './kube.suite.ts';

const kinds = { replica: 'movable', bare: 'bare', daemon: 'bound', static: 'bound', ended: 'ended' } as const;

kubeSuite('in memory', async () => {
  let nowMs = 1_000_000;
  const k3s = new MemoryK3s(() => nowMs);
  const { kube, etcd } = k3s;
  /** Starts k3s with these settings, and waits until it has joined. */
  const start = (kind: 'server' | 'agent', name: string, ip: string, token: string, settings: object) => {
    const machine = k3s.add(name, ip);
    const config = { 'node-name': name, 'node-ip': ip, 'token-file': '/token', ...settings };
    machine.host.put(files.config, stringify(config));
    machine.host.put('/token', token);
    k3s.begin(machine, kind, '/run/k3s.pid');
    for (let second = 0; second < 10; second++) {
      nowMs += 1000;
      k3s.advance();
    }
    return machine;
  };
  const first = start('server', 'first', '100.64.0.1', 'secret', { 'cluster-init': true });
  const server = 'https://100.64.0.1:6443';
  const joinToken = `K10${hashOf(authorityText(1))}::server:secret`;
  const second = start('server', 'other', '100.64.0.2', joinToken, { server });
  const create = ['token', 'create', '--ttl', '15m', '--description', 'clusteros: agent'];
  const { stdout: token } = await first.host.run('k3s', create);
  const worker = start('agent', 'agent', '100.64.0.3', token, { server });
  return {
    kube: clientOn(k3s, first),
    server: first.name,
    second: second.name,
    worker: worker.name,
    async addPod(name, what, budget) {
      kube.addPod({ name, node: worker.name, kind: kinds[what], ...(budget !== undefined && { budget }) });
      return name;
    },
    allow: async budget => void kube.budgets.set(budget, 1),
    knows: async node => kube.passwords.has(node),
    addMember: async as => etcd.addSilent(nowMs, as === 'learner'),
    async silence() {
      k3s.kill(worker);
      nowMs += 60_000;
    },
    loseMajority: async () => k3s.kill(second),
    loseAll: async () => k3s.kill(first),
    dispose: async () => {},
  };
});
