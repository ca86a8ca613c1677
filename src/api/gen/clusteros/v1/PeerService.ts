// Original file: proto/clusteros/v1/peer.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { ConfirmReply as _clusteros_v1_ConfirmReply, ConfirmReply__Output as _clusteros_v1_ConfirmReply__Output } from '../../clusteros/v1/ConfirmReply.ts';
import type { ConfirmRequest as _clusteros_v1_ConfirmRequest, ConfirmRequest__Output as _clusteros_v1_ConfirmRequest__Output } from '../../clusteros/v1/ConfirmRequest.ts';
import type { ContentPiece as _clusteros_v1_ContentPiece, ContentPiece__Output as _clusteros_v1_ContentPiece__Output } from '../../clusteros/v1/ContentPiece.ts';
import type { CounterpartReply as _clusteros_v1_CounterpartReply, CounterpartReply__Output as _clusteros_v1_CounterpartReply__Output } from '../../clusteros/v1/CounterpartReply.ts';
import type { CounterpartRequest as _clusteros_v1_CounterpartRequest, CounterpartRequest__Output as _clusteros_v1_CounterpartRequest__Output } from '../../clusteros/v1/CounterpartRequest.ts';
import type { DecideReply as _clusteros_v1_DecideReply, DecideReply__Output as _clusteros_v1_DecideReply__Output } from '../../clusteros/v1/DecideReply.ts';
import type { DecideRequest as _clusteros_v1_DecideRequest, DecideRequest__Output as _clusteros_v1_DecideRequest__Output } from '../../clusteros/v1/DecideRequest.ts';
import type { DescribeCopyReply as _clusteros_v1_DescribeCopyReply, DescribeCopyReply__Output as _clusteros_v1_DescribeCopyReply__Output } from '../../clusteros/v1/DescribeCopyReply.ts';
import type { DescribeCopyRequest as _clusteros_v1_DescribeCopyRequest, DescribeCopyRequest__Output as _clusteros_v1_DescribeCopyRequest__Output } from '../../clusteros/v1/DescribeCopyRequest.ts';
import type { ExpectKeyReply as _clusteros_v1_ExpectKeyReply, ExpectKeyReply__Output as _clusteros_v1_ExpectKeyReply__Output } from '../../clusteros/v1/ExpectKeyReply.ts';
import type { ExpectKeyRequest as _clusteros_v1_ExpectKeyRequest, ExpectKeyRequest__Output as _clusteros_v1_ExpectKeyRequest__Output } from '../../clusteros/v1/ExpectKeyRequest.ts';
import type { FetchContentsRequest as _clusteros_v1_FetchContentsRequest, FetchContentsRequest__Output as _clusteros_v1_FetchContentsRequest__Output } from '../../clusteros/v1/FetchContentsRequest.ts';
import type { FetchManifestRequest as _clusteros_v1_FetchManifestRequest, FetchManifestRequest__Output as _clusteros_v1_FetchManifestRequest__Output } from '../../clusteros/v1/FetchManifestRequest.ts';
import type { Frame as _clusteros_v1_Frame, Frame__Output as _clusteros_v1_Frame__Output } from '../../clusteros/v1/Frame.ts';
import type { HandOverReply as _clusteros_v1_HandOverReply, HandOverReply__Output as _clusteros_v1_HandOverReply__Output } from '../../clusteros/v1/HandOverReply.ts';
import type { HandOverRequest as _clusteros_v1_HandOverRequest, HandOverRequest__Output as _clusteros_v1_HandOverRequest__Output } from '../../clusteros/v1/HandOverRequest.ts';
import type { LinksReply as _clusteros_v1_LinksReply, LinksReply__Output as _clusteros_v1_LinksReply__Output } from '../../clusteros/v1/LinksReply.ts';
import type { LinksRequest as _clusteros_v1_LinksRequest, LinksRequest__Output as _clusteros_v1_LinksRequest__Output } from '../../clusteros/v1/LinksRequest.ts';
import type { ManifestPart as _clusteros_v1_ManifestPart, ManifestPart__Output as _clusteros_v1_ManifestPart__Output } from '../../clusteros/v1/ManifestPart.ts';
import type { RecordVersionReply as _clusteros_v1_RecordVersionReply, RecordVersionReply__Output as _clusteros_v1_RecordVersionReply__Output } from '../../clusteros/v1/RecordVersionReply.ts';
import type { RecordVersionRequest as _clusteros_v1_RecordVersionRequest, RecordVersionRequest__Output as _clusteros_v1_RecordVersionRequest__Output } from '../../clusteros/v1/RecordVersionRequest.ts';
import type { UsageReply as _clusteros_v1_UsageReply, UsageReply__Output as _clusteros_v1_UsageReply__Output } from '../../clusteros/v1/UsageReply.ts';
import type { UsageRequest as _clusteros_v1_UsageRequest, UsageRequest__Output as _clusteros_v1_UsageRequest__Output } from '../../clusteros/v1/UsageRequest.ts';

