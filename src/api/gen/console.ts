import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { ConsoleServiceClient as _clusteros_v1_ConsoleServiceClient, ConsoleServiceDefinition as _clusteros_v1_ConsoleServiceDefinition } from './clusteros/v1/ConsoleService.ts';
import type { GetRunResultRequest as _clusteros_v1_GetRunResultRequest, GetRunResultRequest__Output as _clusteros_v1_GetRunResultRequest__Output } from './clusteros/v1/GetRunResultRequest.ts';
import type { GetRunResultResponse as _clusteros_v1_GetRunResultResponse, GetRunResultResponse__Output as _clusteros_v1_GetRunResultResponse__Output } from './clusteros/v1/GetRunResultResponse.ts';
import type { GetSupportFilesRequest as _clusteros_v1_GetSupportFilesRequest, GetSupportFilesRequest__Output as _clusteros_v1_GetSupportFilesRequest__Output } from './clusteros/v1/GetSupportFilesRequest.ts';
import type { GetSupportFilesResponse as _clusteros_v1_GetSupportFilesResponse, GetSupportFilesResponse__Output as _clusteros_v1_GetSupportFilesResponse__Output } from './clusteros/v1/GetSupportFilesResponse.ts';
import type { ReadLogRequest as _clusteros_v1_ReadLogRequest, ReadLogRequest__Output as _clusteros_v1_ReadLogRequest__Output } from './clusteros/v1/ReadLogRequest.ts';
import type { ReadLogResponse as _clusteros_v1_ReadLogResponse, ReadLogResponse__Output as _clusteros_v1_ReadLogResponse__Output } from './clusteros/v1/ReadLogResponse.ts';
import type { StartRunRequest as _clusteros_v1_StartRunRequest, StartRunRequest__Output as _clusteros_v1_StartRunRequest__Output } from './clusteros/v1/StartRunRequest.ts';
import type { StartRunResponse as _clusteros_v1_StartRunResponse, StartRunResponse__Output as _clusteros_v1_StartRunResponse__Output } from './clusteros/v1/StartRunResponse.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  clusteros: {
    v1: {
      ConsoleService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_ConsoleServiceClient> & { service: _clusteros_v1_ConsoleServiceDefinition }
      GetRunResultRequest: MessageTypeDefinition<_clusteros_v1_GetRunResultRequest, _clusteros_v1_GetRunResultRequest__Output>
      GetRunResultResponse: MessageTypeDefinition<_clusteros_v1_GetRunResultResponse, _clusteros_v1_GetRunResultResponse__Output>
      GetSupportFilesRequest: MessageTypeDefinition<_clusteros_v1_GetSupportFilesRequest, _clusteros_v1_GetSupportFilesRequest__Output>
      GetSupportFilesResponse: MessageTypeDefinition<_clusteros_v1_GetSupportFilesResponse, _clusteros_v1_GetSupportFilesResponse__Output>
      ReadLogRequest: MessageTypeDefinition<_clusteros_v1_ReadLogRequest, _clusteros_v1_ReadLogRequest__Output>
      ReadLogResponse: MessageTypeDefinition<_clusteros_v1_ReadLogResponse, _clusteros_v1_ReadLogResponse__Output>
      StartRunRequest: MessageTypeDefinition<_clusteros_v1_StartRunRequest, _clusteros_v1_StartRunRequest__Output>
      StartRunResponse: MessageTypeDefinition<_clusteros_v1_StartRunResponse, _clusteros_v1_StartRunResponse__Output>
    }
  }
}

