// Original file: proto/clusteros/v1/cluster.proto

import type { VoterOverride as _clusteros_v1_VoterOverride, VoterOverride__Output as _clusteros_v1_VoterOverride__Output } from '../../clusteros/v1/VoterOverride.ts';

export interface ChangeVotingRequest {
  'member'?: (string);
  'override'?: (_clusteros_v1_VoterOverride);
  'count'?: (number);
  'client'?: (string);
}

export interface ChangeVotingRequest__Output {
  'member': (string);
  'override': (_clusteros_v1_VoterOverride__Output);
  'count': (number);
  'client': (string);
}
