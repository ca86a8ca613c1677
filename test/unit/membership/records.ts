// Creates signed member records for the tests.
import { claimText } from '../../../src/membership/claim-codec.ts';
import type { Accusation, CarriedRecord, Claim } from '../../../src/membership/member.ts';
import { sealOf } from '../../simulation/seal.ts';

export const idOf = (number: number) => number.toString(16).padStart(32, '0');
export function claimOf(id: string, change: Partial<Claim> = {}): Claim {
  return {
    id,
    epoch: 1,
    boot: 'b',
    incarnation: 1,
    state: 'alive',
    name: `n-${id.slice(-4)}`,
    address: '100.64.0.9:7443',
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
    lossy: [],
    ...change,
  };
}

export function carried(
  claim: Claim,
  accusations: readonly Accusation[] = [],
  signer = claim.id,
): CarriedRecord {
  const body = claimText(claim);
  return { signed: { body, publicKey: signer, signature: sealOf(signer).sign(body) }, accusations };
}
