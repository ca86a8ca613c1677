// Original file: proto/clusteros/v1/cluster.proto

import type { VotingRole as _clusteros_v1_VotingRole, VotingRole__Output as _clusteros_v1_VotingRole__Output } from '../../clusteros/v1/VotingRole.ts';
import type { VoterOverride as _clusteros_v1_VoterOverride, VoterOverride__Output as _clusteros_v1_VoterOverride__Output } from '../../clusteros/v1/VoterOverride.ts';

export interface VotingNode {
  'id'?: (string);
  'name'?: (string);
  'role'?: (_clusteros_v1_VotingRole);
  'override'?: (_clusteros_v1_VoterOverride);
  'why'?: (string);
}

export interface VotingNode__Output {
  'id': (string);
  'name': (string);
  'role': (_clusteros_v1_VotingRole__Output);
  'override': (_clusteros_v1_VoterOverride__Output);
  'why': (string);
}
