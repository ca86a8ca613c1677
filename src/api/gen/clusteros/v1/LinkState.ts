// Original file: proto/clusteros/v1/types.proto

export type LinkState = '' | 'up' | 'lossy' | 'silent' | 'unwatched' | 'unknown';
export type LinkState__Output = LinkState;
