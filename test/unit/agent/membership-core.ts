// The real membership core of one node, without a network.
import { Membership } from '../../../src/membership/membership.ts';
import type { SavedRecord } from '../../../src/membership/table-store.ts';
import { sealOf } from '../../simulation/seal.ts';

export function membershipCore(id: string, name: string, known: readonly SavedRecord[] = []): Membership {
  return new Membership({
    id,
    epoch: 1,
    boot: 'b',
    known,
    seal: sealOf(id),
    random: Math.random,
    nowMs: 0,
    description: {
      name,
      address: `${name}:7443`,
      version: '1',
      clusterId: '',
      clusterSize: 0,
      capabilities: [],
      facts: {},
      tags: {},
      services: [],
      clusterVersion: 1,
      problems: [],
      formerClusters: [],
    },
  });
}
