// Tests how ClusterOS parses the node list of slurmctld, and when it drains nodes. slurm.test.ts tests the other changes.
import assert from 'node:assert/strict';
import test from 'node:test';
import { nodesFrom } from '../../../../src/integrations/slurm/commands.ts';
import { keepNodes } from '../../../../src/integrations/slurm/controller/node-states.ts';
import type { ViewNode } from '../../../../src/model/view.ts';
import { MemoryHost } from '../../host/memory-host.ts';
import { clocksAt, operatorDrain, viewNode } from '../../model/views.ts';

test('the node list of scontrol is parsed, even if a reason contains spaces and quotes', () => {
  const text =
    'NodeName=node-b Arch=x86_64 NodeAddr=100.64.0.2 NodeHostName=node-b State=MIXED+DRAIN+DYNAMIC_NORM ThreadsPerCore=1 Partitions=main,fast ' +
    'AvailableFeatures=arch_x86_64,site_east Gres=gpu:nvidia:2 RealMemory=800 CPUSpecList=0-1 Reason=ClusterOS: new "fans" at State=IDLE [root@2026-11-23T21:52:58] Comment=clusteros:abcdef\n' +
    'NodeName=node-a AvailableFeatures=(null) Gres=(null) State=IDLE+DYNAMIC_NORM Comment=mine\n\nNo nodes in the system\n';
  const nothing = {
    features: [],
    partitions: [],
    gres: '',
    cores: 0,
    coresPerCard: 0,
    memoryMib: 0,
    reservedCores: 0,
    scratchMib: 0,
    address: '',
  };
  assert.deepEqual(nodesFrom(text), [
    {
      name: 'node-b',
      words: ['mixed', 'drain', 'dynamic_norm'],
      reason: 'ClusterOS: new "fans" at State=IDLE',
      member: 'abcdef',
      features: ['arch_x86_64', 'site_east'],
      partitions: ['main', 'fast'],
      gres: 'gpu:nvidia:2',
      cores: 0,
      coresPerCard: 0,
      memoryMib: 800,
      reservedCores: 2,
      scratchMib: 0,
      address: '100.64.0.2',
    },
    { name: 'node-a', words: ['idle', 'dynamic_norm'], reason: '', member: '', ...nothing },
  ]);
});

test("a node is drained if its member is drained or left, but not if an operator's own drain is in place", async () => {
  const drained = { drain: operatorDrain('new fans', 0) };
  for (const [member, node, expected] of [
    [drained, 'IDLE', 'ClusterOS: new fans'],
    [drained, 'MIXED+DRAIN Reason=ClusterOS: new fans', undefined],
    [drained, 'MIXED+DRAIN Reason=ClusterOS: x', 'ClusterOS: new fans'],
    [drained, 'MIXED+DRAIN Reason=bad disk', undefined],
    [{ state: 'suspect' }, 'IDLE', undefined],
    [{ state: 'left' }, 'IDLE', 'ClusterOS: the agent was stopped'],
  ] as const satisfies readonly (readonly [Partial<ViewNode>, string, string | undefined])[]) {
    const host = new MemoryHost();
    const stdout = `NodeName=borea State=${node} [root@2026-11-23T21:52:58] Comment=clusteros:b\n`;
    host.programs.set('scontrol', () => ({ stdout }));
    const nodes = [viewNode({ id: 'b', name: 'borea', ...member })];
    await keepNodes(host, { nodes, ...clocksAt(9), settings: {}, assignments: [] });
    const change = expected && `scontrol update nodename=borea state=drain reason=${expected}`;
    assert.deepEqual(host.commands.slice(1), change === undefined ? [] : [change], node);
  }
});
