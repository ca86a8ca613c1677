// Original file: proto/clusteros/v1/member.proto

export type VotingRole = '' | 'leader' | 'voter' | 'learner' | 'observer';
export type VotingRole__Output = VotingRole;