export interface PeerServiceClient extends grpc.Client {
  Confirm(argument: _clusteros_v1_ConfirmRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfirmReply__Output>): grpc.ClientUnaryCall;
  Confirm(argument: _clusteros_v1_ConfirmRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ConfirmReply__Output>): grpc.ClientUnaryCall;
  Confirm(argument: _clusteros_v1_ConfirmRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfirmReply__Output>): grpc.ClientUnaryCall;
  Confirm(argument: _clusteros_v1_ConfirmRequest, callback: grpc.requestCallback<_clusteros_v1_ConfirmReply__Output>): grpc.ClientUnaryCall;
  confirm(argument: _clusteros_v1_ConfirmRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfirmReply__Output>): grpc.ClientUnaryCall;
  confirm(argument: _clusteros_v1_ConfirmRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ConfirmReply__Output>): grpc.ClientUnaryCall;
  confirm(argument: _clusteros_v1_ConfirmRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ConfirmReply__Output>): grpc.ClientUnaryCall;
  confirm(argument: _clusteros_v1_ConfirmRequest, callback: grpc.requestCallback<_clusteros_v1_ConfirmReply__Output>): grpc.ClientUnaryCall;
  
  Counterpart(argument: _clusteros_v1_CounterpartRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CounterpartReply__Output>): grpc.ClientUnaryCall;
  Counterpart(argument: _clusteros_v1_CounterpartRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CounterpartReply__Output>): grpc.ClientUnaryCall;
  Counterpart(argument: _clusteros_v1_CounterpartRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CounterpartReply__Output>): grpc.ClientUnaryCall;
  Counterpart(argument: _clusteros_v1_CounterpartRequest, callback: grpc.requestCallback<_clusteros_v1_CounterpartReply__Output>): grpc.ClientUnaryCall;
  counterpart(argument: _clusteros_v1_CounterpartRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CounterpartReply__Output>): grpc.ClientUnaryCall;
  counterpart(argument: _clusteros_v1_CounterpartRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_CounterpartReply__Output>): grpc.ClientUnaryCall;
  counterpart(argument: _clusteros_v1_CounterpartRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_CounterpartReply__Output>): grpc.ClientUnaryCall;
  counterpart(argument: _clusteros_v1_CounterpartRequest, callback: grpc.requestCallback<_clusteros_v1_CounterpartReply__Output>): grpc.ClientUnaryCall;
  
  Decide(argument: _clusteros_v1_DecideRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_DecideReply__Output>): grpc.ClientUnaryCall;
  Decide(argument: _clusteros_v1_DecideRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_DecideReply__Output>): grpc.ClientUnaryCall;
  Decide(argument: _clusteros_v1_DecideRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_DecideReply__Output>): grpc.ClientUnaryCall;
  Decide(argument: _clusteros_v1_DecideRequest, callback: grpc.requestCallback<_clusteros_v1_DecideReply__Output>): grpc.ClientUnaryCall;
  decide(argument: _clusteros_v1_DecideRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_DecideReply__Output>): grpc.ClientUnaryCall;
  decide(argument: _clusteros_v1_DecideRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_DecideReply__Output>): grpc.ClientUnaryCall;
  decide(argument: _clusteros_v1_DecideRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_DecideReply__Output>): grpc.ClientUnaryCall;
  decide(argument: _clusteros_v1_DecideRequest, callback: grpc.requestCallback<_clusteros_v1_DecideReply__Output>): grpc.ClientUnaryCall;
  
