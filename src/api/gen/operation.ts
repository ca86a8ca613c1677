import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { CancelOperationRequest as _clusteros_v1_CancelOperationRequest, CancelOperationRequest__Output as _clusteros_v1_CancelOperationRequest__Output } from './clusteros/v1/CancelOperationRequest.ts';
import type { CancelOperationResponse as _clusteros_v1_CancelOperationResponse, CancelOperationResponse__Output as _clusteros_v1_CancelOperationResponse__Output } from './clusteros/v1/CancelOperationResponse.ts';
import type { ListOperationsRequest as _clusteros_v1_ListOperationsRequest, ListOperationsRequest__Output as _clusteros_v1_ListOperationsRequest__Output } from './clusteros/v1/ListOperationsRequest.ts';
import type { Operation as _clusteros_v1_Operation, Operation__Output as _clusteros_v1_Operation__Output } from './clusteros/v1/Operation.ts';
import type { OperationList as _clusteros_v1_OperationList, OperationList__Output as _clusteros_v1_OperationList__Output } from './clusteros/v1/OperationList.ts';
import type { OperationServiceClient as _clusteros_v1_OperationServiceClient, OperationServiceDefinition as _clusteros_v1_OperationServiceDefinition } from './clusteros/v1/OperationService.ts';
import type { OperationStep as _clusteros_v1_OperationStep, OperationStep__Output as _clusteros_v1_OperationStep__Output } from './clusteros/v1/OperationStep.ts';
import type { WatchOperationsRequest as _clusteros_v1_WatchOperationsRequest, WatchOperationsRequest__Output as _clusteros_v1_WatchOperationsRequest__Output } from './clusteros/v1/WatchOperationsRequest.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  clusteros: {
    v1: {
      CancelOperationRequest: MessageTypeDefinition<_clusteros_v1_CancelOperationRequest, _clusteros_v1_CancelOperationRequest__Output>
      CancelOperationResponse: MessageTypeDefinition<_clusteros_v1_CancelOperationResponse, _clusteros_v1_CancelOperationResponse__Output>
      ListOperationsRequest: MessageTypeDefinition<_clusteros_v1_ListOperationsRequest, _clusteros_v1_ListOperationsRequest__Output>
      Operation: MessageTypeDefinition<_clusteros_v1_Operation, _clusteros_v1_Operation__Output>
      OperationKind: EnumTypeDefinition
      OperationList: MessageTypeDefinition<_clusteros_v1_OperationList, _clusteros_v1_OperationList__Output>
      OperationService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_OperationServiceClient> & { service: _clusteros_v1_OperationServiceDefinition }
      OperationStep: MessageTypeDefinition<_clusteros_v1_OperationStep, _clusteros_v1_OperationStep__Output>
      Outcome: EnumTypeDefinition
      StepState: EnumTypeDefinition
      WatchOperationsRequest: MessageTypeDefinition<_clusteros_v1_WatchOperationsRequest, _clusteros_v1_WatchOperationsRequest__Output>
    }
  }
}

