// Original file: proto/clusteros/v1/cluster.proto

import type { VotingNode as _clusteros_v1_VotingNode, VotingNode__Output as _clusteros_v1_VotingNode__Output } from '../../clusteros/v1/VotingNode.ts';

export interface Voting {
  'wanted'?: (number);
  'nodes'?: readonly (_clusteros_v1_VotingNode)[];
}

export interface Voting__Output {
  'wanted': (number);
  'nodes': (_clusteros_v1_VotingNode__Output)[];
}