  DescribeCopy(argument: _clusteros_v1_DescribeCopyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_DescribeCopyReply__Output>): grpc.ClientUnaryCall;
  DescribeCopy(argument: _clusteros_v1_DescribeCopyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_DescribeCopyReply__Output>): grpc.ClientUnaryCall;
  DescribeCopy(argument: _clusteros_v1_DescribeCopyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_DescribeCopyReply__Output>): grpc.ClientUnaryCall;
  DescribeCopy(argument: _clusteros_v1_DescribeCopyRequest, callback: grpc.requestCallback<_clusteros_v1_DescribeCopyReply__Output>): grpc.ClientUnaryCall;
  describeCopy(argument: _clusteros_v1_DescribeCopyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_DescribeCopyReply__Output>): grpc.ClientUnaryCall;
  describeCopy(argument: _clusteros_v1_DescribeCopyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_DescribeCopyReply__Output>): grpc.ClientUnaryCall;
  describeCopy(argument: _clusteros_v1_DescribeCopyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_DescribeCopyReply__Output>): grpc.ClientUnaryCall;
  describeCopy(argument: _clusteros_v1_DescribeCopyRequest, callback: grpc.requestCallback<_clusteros_v1_DescribeCopyReply__Output>): grpc.ClientUnaryCall;
  
