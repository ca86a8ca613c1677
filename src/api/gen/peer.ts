import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { Accusation as _clusteros_v1_Accusation, Accusation__Output as _clusteros_v1_Accusation__Output } from './clusteros/v1/Accusation.ts';
import type { Ack as _clusteros_v1_Ack, Ack__Output as _clusteros_v1_Ack__Output } from './clusteros/v1/Ack.ts';
import type { AppendReply as _clusteros_v1_AppendReply, AppendReply__Output as _clusteros_v1_AppendReply__Output } from './clusteros/v1/AppendReply.ts';
import type { AppendRequest as _clusteros_v1_AppendRequest, AppendRequest__Output as _clusteros_v1_AppendRequest__Output } from './clusteros/v1/AppendRequest.ts';
import type { Buckets as _clusteros_v1_Buckets, Buckets__Output as _clusteros_v1_Buckets__Output } from './clusteros/v1/Buckets.ts';
import type { CommitNotice as _clusteros_v1_CommitNotice, CommitNotice__Output as _clusteros_v1_CommitNotice__Output } from './clusteros/v1/CommitNotice.ts';
import type { ConfirmReply as _clusteros_v1_ConfirmReply, ConfirmReply__Output as _clusteros_v1_ConfirmReply__Output } from './clusteros/v1/ConfirmReply.ts';
import type { ConfirmRequest as _clusteros_v1_ConfirmRequest, ConfirmRequest__Output as _clusteros_v1_ConfirmRequest__Output } from './clusteros/v1/ConfirmRequest.ts';
import type { ContentPiece as _clusteros_v1_ContentPiece, ContentPiece__Output as _clusteros_v1_ContentPiece__Output } from './clusteros/v1/ContentPiece.ts';
import type { CounterpartReply as _clusteros_v1_CounterpartReply, CounterpartReply__Output as _clusteros_v1_CounterpartReply__Output } from './clusteros/v1/CounterpartReply.ts';
import type { CounterpartRequest as _clusteros_v1_CounterpartRequest, CounterpartRequest__Output as _clusteros_v1_CounterpartRequest__Output } from './clusteros/v1/CounterpartRequest.ts';
import type { DataFolder as _clusteros_v1_DataFolder, DataFolder__Output as _clusteros_v1_DataFolder__Output } from './clusteros/v1/DataFolder.ts';
import type { DecideReply as _clusteros_v1_DecideReply, DecideReply__Output as _clusteros_v1_DecideReply__Output } from './clusteros/v1/DecideReply.ts';
import type { DecideRequest as _clusteros_v1_DecideRequest, DecideRequest__Output as _clusteros_v1_DecideRequest__Output } from './clusteros/v1/DecideRequest.ts';
import type { DescribeClusterReply as _clusteros_v1_DescribeClusterReply, DescribeClusterReply__Output as _clusteros_v1_DescribeClusterReply__Output } from './clusteros/v1/DescribeClusterReply.ts';
import type { DescribeClusterRequest as _clusteros_v1_DescribeClusterRequest, DescribeClusterRequest__Output as _clusteros_v1_DescribeClusterRequest__Output } from './clusteros/v1/DescribeClusterRequest.ts';
import type { DescribeCopyReply as _clusteros_v1_DescribeCopyReply, DescribeCopyReply__Output as _clusteros_v1_DescribeCopyReply__Output } from './clusteros/v1/DescribeCopyReply.ts';
import type { DescribeCopyRequest as _clusteros_v1_DescribeCopyRequest, DescribeCopyRequest__Output as _clusteros_v1_DescribeCopyRequest__Output } from './clusteros/v1/DescribeCopyRequest.ts';
import type { Disk as _clusteros_v1_Disk, Disk__Output as _clusteros_v1_Disk__Output } from './clusteros/v1/Disk.ts';
import type { DuplicateIdentity as _clusteros_v1_DuplicateIdentity, DuplicateIdentity__Output as _clusteros_v1_DuplicateIdentity__Output } from './clusteros/v1/DuplicateIdentity.ts';
import type { ExpectKeyReply as _clusteros_v1_ExpectKeyReply, ExpectKeyReply__Output as _clusteros_v1_ExpectKeyReply__Output } from './clusteros/v1/ExpectKeyReply.ts';
import type { ExpectKeyRequest as _clusteros_v1_ExpectKeyRequest, ExpectKeyRequest__Output as _clusteros_v1_ExpectKeyRequest__Output } from './clusteros/v1/ExpectKeyRequest.ts';
import type { FetchContentsRequest as _clusteros_v1_FetchContentsRequest, FetchContentsRequest__Output as _clusteros_v1_FetchContentsRequest__Output } from './clusteros/v1/FetchContentsRequest.ts';
import type { FetchKeyReply as _clusteros_v1_FetchKeyReply, FetchKeyReply__Output as _clusteros_v1_FetchKeyReply__Output } from './clusteros/v1/FetchKeyReply.ts';
import type { FetchKeyRequest as _clusteros_v1_FetchKeyRequest, FetchKeyRequest__Output as _clusteros_v1_FetchKeyRequest__Output } from './clusteros/v1/FetchKeyRequest.ts';
import type { FetchManifestRequest as _clusteros_v1_FetchManifestRequest, FetchManifestRequest__Output as _clusteros_v1_FetchManifestRequest__Output } from './clusteros/v1/FetchManifestRequest.ts';
import type { FetchReply as _clusteros_v1_FetchReply, FetchReply__Output as _clusteros_v1_FetchReply__Output } from './clusteros/v1/FetchReply.ts';
import type { FetchRequest as _clusteros_v1_FetchRequest, FetchRequest__Output as _clusteros_v1_FetchRequest__Output } from './clusteros/v1/FetchRequest.ts';
import type { Frame as _clusteros_v1_Frame, Frame__Output as _clusteros_v1_Frame__Output } from './clusteros/v1/Frame.ts';
import type { Gpu as _clusteros_v1_Gpu, Gpu__Output as _clusteros_v1_Gpu__Output } from './clusteros/v1/Gpu.ts';
import type { HandOverReply as _clusteros_v1_HandOverReply, HandOverReply__Output as _clusteros_v1_HandOverReply__Output } from './clusteros/v1/HandOverReply.ts';
import type { HandOverRequest as _clusteros_v1_HandOverRequest, HandOverRequest__Output as _clusteros_v1_HandOverRequest__Output } from './clusteros/v1/HandOverRequest.ts';
import type { Hello as _clusteros_v1_Hello, Hello__Output as _clusteros_v1_Hello__Output } from './clusteros/v1/Hello.ts';
import type { KeyServiceClient as _clusteros_v1_KeyServiceClient, KeyServiceDefinition as _clusteros_v1_KeyServiceDefinition } from './clusteros/v1/KeyService.ts';
import type { Link as _clusteros_v1_Link, Link__Output as _clusteros_v1_Link__Output } from './clusteros/v1/Link.ts';
import type { LinksReply as _clusteros_v1_LinksReply, LinksReply__Output as _clusteros_v1_LinksReply__Output } from './clusteros/v1/LinksReply.ts';
import type { LinksRequest as _clusteros_v1_LinksRequest, LinksRequest__Output as _clusteros_v1_LinksRequest__Output } from './clusteros/v1/LinksRequest.ts';
import type { LogEntry as _clusteros_v1_LogEntry, LogEntry__Output as _clusteros_v1_LogEntry__Output } from './clusteros/v1/LogEntry.ts';
import type { LogLost as _clusteros_v1_LogLost, LogLost__Output as _clusteros_v1_LogLost__Output } from './clusteros/v1/LogLost.ts';
import type { ManifestPart as _clusteros_v1_ManifestPart, ManifestPart__Output as _clusteros_v1_ManifestPart__Output } from './clusteros/v1/ManifestPart.ts';
import type { MemberRecord as _clusteros_v1_MemberRecord, MemberRecord__Output as _clusteros_v1_MemberRecord__Output } from './clusteros/v1/MemberRecord.ts';
import type { PeerServiceClient as _clusteros_v1_PeerServiceClient, PeerServiceDefinition as _clusteros_v1_PeerServiceDefinition } from './clusteros/v1/PeerService.ts';
import type { Ping as _clusteros_v1_Ping, Ping__Output as _clusteros_v1_Ping__Output } from './clusteros/v1/Ping.ts';
import type { PingReport as _clusteros_v1_PingReport, PingReport__Output as _clusteros_v1_PingReport__Output } from './clusteros/v1/PingReport.ts';
import type { PingRequest as _clusteros_v1_PingRequest, PingRequest__Output as _clusteros_v1_PingRequest__Output } from './clusteros/v1/PingRequest.ts';
import type { RecordVersionReply as _clusteros_v1_RecordVersionReply, RecordVersionReply__Output as _clusteros_v1_RecordVersionReply__Output } from './clusteros/v1/RecordVersionReply.ts';
import type { RecordVersionRequest as _clusteros_v1_RecordVersionRequest, RecordVersionRequest__Output as _clusteros_v1_RecordVersionRequest__Output } from './clusteros/v1/RecordVersionRequest.ts';
import type { Records as _clusteros_v1_Records, Records__Output as _clusteros_v1_Records__Output } from './clusteros/v1/Records.ts';
import type { ServiceReport as _clusteros_v1_ServiceReport, ServiceReport__Output as _clusteros_v1_ServiceReport__Output } from './clusteros/v1/ServiceReport.ts';
import type { SnapshotChunk as _clusteros_v1_SnapshotChunk, SnapshotChunk__Output as _clusteros_v1_SnapshotChunk__Output } from './clusteros/v1/SnapshotChunk.ts';
import type { SnapshotOffer as _clusteros_v1_SnapshotOffer, SnapshotOffer__Output as _clusteros_v1_SnapshotOffer__Output } from './clusteros/v1/SnapshotOffer.ts';
import type { SnapshotRequest as _clusteros_v1_SnapshotRequest, SnapshotRequest__Output as _clusteros_v1_SnapshotRequest__Output } from './clusteros/v1/SnapshotRequest.ts';
import type { StateFile as _clusteros_v1_StateFile, StateFile__Output as _clusteros_v1_StateFile__Output } from './clusteros/v1/StateFile.ts';
import type { TimeoutNow as _clusteros_v1_TimeoutNow, TimeoutNow__Output as _clusteros_v1_TimeoutNow__Output } from './clusteros/v1/TimeoutNow.ts';
import type { UsageReply as _clusteros_v1_UsageReply, UsageReply__Output as _clusteros_v1_UsageReply__Output } from './clusteros/v1/UsageReply.ts';
import type { UsageRequest as _clusteros_v1_UsageRequest, UsageRequest__Output as _clusteros_v1_UsageRequest__Output } from './clusteros/v1/UsageRequest.ts';
import type { VoteReply as _clusteros_v1_VoteReply, VoteReply__Output as _clusteros_v1_VoteReply__Output } from './clusteros/v1/VoteReply.ts';
import type { VoteRequest as _clusteros_v1_VoteRequest, VoteRequest__Output as _clusteros_v1_VoteRequest__Output } from './clusteros/v1/VoteRequest.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  clusteros: {
    v1: {
      Accusation: MessageTypeDefinition<_clusteros_v1_Accusation, _clusteros_v1_Accusation__Output>
      Ack: MessageTypeDefinition<_clusteros_v1_Ack, _clusteros_v1_Ack__Output>
      AppendReply: MessageTypeDefinition<_clusteros_v1_AppendReply, _clusteros_v1_AppendReply__Output>
      AppendRequest: MessageTypeDefinition<_clusteros_v1_AppendRequest, _clusteros_v1_AppendRequest__Output>
      Buckets: MessageTypeDefinition<_clusteros_v1_Buckets, _clusteros_v1_Buckets__Output>
      CommitNotice: MessageTypeDefinition<_clusteros_v1_CommitNotice, _clusteros_v1_CommitNotice__Output>
      ConfirmReply: MessageTypeDefinition<_clusteros_v1_ConfirmReply, _clusteros_v1_ConfirmReply__Output>
      ConfirmRequest: MessageTypeDefinition<_clusteros_v1_ConfirmRequest, _clusteros_v1_ConfirmRequest__Output>
      ContentPiece: MessageTypeDefinition<_clusteros_v1_ContentPiece, _clusteros_v1_ContentPiece__Output>
      CounterpartReply: MessageTypeDefinition<_clusteros_v1_CounterpartReply, _clusteros_v1_CounterpartReply__Output>
      CounterpartRequest: MessageTypeDefinition<_clusteros_v1_CounterpartRequest, _clusteros_v1_CounterpartRequest__Output>
      DataFolder: MessageTypeDefinition<_clusteros_v1_DataFolder, _clusteros_v1_DataFolder__Output>
      DecideReply: MessageTypeDefinition<_clusteros_v1_DecideReply, _clusteros_v1_DecideReply__Output>
      DecideRequest: MessageTypeDefinition<_clusteros_v1_DecideRequest, _clusteros_v1_DecideRequest__Output>
      DescribeClusterReply: MessageTypeDefinition<_clusteros_v1_DescribeClusterReply, _clusteros_v1_DescribeClusterReply__Output>
      DescribeClusterRequest: MessageTypeDefinition<_clusteros_v1_DescribeClusterRequest, _clusteros_v1_DescribeClusterRequest__Output>
      DescribeCopyReply: MessageTypeDefinition<_clusteros_v1_DescribeCopyReply, _clusteros_v1_DescribeCopyReply__Output>
      DescribeCopyRequest: MessageTypeDefinition<_clusteros_v1_DescribeCopyRequest, _clusteros_v1_DescribeCopyRequest__Output>
      Disk: MessageTypeDefinition<_clusteros_v1_Disk, _clusteros_v1_Disk__Output>
      DiskKind: EnumTypeDefinition
      DuplicateIdentity: MessageTypeDefinition<_clusteros_v1_DuplicateIdentity, _clusteros_v1_DuplicateIdentity__Output>
      ExpectKeyReply: MessageTypeDefinition<_clusteros_v1_ExpectKeyReply, _clusteros_v1_ExpectKeyReply__Output>
      ExpectKeyRequest: MessageTypeDefinition<_clusteros_v1_ExpectKeyRequest, _clusteros_v1_ExpectKeyRequest__Output>
      FetchContentsRequest: MessageTypeDefinition<_clusteros_v1_FetchContentsRequest, _clusteros_v1_FetchContentsRequest__Output>
      FetchKeyReply: MessageTypeDefinition<_clusteros_v1_FetchKeyReply, _clusteros_v1_FetchKeyReply__Output>
      FetchKeyRequest: MessageTypeDefinition<_clusteros_v1_FetchKeyRequest, _clusteros_v1_FetchKeyRequest__Output>
      FetchManifestRequest: MessageTypeDefinition<_clusteros_v1_FetchManifestRequest, _clusteros_v1_FetchManifestRequest__Output>
      FetchReply: MessageTypeDefinition<_clusteros_v1_FetchReply, _clusteros_v1_FetchReply__Output>
      FetchRequest: MessageTypeDefinition<_clusteros_v1_FetchRequest, _clusteros_v1_FetchRequest__Output>
      Frame: MessageTypeDefinition<_clusteros_v1_Frame, _clusteros_v1_Frame__Output>
      Gpu: MessageTypeDefinition<_clusteros_v1_Gpu, _clusteros_v1_Gpu__Output>
      GpuHealth: EnumTypeDefinition
      HandOverReply: MessageTypeDefinition<_clusteros_v1_HandOverReply, _clusteros_v1_HandOverReply__Output>
      HandOverRequest: MessageTypeDefinition<_clusteros_v1_HandOverRequest, _clusteros_v1_HandOverRequest__Output>
      Hello: MessageTypeDefinition<_clusteros_v1_Hello, _clusteros_v1_Hello__Output>
      KeyService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_KeyServiceClient> & { service: _clusteros_v1_KeyServiceDefinition }
      Link: MessageTypeDefinition<_clusteros_v1_Link, _clusteros_v1_Link__Output>
      LinkState: EnumTypeDefinition
      LinksReply: MessageTypeDefinition<_clusteros_v1_LinksReply, _clusteros_v1_LinksReply__Output>
      LinksRequest: MessageTypeDefinition<_clusteros_v1_LinksRequest, _clusteros_v1_LinksRequest__Output>
      LogEntry: MessageTypeDefinition<_clusteros_v1_LogEntry, _clusteros_v1_LogEntry__Output>
      LogLost: MessageTypeDefinition<_clusteros_v1_LogLost, _clusteros_v1_LogLost__Output>
      ManifestPart: MessageTypeDefinition<_clusteros_v1_ManifestPart, _clusteros_v1_ManifestPart__Output>
      MemberRecord: MessageTypeDefinition<_clusteros_v1_MemberRecord, _clusteros_v1_MemberRecord__Output>
      PeerService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_PeerServiceClient> & { service: _clusteros_v1_PeerServiceDefinition }
      Ping: MessageTypeDefinition<_clusteros_v1_Ping, _clusteros_v1_Ping__Output>
      PingReport: MessageTypeDefinition<_clusteros_v1_PingReport, _clusteros_v1_PingReport__Output>
      PingRequest: MessageTypeDefinition<_clusteros_v1_PingRequest, _clusteros_v1_PingRequest__Output>
      RecordVersionReply: MessageTypeDefinition<_clusteros_v1_RecordVersionReply, _clusteros_v1_RecordVersionReply__Output>
      RecordVersionRequest: MessageTypeDefinition<_clusteros_v1_RecordVersionRequest, _clusteros_v1_RecordVersionRequest__Output>
      Records: MessageTypeDefinition<_clusteros_v1_Records, _clusteros_v1_Records__Output>
      ReportState: EnumTypeDefinition
      ServiceReport: MessageTypeDefinition<_clusteros_v1_ServiceReport, _clusteros_v1_ServiceReport__Output>
      SnapshotChunk: MessageTypeDefinition<_clusteros_v1_SnapshotChunk, _clusteros_v1_SnapshotChunk__Output>
      SnapshotOffer: MessageTypeDefinition<_clusteros_v1_SnapshotOffer, _clusteros_v1_SnapshotOffer__Output>
      SnapshotRequest: MessageTypeDefinition<_clusteros_v1_SnapshotRequest, _clusteros_v1_SnapshotRequest__Output>
      StateFile: MessageTypeDefinition<_clusteros_v1_StateFile, _clusteros_v1_StateFile__Output>
      TimeoutNow: MessageTypeDefinition<_clusteros_v1_TimeoutNow, _clusteros_v1_TimeoutNow__Output>
      UsageReply: MessageTypeDefinition<_clusteros_v1_UsageReply, _clusteros_v1_UsageReply__Output>
      UsageRequest: MessageTypeDefinition<_clusteros_v1_UsageRequest, _clusteros_v1_UsageRequest__Output>
      VoteReply: MessageTypeDefinition<_clusteros_v1_VoteReply, _clusteros_v1_VoteReply__Output>
      VoteRequest: MessageTypeDefinition<_clusteros_v1_VoteRequest, _clusteros_v1_VoteRequest__Output>
    }
  }
}

