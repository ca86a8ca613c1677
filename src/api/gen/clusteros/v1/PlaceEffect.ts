// Original file: proto/clusteros/v1/config.proto

export type PlaceEffect = '' | 'move' | 'copy' | 'restore' | 'reown' | 'keep' | 'skip';
export type PlaceEffect__Output = PlaceEffect;
