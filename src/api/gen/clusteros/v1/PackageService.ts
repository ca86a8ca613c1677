// Original file: proto/clusteros/v1/package.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AddPackagesRequest as _clusteros_v1_AddPackagesRequest, AddPackagesRequest__Output as _clusteros_v1_AddPackagesRequest__Output } from '../../clusteros/v1/AddPackagesRequest.ts';
import type { ConfigChange as _clusteros_v1_ConfigChange, ConfigChange__Output as _clusteros_v1_ConfigChange__Output } from '../../clusteros/v1/ConfigChange.ts';
import type { ListPackagesRequest as _clusteros_v1_ListPackagesRequest, ListPackagesRequest__Output as _clusteros_v1_ListPackagesRequest__Output } from '../../clusteros/v1/ListPackagesRequest.ts';
import type { ListPackagesResponse as _clusteros_v1_ListPackagesResponse, ListPackagesResponse__Output as _clusteros_v1_ListPackagesResponse__Output } from '../../clusteros/v1/ListPackagesResponse.ts';
import type { RemovePackagesRequest as _clusteros_v1_RemovePackagesRequest, RemovePackagesRequest__Output as _clusteros_v1_RemovePackagesRequest__Output } from '../../clusteros/v1/RemovePackagesRequest.ts';

export interface PackageServiceClient extends grpc.Client {
  AddPackages(argument: _clusteros_v1_AddPackagesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  AddPackages(argument: _clusteros_v1_AddPackagesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  AddPackages(argument: _clusteros_v1_AddPackagesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  AddPackages(argument: _clusteros_v1_AddPackagesRequest, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  addPackages(argument: _clusteros_v1_AddPackagesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  addPackages(argument: _clusteros_v1_AddPackagesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  addPackages(argument: _clusteros_v1_AddPackagesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  addPackages(argument: _clusteros_v1_AddPackagesRequest, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  
  ListPackages(argument: _clusteros_v1_ListPackagesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListPackagesResponse__Output>): grpc.ClientUnaryCall;
  ListPackages(argument: _clusteros_v1_ListPackagesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListPackagesResponse__Output>): grpc.ClientUnaryCall;
  ListPackages(argument: _clusteros_v1_ListPackagesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListPackagesResponse__Output>): grpc.ClientUnaryCall;
  ListPackages(argument: _clusteros_v1_ListPackagesRequest, callback: grpc.requestCallback<_clusteros_v1_ListPackagesResponse__Output>): grpc.ClientUnaryCall;
  listPackages(argument: _clusteros_v1_ListPackagesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListPackagesResponse__Output>): grpc.ClientUnaryCall;
  listPackages(argument: _clusteros_v1_ListPackagesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListPackagesResponse__Output>): grpc.ClientUnaryCall;
  listPackages(argument: _clusteros_v1_ListPackagesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListPackagesResponse__Output>): grpc.ClientUnaryCall;
  listPackages(argument: _clusteros_v1_ListPackagesRequest, callback: grpc.requestCallback<_clusteros_v1_ListPackagesResponse__Output>): grpc.ClientUnaryCall;
  
  RemovePackages(argument: _clusteros_v1_RemovePackagesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  RemovePackages(argument: _clusteros_v1_RemovePackagesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  RemovePackages(argument: _clusteros_v1_RemovePackagesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  RemovePackages(argument: _clusteros_v1_RemovePackagesRequest, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  removePackages(argument: _clusteros_v1_RemovePackagesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  removePackages(argument: _clusteros_v1_RemovePackagesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  removePackages(argument: _clusteros_v1_RemovePackagesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  removePackages(argument: _clusteros_v1_RemovePackagesRequest, callback: grpc.requestCallback<_clusteros_v1_ConfigChange__Output>): grpc.ClientUnaryCall;
  
}

export interface PackageServiceHandlers extends grpc.UntypedServiceImplementation {
  AddPackages: grpc.handleUnaryCall<_clusteros_v1_AddPackagesRequest__Output, _clusteros_v1_ConfigChange>;
  
  ListPackages: grpc.handleUnaryCall<_clusteros_v1_ListPackagesRequest__Output, _clusteros_v1_ListPackagesResponse>;
  
  RemovePackages: grpc.handleUnaryCall<_clusteros_v1_RemovePackagesRequest__Output, _clusteros_v1_ConfigChange>;
  
}

export interface PackageServiceDefinition extends grpc.ServiceDefinition {
  AddPackages: MethodDefinition<_clusteros_v1_AddPackagesRequest, _clusteros_v1_ConfigChange, _clusteros_v1_AddPackagesRequest__Output, _clusteros_v1_ConfigChange__Output>
  ListPackages: MethodDefinition<_clusteros_v1_ListPackagesRequest, _clusteros_v1_ListPackagesResponse, _clusteros_v1_ListPackagesRequest__Output, _clusteros_v1_ListPackagesResponse__Output>
  RemovePackages: MethodDefinition<_clusteros_v1_RemovePackagesRequest, _clusteros_v1_ConfigChange, _clusteros_v1_RemovePackagesRequest__Output, _clusteros_v1_ConfigChange__Output>
}
