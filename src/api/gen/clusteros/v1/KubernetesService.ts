// Original file: proto/clusteros/v1/kubernetes.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CreateKubeconfigRequest as _clusteros_v1_CreateKubeconfigRequest, CreateKubeconfigRequest__Output as _clusteros_v1_CreateKubeconfigRequest__Output } from '../../clusteros/v1/CreateKubeconfigRequest.ts';
import type { CreateKubeconfigResponse as _clusteros_v1_CreateKubeconfigResponse, CreateKubeconfigResponse__Output as _clusteros_v1_CreateKubeconfigResponse__Output } from '../../clusteros/v1/CreateKubeconfigResponse.ts';
import type { ListDatastoresRequest as _clusteros_v1_ListDatastoresRequest, ListDatastoresRequest__Output as _clusteros_v1_ListDatastoresRequest__Output } from '../../clusteros/v1/ListDatastoresRequest.ts';
import type { ListDatastoresResponse as _clusteros_v1_ListDatastoresResponse, ListDatastoresResponse__Output as _clusteros_v1_ListDatastoresResponse__Output } from '../../clusteros/v1/ListDatastoresResponse.ts';
import type { ListSnapshotsRequest as _clusteros_v1_ListSnapshotsRequest, ListSnapshotsRequest__Output as _clusteros_v1_ListSnapshotsRequest__Output } from '../../clusteros/v1/ListSnapshotsRequest.ts';
import type { ListSnapshotsResponse as _clusteros_v1_ListSnapshotsResponse, ListSnapshotsResponse__Output as _clusteros_v1_ListSnapshotsResponse__Output } from '../../clusteros/v1/ListSnapshotsResponse.ts';
import type { SaveSnapshotRequest as _clusteros_v1_SaveSnapshotRequest, SaveSnapshotRequest__Output as _clusteros_v1_SaveSnapshotRequest__Output } from '../../clusteros/v1/SaveSnapshotRequest.ts';
import type { Snapshot as _clusteros_v1_Snapshot, Snapshot__Output as _clusteros_v1_Snapshot__Output } from '../../clusteros/v1/Snapshot.ts';

export interface KubernetesServiceClient extends grpc.Client {
  CreateKubeconfig(argument: _clusteros_v1_CreateKubeconfigRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateKubeconfigResponse__Output>): grpc.ClientUnaryCall;
  CreateKubeconfig(argument: _clusteros_v1_CreateKubeconfigRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CreateKubeconfigResponse__Output>): grpc.ClientUnaryCall;
  CreateKubeconfig(argument: _clusteros_v1_CreateKubeconfigRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateKubeconfigResponse__Output>): grpc.ClientUnaryCall;
  CreateKubeconfig(argument: _clusteros_v1_CreateKubeconfigRequest, callback: grpc.requestCallback<_clusteros_v1_CreateKubeconfigResponse__Output>): grpc.ClientUnaryCall;
  createKubeconfig(argument: _clusteros_v1_CreateKubeconfigRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateKubeconfigResponse__Output>): grpc.ClientUnaryCall;
  createKubeconfig(argument: _clusteros_v1_CreateKubeconfigRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CreateKubeconfigResponse__Output>): grpc.ClientUnaryCall;
  createKubeconfig(argument: _clusteros_v1_CreateKubeconfigRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CreateKubeconfigResponse__Output>): grpc.ClientUnaryCall;
  createKubeconfig(argument: _clusteros_v1_CreateKubeconfigRequest, callback: grpc.requestCallback<_clusteros_v1_CreateKubeconfigResponse__Output>): grpc.ClientUnaryCall;
  
  ListDatastores(argument: _clusteros_v1_ListDatastoresRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListDatastoresResponse__Output>): grpc.ClientUnaryCall;
  ListDatastores(argument: _clusteros_v1_ListDatastoresRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListDatastoresResponse__Output>): grpc.ClientUnaryCall;
  ListDatastores(argument: _clusteros_v1_ListDatastoresRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListDatastoresResponse__Output>): grpc.ClientUnaryCall;
  ListDatastores(argument: _clusteros_v1_ListDatastoresRequest, callback: grpc.requestCallback<_clusteros_v1_ListDatastoresResponse__Output>): grpc.ClientUnaryCall;
  listDatastores(argument: _clusteros_v1_ListDatastoresRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListDatastoresResponse__Output>): grpc.ClientUnaryCall;
  listDatastores(argument: _clusteros_v1_ListDatastoresRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListDatastoresResponse__Output>): grpc.ClientUnaryCall;
  listDatastores(argument: _clusteros_v1_ListDatastoresRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListDatastoresResponse__Output>): grpc.ClientUnaryCall;
  listDatastores(argument: _clusteros_v1_ListDatastoresRequest, callback: grpc.requestCallback<_clusteros_v1_ListDatastoresResponse__Output>): grpc.ClientUnaryCall;
  