  Exchange(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_clusteros_v1_Frame, _clusteros_v1_Frame__Output>;
  Exchange(options?: grpc.CallOptions): grpc.ClientDuplexStream<_clusteros_v1_Frame, _clusteros_v1_Frame__Output>;
  exchange(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_clusteros_v1_Frame, _clusteros_v1_Frame__Output>;
  exchange(options?: grpc.CallOptions): grpc.ClientDuplexStream<_clusteros_v1_Frame, _clusteros_v1_Frame__Output>;
  
  ExpectKey(argument: _clusteros_v1_ExpectKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ExpectKeyReply__Output>): grpc.ClientUnaryCall;
  ExpectKey(argument: _clusteros_v1_ExpectKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ExpectKeyReply__Output>): grpc.ClientUnaryCall;
  ExpectKey(argument: _clusteros_v1_ExpectKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ExpectKeyReply__Output>): grpc.ClientUnaryCall;
  ExpectKey(argument: _clusteros_v1_ExpectKeyRequest, callback: grpc.requestCallback<_clusteros_v1_ExpectKeyReply__Output>): grpc.ClientUnaryCall;
  expectKey(argument: _clusteros_v1_ExpectKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ExpectKeyReply__Output>): grpc.ClientUnaryCall;
  expectKey(argument: _clusteros_v1_ExpectKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_ExpectKeyReply__Output>): grpc.ClientUnaryCall;
  expectKey(argument: _clusteros_v1_ExpectKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_ExpectKeyReply__Output>): grpc.ClientUnaryCall;
  expectKey(argument: _clusteros_v1_ExpectKeyRequest, callback: grpc.requestCallback<_clusteros_v1_ExpectKeyReply__Output>): grpc.ClientUnaryCall;
  
  FetchContents(argument: _clusteros_v1_FetchContentsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_ContentPiece__Output>;
  FetchContents(argument: _clusteros_v1_FetchContentsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_ContentPiece__Output>;
  fetchContents(argument: _clusteros_v1_FetchContentsRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_ContentPiece__Output>;
  fetchContents(argument: _clusteros_v1_FetchContentsRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_ContentPiece__Output>;
  
  FetchManifest(argument: _clusteros_v1_FetchManifestRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_ManifestPart__Output>;
  FetchManifest(argument: _clusteros_v1_FetchManifestRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_ManifestPart__Output>;
  fetchManifest(argument: _clusteros_v1_FetchManifestRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_ManifestPart__Output>;
  fetchManifest(argument: _clusteros_v1_FetchManifestRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_clusteros_v1_ManifestPart__Output>;
  
  HandOver(argument: _clusteros_v1_HandOverRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_HandOverReply__Output>): grpc.ClientUnaryCall;
  HandOver(argument: _clusteros_v1_HandOverRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_HandOverReply__Output>): grpc.ClientUnaryCall;
  HandOver(argument: _clusteros_v1_HandOverRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_HandOverReply__Output>): grpc.ClientUnaryCall;
  HandOver(argument: _clusteros_v1_HandOverRequest, callback: grpc.requestCallback<_clusteros_v1_HandOverReply__Output>): grpc.ClientUnaryCall;
  handOver(argument: _clusteros_v1_HandOverRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_HandOverReply__Output>): grpc.ClientUnaryCall;
  handOver(argument: _clusteros_v1_HandOverRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_HandOverReply__Output>): grpc.ClientUnaryCall;
  handOver(argument: _clusteros_v1_HandOverRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_HandOverReply__Output>): grpc.ClientUnaryCall;
  handOver(argument: _clusteros_v1_HandOverRequest, callback: grpc.requestCallback<_clusteros_v1_HandOverReply__Output>): grpc.ClientUnaryCall;
  
  Links(argument: _clusteros_v1_LinksRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_LinksReply__Output>): grpc.ClientUnaryCall;
  Links(argument: _clusteros_v1_LinksRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_LinksReply__Output>): grpc.ClientUnaryCall;
  Links(argument: _clusteros_v1_LinksRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_LinksReply__Output>): grpc.ClientUnaryCall;
  Links(argument: _clusteros_v1_LinksRequest, callback: grpc.requestCallback<_clusteros_v1_LinksReply__Output>): grpc.ClientUnaryCall;
  links(argument: _clusteros_v1_LinksRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_LinksReply__Output>): grpc.ClientUnaryCall;
  links(argument: _clusteros_v1_LinksRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_LinksReply__Output>): grpc.ClientUnaryCall;
  links(argument: _clusteros_v1_LinksRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_LinksReply__Output>): grpc.ClientUnaryCall;
  links(argument: _clusteros_v1_LinksRequest, callback: grpc.requestCallback<_clusteros_v1_LinksReply__Output>): grpc.ClientUnaryCall;
  
  RecordVersion(argument: _clusteros_v1_RecordVersionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RecordVersionReply__Output>): grpc.ClientUnaryCall;
  RecordVersion(argument: _clusteros_v1_RecordVersionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RecordVersionReply__Output>): grpc.ClientUnaryCall;
  RecordVersion(argument: _clusteros_v1_RecordVersionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RecordVersionReply__Output>): grpc.ClientUnaryCall;
  RecordVersion(argument: _clusteros_v1_RecordVersionRequest, callback: grpc.requestCallback<_clusteros_v1_RecordVersionReply__Output>): grpc.ClientUnaryCall;
  recordVersion(argument: _clusteros_v1_RecordVersionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RecordVersionReply__Output>): grpc.ClientUnaryCall;
  recordVersion(argument: _clusteros_v1_RecordVersionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_RecordVersionReply__Output>): grpc.ClientUnaryCall;
  recordVersion(argument: _clusteros_v1_RecordVersionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_RecordVersionReply__Output>): grpc.ClientUnaryCall;
  recordVersion(argument: _clusteros_v1_RecordVersionRequest, callback: grpc.requestCallback<_clusteros_v1_RecordVersionReply__Output>): grpc.ClientUnaryCall;
  
  Usage(argument: _clusteros_v1_UsageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UsageReply__Output>): grpc.ClientUnaryCall;
  Usage(argument: _clusteros_v1_UsageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_UsageReply__Output>): grpc.ClientUnaryCall;
  Usage(argument: _clusteros_v1_UsageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UsageReply__Output>): grpc.ClientUnaryCall;
  Usage(argument: _clusteros_v1_UsageRequest, callback: grpc.requestCallback<_clusteros_v1_UsageReply__Output>): grpc.ClientUnaryCall;
  usage(argument: _clusteros_v1_UsageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UsageReply__Output>): grpc.ClientUnaryCall;
  usage(argument: _clusteros_v1_UsageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_UsageReply__Output>): grpc.ClientUnaryCall;
  usage(argument: _clusteros_v1_UsageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UsageReply__Output>): grpc.ClientUnaryCall;
  usage(argument: _clusteros_v1_UsageRequest, callback: grpc.requestCallback<_clusteros_v1_UsageReply__Output>): grpc.ClientUnaryCall;
  
}

export interface PeerServiceHandlers extends grpc.UntypedServiceImplementation {
  Confirm: grpc.handleUnaryCall<_clusteros_v1_ConfirmRequest__Output, _clusteros_v1_ConfirmReply>;
  
  Counterpart: grpc.handleUnaryCall<_clusteros_v1_CounterpartRequest__Output, _clusteros_v1_CounterpartReply>;
  
  Decide: grpc.handleUnaryCall<_clusteros_v1_DecideRequest__Output, _clusteros_v1_DecideReply>;
  
  DescribeCopy: grpc.handleUnaryCall<_clusteros_v1_DescribeCopyRequest__Output, _clusteros_v1_DescribeCopyReply>;
  
  Exchange: grpc.handleBidiStreamingCall<_clusteros_v1_Frame__Output, _clusteros_v1_Frame>;
  
  ExpectKey: grpc.handleUnaryCall<_clusteros_v1_ExpectKeyRequest__Output, _clusteros_v1_ExpectKeyReply>;
  
  FetchContents: grpc.handleServerStreamingCall<_clusteros_v1_FetchContentsRequest__Output, _clusteros_v1_ContentPiece>;
  
  FetchManifest: grpc.handleServerStreamingCall<_clusteros_v1_FetchManifestRequest__Output, _clusteros_v1_ManifestPart>;
  
  HandOver: grpc.handleUnaryCall<_clusteros_v1_HandOverRequest__Output, _clusteros_v1_HandOverReply>;
  
  Links: grpc.handleUnaryCall<_clusteros_v1_LinksRequest__Output, _clusteros_v1_LinksReply>;
  
  RecordVersion: grpc.handleUnaryCall<_clusteros_v1_RecordVersionRequest__Output, _clusteros_v1_RecordVersionReply>;
  
  Usage: grpc.handleUnaryCall<_clusteros_v1_UsageRequest__Output, _clusteros_v1_UsageReply>;
  
}

export interface PeerServiceDefinition extends grpc.ServiceDefinition {
  Confirm: MethodDefinition<_clusteros_v1_ConfirmRequest, _clusteros_v1_ConfirmReply, _clusteros_v1_ConfirmRequest__Output, _clusteros_v1_ConfirmReply__Output>
  Counterpart: MethodDefinition<_clusteros_v1_CounterpartRequest, _clusteros_v1_CounterpartReply, _clusteros_v1_CounterpartRequest__Output, _clusteros_v1_CounterpartReply__Output>
  Decide: MethodDefinition<_clusteros_v1_DecideRequest, _clusteros_v1_DecideReply, _clusteros_v1_DecideRequest__Output, _clusteros_v1_DecideReply__Output>
  DescribeCopy: MethodDefinition<_clusteros_v1_DescribeCopyRequest, _clusteros_v1_DescribeCopyReply, _clusteros_v1_DescribeCopyRequest__Output, _clusteros_v1_DescribeCopyReply__Output>
  Exchange: MethodDefinition<_clusteros_v1_Frame, _clusteros_v1_Frame, _clusteros_v1_Frame__Output, _clusteros_v1_Frame__Output>
  ExpectKey: MethodDefinition<_clusteros_v1_ExpectKeyRequest, _clusteros_v1_ExpectKeyReply, _clusteros_v1_ExpectKeyRequest__Output, _clusteros_v1_ExpectKeyReply__Output>
  FetchContents: MethodDefinition<_clusteros_v1_FetchContentsRequest, _clusteros_v1_ContentPiece, _clusteros_v1_FetchContentsRequest__Output, _clusteros_v1_ContentPiece__Output>
  FetchManifest: MethodDefinition<_clusteros_v1_FetchManifestRequest, _clusteros_v1_ManifestPart, _clusteros_v1_FetchManifestRequest__Output, _clusteros_v1_ManifestPart__Output>
  HandOver: MethodDefinition<_clusteros_v1_HandOverRequest, _clusteros_v1_HandOverReply, _clusteros_v1_HandOverRequest__Output, _clusteros_v1_HandOverReply__Output>
  Links: MethodDefinition<_clusteros_v1_LinksRequest, _clusteros_v1_LinksReply, _clusteros_v1_LinksRequest__Output, _clusteros_v1_LinksReply__Output>
  RecordVersion: MethodDefinition<_clusteros_v1_RecordVersionRequest, _clusteros_v1_RecordVersionReply, _clusteros_v1_RecordVersionRequest__Output, _clusteros_v1_RecordVersionReply__Output>
  Usage: MethodDefinition<_clusteros_v1_UsageRequest, _clusteros_v1_UsageReply, _clusteros_v1_UsageRequest__Output, _clusteros_v1_UsageReply__Output>
}
