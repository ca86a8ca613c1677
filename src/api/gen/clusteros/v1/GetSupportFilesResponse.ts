// Original file: proto/clusteros/v1/console.proto


export interface GetSupportFilesResponse {
  'files'?: ({[key: string]: string});
}

export interface GetSupportFilesResponse__Output {
  'files': ({[key: string]: string});
}
