// Original file: proto/clusteros/v1/peer.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { DescribeClusterReply as _clusteros_v1_DescribeClusterReply, DescribeClusterReply__Output as _clusteros_v1_DescribeClusterReply__Output } from '../../clusteros/v1/DescribeClusterReply.ts';
import type { DescribeClusterRequest as _clusteros_v1_DescribeClusterRequest, DescribeClusterRequest__Output as _clusteros_v1_DescribeClusterRequest__Output } from '../../clusteros/v1/DescribeClusterRequest.ts';
import type { FetchKeyReply as _clusteros_v1_FetchKeyReply, FetchKeyReply__Output as _clusteros_v1_FetchKeyReply__Output } from '../../clusteros/v1/FetchKeyReply.ts';
import type { FetchKeyRequest as _clusteros_v1_FetchKeyRequest, FetchKeyRequest__Output as _clusteros_v1_FetchKeyRequest__Output } from '../../clusteros/v1/FetchKeyRequest.ts';

export interface KeyServiceClient extends grpc.Client {
  DescribeCluster(argument: _clusteros_v1_DescribeClusterRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_DescribeClusterReply__Output>): grpc.ClientUnaryCall;
  DescribeCluster(argument: _clusteros_v1_DescribeClusterRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_DescribeClusterReply__Output>): grpc.ClientUnaryCall;
  DescribeCluster(argument: _clusteros_v1_DescribeClusterRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_DescribeClusterReply__Output>): grpc.ClientUnaryCall;
  DescribeCluster(argument: _clusteros_v1_DescribeClusterRequest, callback: grpc.requestCallback<_clusteros_v1_DescribeClusterReply__Output>): grpc.ClientUnaryCall;
  describeCluster(argument: _clusteros_v1_DescribeClusterRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_DescribeClusterReply__Output>): grpc.ClientUnaryCall;
  describeCluster(argument: _clusteros_v1_DescribeClusterRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_DescribeClusterReply__Output>): grpc.ClientUnaryCall;
  describeCluster(argument: _clusteros_v1_DescribeClusterRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_DescribeClusterReply__Output>): grpc.ClientUnaryCall;
  describeCluster(argument: _clusteros_v1_DescribeClusterRequest, callback: grpc.requestCallback<_clusteros_v1_DescribeClusterReply__Output>): grpc.ClientUnaryCall;
  
  FetchKey(argument: _clusteros_v1_FetchKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_FetchKeyReply__Output>): grpc.ClientUnaryCall;
  FetchKey(argument: _clusteros_v1_FetchKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_FetchKeyReply__Output>): grpc.ClientUnaryCall;
  FetchKey(argument: _clusteros_v1_FetchKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_FetchKeyReply__Output>): grpc.ClientUnaryCall;
  FetchKey(argument: _clusteros_v1_FetchKeyRequest, callback: grpc.requestCallback<_clusteros_v1_FetchKeyReply__Output>): grpc.ClientUnaryCall;
  fetchKey(argument: _clusteros_v1_FetchKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_FetchKeyReply__Output>): grpc.ClientUnaryCall;
  fetchKey(argument: _clusteros_v1_FetchKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_FetchKeyReply__Output>): grpc.ClientUnaryCall;
  fetchKey(argument: _clusteros_v1_FetchKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_FetchKeyReply__Output>): grpc.ClientUnaryCall;
  fetchKey(argument: _clusteros_v1_FetchKeyRequest, callback: grpc.requestCallback<_clusteros_v1_FetchKeyReply__Output>): grpc.ClientUnaryCall;
  
}

export interface KeyServiceHandlers extends grpc.UntypedServiceImplementation {
  DescribeCluster: grpc.handleUnaryCall<_clusteros_v1_DescribeClusterRequest__Output, _clusteros_v1_DescribeClusterReply>;
  
  FetchKey: grpc.handleUnaryCall<_clusteros_v1_FetchKeyRequest__Output, _clusteros_v1_FetchKeyReply>;
  
}

export interface KeyServiceDefinition extends grpc.ServiceDefinition {
  DescribeCluster: MethodDefinition<_clusteros_v1_DescribeClusterRequest, _clusteros_v1_DescribeClusterReply, _clusteros_v1_DescribeClusterRequest__Output, _clusteros_v1_DescribeClusterReply__Output>
  FetchKey: MethodDefinition<_clusteros_v1_FetchKeyRequest, _clusteros_v1_FetchKeyReply, _clusteros_v1_FetchKeyRequest__Output, _clusteros_v1_FetchKeyReply__Output>
}
