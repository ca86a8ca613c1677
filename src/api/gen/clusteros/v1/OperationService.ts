// Original file: proto/clusteros/v1/operation.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CancelOperationRequest as _clusteros_v1_CancelOperationRequest, CancelOperationRequest__Output as _clusteros_v1_CancelOperationRequest__Output } from '../../clusteros/v1/CancelOperationRequest.ts';
import type { CancelOperationResponse as _clusteros_v1_CancelOperationResponse, CancelOperationResponse__Output as _clusteros_v1_CancelOperationResponse__Output } from '../../clusteros/v1/CancelOperationResponse.ts';
import type { ListOperationsRequest as _clusteros_v1_ListOperationsRequest, ListOperationsRequest__Output as _clusteros_v1_ListOperationsRequest__Output } from '../../clusteros/v1/ListOperationsRequest.ts';
import type { OperationList as _clusteros_v1_OperationList, OperationList__Output as _clusteros_v1_OperationList__Output } from '../../clusteros/v1/OperationList.ts';
import type { WatchOperationsRequest as _clusteros_v1_WatchOperationsRequest, WatchOperationsRequest__Output as _clusteros_v1_WatchOperationsRequest__Output } from '../../clusteros/v1/WatchOperationsRequest.ts';

export interface OperationServiceClient extends grpc.Client {
  CancelOperation(argument: _clusteros_v1_CancelOperationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CancelOperationResponse__Output>): grpc.ClientUnaryCall;
  CancelOperation(argument: _clusteros_v1_CancelOperationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CancelOperationResponse__Output>): grpc.ClientUnaryCall;
  CancelOperation(argument: _clusteros_v1_CancelOperationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CancelOperationResponse__Output>): grpc.ClientUnaryCall;
  CancelOperation(argument: _clusteros_v1_CancelOperationRequest, callback: grpc.requestCallback<_clusteros_v1_CancelOperationResponse__Output>): grpc.ClientUnaryCall;
  cancelOperation(argument: _clusteros_v1_CancelOperationRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CancelOperationResponse__Output>): grpc.ClientUnaryCall;
  cancelOperation(argument: _clusteros_v1_CancelOperationRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CancelOperationResponse__Output>): grpc.ClientUnaryCall;
  cancelOperation(argument: _clusteros_v1_CancelOperationRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CancelOperationResponse__Output>): grpc.ClientUnaryCall;
  cancelOperation(argument: _clusteros_v1_CancelOperationRequest, callback: grpc.requestCallback<_clusteros_v1_CancelOperationResponse__Output>): grpc.ClientUnaryCall;
  
  ListOperations(argument: _clusteros_v1_ListOperationsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_OperationList__Output>): grpc.ClientUnaryCall;
  ListOperations(argument: _clusteros_v1_ListOperationsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_OperationList__Output>): grpc.ClientUnaryCall;
  ListOperations(argument: _clusteros_v1_ListOperationsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_OperationList__Output>): grpc.ClientUnaryCall;
  ListOperations(argument: _clusteros_v1_ListOperationsRequest, callback: grpc.requestCallback<_clusteros_v1_OperationList__Output>): grpc.ClientUnaryCall;
  listOperations(argument: _clusteros_v1_ListOperationsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_OperationList__Output>): grpc.ClientUnaryCall;
  listOperations(argument: _clusteros_v1_ListOperationsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_OperationList__Output>): grpc.ClientUnaryCall;
  listOperations(argument: _clusteros_v1_ListOperationsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_OperationList__Output>): grpc.ClientUnaryCall;
  listOperations(argument: _clusteros_v1_ListOperationsRequest, callback: grpc.requestCallback<_clusteros_v1_OperationList__Output>): grpc.ClientUnaryCall;
  
  WatchOperations(argument: _clusteros_v1_WatchOperationsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_OperationList__Output>;
  WatchOperations(argument: _clusteros_v1_WatchOperationsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_OperationList__Output>;
  watchOperations(argument: _clusteros_v1_WatchOperationsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_OperationList__Output>;
  watchOperations(argument: _clusteros_v1_WatchOperationsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_OperationList__Output>;
  
}

export interface OperationServiceHandlers extends grpc.UntypedServiceImplementation {
  CancelOperation: grpc.handleUnaryCall<_clusteros_v1_CancelOperationRequest__Output, _clusteros_v1_CancelOperationResponse>;
  
  ListOperations: grpc.handleUnaryCall<_clusteros_v1_ListOperationsRequest__Output, _clusteros_v1_OperationList>;
  
  WatchOperations: grpc.handleServerStreamingCall<_clusteros_v1_WatchOperationsRequest__Output, _clusteros_v1_OperationList>;
  
}

export interface OperationServiceDefinition extends grpc.ServiceDefinition {
  CancelOperation: MethodDefinition<_clusteros_v1_CancelOperationRequest, _clusteros_v1_CancelOperationResponse, _clusteros_v1_CancelOperationRequest__Output, _clusteros_v1_CancelOperationResponse__Output>
  ListOperations: MethodDefinition<_clusteros_v1_ListOperationsRequest, _clusteros_v1_OperationList, _clusteros_v1_ListOperationsRequest__Output, _clusteros_v1_OperationList__Output>
  WatchOperations: MethodDefinition<_clusteros_v1_WatchOperationsRequest, _clusteros_v1_OperationList, _clusteros_v1_WatchOperationsRequest__Output, _clusteros_v1_OperationList__Output>
}
