// Original file: proto/clusteros/v1/package.proto


export interface ListPackagesRequest {
}

export interface ListPackagesRequest__Output {
}
