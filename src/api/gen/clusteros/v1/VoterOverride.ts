// Original file: proto/clusteros/v1/cluster.proto

export type VoterOverride = '' | 'always' | 'never' | 'none';
export type VoterOverride__Output = VoterOverride;
