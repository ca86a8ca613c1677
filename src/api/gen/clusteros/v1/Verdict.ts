// Original file: proto/clusteros/v1/health.proto

export type Verdict = '' | 'healthy' | 'settling' | 'degraded';
export type Verdict__Output = Verdict;