  ListSnapshots(argument: _clusteros_v1_ListSnapshotsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListSnapshotsResponse__Output>): grpc.ClientUnaryCall;
  ListSnapshots(argument: _clusteros_v1_ListSnapshotsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListSnapshotsResponse__Output>): grpc.ClientUnaryCall;
  ListSnapshots(argument: _clusteros_v1_ListSnapshotsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListSnapshotsResponse__Output>): grpc.ClientUnaryCall;
  ListSnapshots(argument: _clusteros_v1_ListSnapshotsRequest, callback: grpc.requestCallback<_clusteros_v1_ListSnapshotsResponse__Output>): grpc.ClientUnaryCall;
  listSnapshots(argument: _clusteros_v1_ListSnapshotsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListSnapshotsResponse__Output>): grpc.ClientUnaryCall;
  listSnapshots(argument: _clusteros_v1_ListSnapshotsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ListSnapshotsResponse__Output>): grpc.ClientUnaryCall;
  listSnapshots(argument: _clusteros_v1_ListSnapshotsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ListSnapshotsResponse__Output>): grpc.ClientUnaryCall;
  listSnapshots(argument: _clusteros_v1_ListSnapshotsRequest, callback: grpc.requestCallback<_clusteros_v1_ListSnapshotsResponse__Output>): grpc.ClientUnaryCall;
  
  SaveSnapshot(argument: _clusteros_v1_SaveSnapshotRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Snapshot__Output>): grpc.ClientUnaryCall;
  SaveSnapshot(argument: _clusteros_v1_SaveSnapshotRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Snapshot__Output>): grpc.ClientUnaryCall;
  SaveSnapshot(argument: _clusteros_v1_SaveSnapshotRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Snapshot__Output>): grpc.ClientUnaryCall;
  SaveSnapshot(argument: _clusteros_v1_SaveSnapshotRequest, callback: grpc.requestCallback<_clusteros_v1_Snapshot__Output>): grpc.ClientUnaryCall;
  saveSnapshot(argument: _clusteros_v1_SaveSnapshotRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Snapshot__Output>): grpc.ClientUnaryCall;
  saveSnapshot(argument: _clusteros_v1_SaveSnapshotRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_Snapshot__Output>): grpc.ClientUnaryCall;
  saveSnapshot(argument: _clusteros_v1_SaveSnapshotRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_Snapshot__Output>): grpc.ClientUnaryCall;
  saveSnapshot(argument: _clusteros_v1_SaveSnapshotRequest, callback: grpc.requestCallback<_clusteros_v1_Snapshot__Output>): grpc.ClientUnaryCall;
  
}

export interface KubernetesServiceHandlers extends grpc.UntypedServiceImplementation {
  CreateKubeconfig: grpc.handleUnaryCall<_clusteros_v1_CreateKubeconfigRequest__Output, _clusteros_v1_CreateKubeconfigResponse>;
  
  ListDatastores: grpc.handleUnaryCall<_clusteros_v1_ListDatastoresRequest__Output, _clusteros_v1_ListDatastoresResponse>;
  
  ListSnapshots: grpc.handleUnaryCall<_clusteros_v1_ListSnapshotsRequest__Output, _clusteros_v1_ListSnapshotsResponse>;
  
  SaveSnapshot: grpc.handleUnaryCall<_clusteros_v1_SaveSnapshotRequest__Output, _clusteros_v1_Snapshot>;
  
}

export interface KubernetesServiceDefinition extends grpc.ServiceDefinition {
  CreateKubeconfig: MethodDefinition<_clusteros_v1_CreateKubeconfigRequest, _clusteros_v1_CreateKubeconfigResponse, _clusteros_v1_CreateKubeconfigRequest__Output, _clusteros_v1_CreateKubeconfigResponse__Output>
  ListDatastores: MethodDefinition<_clusteros_v1_ListDatastoresRequest, _clusteros_v1_ListDatastoresResponse, _clusteros_v1_ListDatastoresRequest__Output, _clusteros_v1_ListDatastoresResponse__Output>
  ListSnapshots: MethodDefinition<_clusteros_v1_ListSnapshotsRequest, _clusteros_v1_ListSnapshotsResponse, _clusteros_v1_ListSnapshotsRequest__Output, _clusteros_v1_ListSnapshotsResponse__Output>
  SaveSnapshot: MethodDefinition<_clusteros_v1_SaveSnapshotRequest, _clusteros_v1_Snapshot, _clusteros_v1_SaveSnapshotRequest__Output, _clusteros_v1_Snapshot__Output>
}
