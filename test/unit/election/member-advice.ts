// Creates membership's reports about members, for the tests of the election.
import type { MemberAdvice } from '../../../src/election/messages.ts';

/** @param clusterId empty for a new node */
export function member(id: string, clusterId: string, rest: Partial<MemberAdvice> = {}): MemberAdvice {
  return {
    id,
    name: `node-${id}`,
    alive: true,
    gone: false,
    machine: '',
    address: `${id}:7443`,
    clusterId,
    clusterSize: clusterId === '' ? 0 : 1,
    isServing: false,
    problem: '',
    weakLink: '',
    clusterVersion: 2,
    formerClusters: [],
    site: '',
    ...rest,
  };
}
