import type * as grpc from '@grpc/grpc-js';
import type { MessageTypeDefinition } from '@grpc/proto-loader';

import type { CreateKubeconfigRequest as _clusteros_v1_CreateKubeconfigRequest, CreateKubeconfigRequest__Output as _clusteros_v1_CreateKubeconfigRequest__Output } from './clusteros/v1/CreateKubeconfigRequest.ts';
import type { CreateKubeconfigResponse as _clusteros_v1_CreateKubeconfigResponse, CreateKubeconfigResponse__Output as _clusteros_v1_CreateKubeconfigResponse__Output } from './clusteros/v1/CreateKubeconfigResponse.ts';
import type { Datastore as _clusteros_v1_Datastore, Datastore__Output as _clusteros_v1_Datastore__Output } from './clusteros/v1/Datastore.ts';
import type { KubernetesServiceClient as _clusteros_v1_KubernetesServiceClient, KubernetesServiceDefinition as _clusteros_v1_KubernetesServiceDefinition } from './clusteros/v1/KubernetesService.ts';
import type { ListDatastoresRequest as _clusteros_v1_ListDatastoresRequest, ListDatastoresRequest__Output as _clusteros_v1_ListDatastoresRequest__Output } from './clusteros/v1/ListDatastoresRequest.ts';
import type { ListDatastoresResponse as _clusteros_v1_ListDatastoresResponse, ListDatastoresResponse__Output as _clusteros_v1_ListDatastoresResponse__Output } from './clusteros/v1/ListDatastoresResponse.ts';
import type { ListSnapshotsRequest as _clusteros_v1_ListSnapshotsRequest, ListSnapshotsRequest__Output as _clusteros_v1_ListSnapshotsRequest__Output } from './clusteros/v1/ListSnapshotsRequest.ts';
import type { ListSnapshotsResponse as _clusteros_v1_ListSnapshotsResponse, ListSnapshotsResponse__Output as _clusteros_v1_ListSnapshotsResponse__Output } from './clusteros/v1/ListSnapshotsResponse.ts';
import type { SaveSnapshotRequest as _clusteros_v1_SaveSnapshotRequest, SaveSnapshotRequest__Output as _clusteros_v1_SaveSnapshotRequest__Output } from './clusteros/v1/SaveSnapshotRequest.ts';
import type { Snapshot as _clusteros_v1_Snapshot, Snapshot__Output as _clusteros_v1_Snapshot__Output } from './clusteros/v1/Snapshot.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  clusteros: {
    v1: {
      CreateKubeconfigRequest: MessageTypeDefinition<_clusteros_v1_CreateKubeconfigRequest, _clusteros_v1_CreateKubeconfigRequest__Output>
      CreateKubeconfigResponse: MessageTypeDefinition<_clusteros_v1_CreateKubeconfigResponse, _clusteros_v1_CreateKubeconfigResponse__Output>
      Datastore: MessageTypeDefinition<_clusteros_v1_Datastore, _clusteros_v1_Datastore__Output>
      KubernetesService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_KubernetesServiceClient> & { service: _clusteros_v1_KubernetesServiceDefinition }
      ListDatastoresRequest: MessageTypeDefinition<_clusteros_v1_ListDatastoresRequest, _clusteros_v1_ListDatastoresRequest__Output>
      ListDatastoresResponse: MessageTypeDefinition<_clusteros_v1_ListDatastoresResponse, _clusteros_v1_ListDatastoresResponse__Output>
      ListSnapshotsRequest: MessageTypeDefinition<_clusteros_v1_ListSnapshotsRequest, _clusteros_v1_ListSnapshotsRequest__Output>
      ListSnapshotsResponse: MessageTypeDefinition<_clusteros_v1_ListSnapshotsResponse, _clusteros_v1_ListSnapshotsResponse__Output>
      SaveSnapshotRequest: MessageTypeDefinition<_clusteros_v1_SaveSnapshotRequest, _clusteros_v1_SaveSnapshotRequest__Output>
      Snapshot: MessageTypeDefinition<_clusteros_v1_Snapshot, _clusteros_v1_Snapshot__Output>
    }
  }
}

