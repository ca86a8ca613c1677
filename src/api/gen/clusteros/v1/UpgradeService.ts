// Original file: proto/clusteros/v1/upgrade.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { PlanUpgradeRequest as _clusteros_v1_PlanUpgradeRequest, PlanUpgradeRequest__Output as _clusteros_v1_PlanUpgradeRequest__Output } from '../../clusteros/v1/PlanUpgradeRequest.ts';
import type { StartUpgradeRequest as _clusteros_v1_StartUpgradeRequest, StartUpgradeRequest__Output as _clusteros_v1_StartUpgradeRequest__Output } from '../../clusteros/v1/StartUpgradeRequest.ts';
import type { SteerUpgradeRequest as _clusteros_v1_SteerUpgradeRequest, SteerUpgradeRequest__Output as _clusteros_v1_SteerUpgradeRequest__Output } from '../../clusteros/v1/SteerUpgradeRequest.ts';
import type { UpgradePlan as _clusteros_v1_UpgradePlan, UpgradePlan__Output as _clusteros_v1_UpgradePlan__Output } from '../../clusteros/v1/UpgradePlan.ts';
import type { UpgradeStatus as _clusteros_v1_UpgradeStatus, UpgradeStatus__Output as _clusteros_v1_UpgradeStatus__Output } from '../../clusteros/v1/UpgradeStatus.ts';

export interface UpgradeServiceClient extends grpc.Client {
  PlanUpgrade(argument: _clusteros_v1_PlanUpgradeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UpgradePlan__Output>): grpc.ClientUnaryCall;
  PlanUpgrade(argument: _clusteros_v1_PlanUpgradeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_UpgradePlan__Output>): grpc.ClientUnaryCall;
  PlanUpgrade(argument: _clusteros_v1_PlanUpgradeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UpgradePlan__Output>): grpc.ClientUnaryCall;
  PlanUpgrade(argument: _clusteros_v1_PlanUpgradeRequest, callback: grpc.requestCallback<_clusteros_v1_UpgradePlan__Output>): grpc.ClientUnaryCall;
  planUpgrade(argument: _clusteros_v1_PlanUpgradeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UpgradePlan__Output>): grpc.ClientUnaryCall;
  planUpgrade(argument: _clusteros_v1_PlanUpgradeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_UpgradePlan__Output>): grpc.ClientUnaryCall;
  planUpgrade(argument: _clusteros_v1_PlanUpgradeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UpgradePlan__Output>): grpc.ClientUnaryCall;
  planUpgrade(argument: _clusteros_v1_PlanUpgradeRequest, callback: grpc.requestCallback<_clusteros_v1_UpgradePlan__Output>): grpc.ClientUnaryCall;
  
  StartUpgrade(argument: _clusteros_v1_StartUpgradeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  StartUpgrade(argument: _clusteros_v1_StartUpgradeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  StartUpgrade(argument: _clusteros_v1_StartUpgradeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  StartUpgrade(argument: _clusteros_v1_StartUpgradeRequest, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  startUpgrade(argument: _clusteros_v1_StartUpgradeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  startUpgrade(argument: _clusteros_v1_StartUpgradeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  startUpgrade(argument: _clusteros_v1_StartUpgradeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  startUpgrade(argument: _clusteros_v1_StartUpgradeRequest, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  
  SteerUpgrade(argument: _clusteros_v1_SteerUpgradeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  SteerUpgrade(argument: _clusteros_v1_SteerUpgradeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  SteerUpgrade(argument: _clusteros_v1_SteerUpgradeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  SteerUpgrade(argument: _clusteros_v1_SteerUpgradeRequest, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  steerUpgrade(argument: _clusteros_v1_SteerUpgradeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  steerUpgrade(argument: _clusteros_v1_SteerUpgradeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  steerUpgrade(argument: _clusteros_v1_SteerUpgradeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  steerUpgrade(argument: _clusteros_v1_SteerUpgradeRequest, callback: grpc.requestCallback<_clusteros_v1_UpgradeStatus__Output>): grpc.ClientUnaryCall;
  
}

export interface UpgradeServiceHandlers extends grpc.UntypedServiceImplementation {
  PlanUpgrade: grpc.handleUnaryCall<_clusteros_v1_PlanUpgradeRequest__Output, _clusteros_v1_UpgradePlan>;
  
  StartUpgrade: grpc.handleUnaryCall<_clusteros_v1_StartUpgradeRequest__Output, _clusteros_v1_UpgradeStatus>;
  
  SteerUpgrade: grpc.handleUnaryCall<_clusteros_v1_SteerUpgradeRequest__Output, _clusteros_v1_UpgradeStatus>;
  
}

export interface UpgradeServiceDefinition extends grpc.ServiceDefinition {
  PlanUpgrade: MethodDefinition<_clusteros_v1_PlanUpgradeRequest, _clusteros_v1_UpgradePlan, _clusteros_v1_PlanUpgradeRequest__Output, _clusteros_v1_UpgradePlan__Output>
  StartUpgrade: MethodDefinition<_clusteros_v1_StartUpgradeRequest, _clusteros_v1_UpgradeStatus, _clusteros_v1_StartUpgradeRequest__Output, _clusteros_v1_UpgradeStatus__Output>
  SteerUpgrade: MethodDefinition<_clusteros_v1_SteerUpgradeRequest, _clusteros_v1_UpgradeStatus, _clusteros_v1_SteerUpgradeRequest__Output, _clusteros_v1_UpgradeStatus__Output>
}
