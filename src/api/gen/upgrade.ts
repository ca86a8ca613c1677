import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { PackageChange as _clusteros_v1_PackageChange, PackageChange__Output as _clusteros_v1_PackageChange__Output } from './clusteros/v1/PackageChange.ts';
import type { PlanUpgradeRequest as _clusteros_v1_PlanUpgradeRequest, PlanUpgradeRequest__Output as _clusteros_v1_PlanUpgradeRequest__Output } from './clusteros/v1/PlanUpgradeRequest.ts';
import type { StartUpgradeRequest as _clusteros_v1_StartUpgradeRequest, StartUpgradeRequest__Output as _clusteros_v1_StartUpgradeRequest__Output } from './clusteros/v1/StartUpgradeRequest.ts';
import type { SteerUpgradeRequest as _clusteros_v1_SteerUpgradeRequest, SteerUpgradeRequest__Output as _clusteros_v1_SteerUpgradeRequest__Output } from './clusteros/v1/SteerUpgradeRequest.ts';
import type { UpgradeMember as _clusteros_v1_UpgradeMember, UpgradeMember__Output as _clusteros_v1_UpgradeMember__Output } from './clusteros/v1/UpgradeMember.ts';
import type { UpgradePlan as _clusteros_v1_UpgradePlan, UpgradePlan__Output as _clusteros_v1_UpgradePlan__Output } from './clusteros/v1/UpgradePlan.ts';
import type { UpgradeServiceClient as _clusteros_v1_UpgradeServiceClient, UpgradeServiceDefinition as _clusteros_v1_UpgradeServiceDefinition } from './clusteros/v1/UpgradeService.ts';
import type { UpgradeStatus as _clusteros_v1_UpgradeStatus, UpgradeStatus__Output as _clusteros_v1_UpgradeStatus__Output } from './clusteros/v1/UpgradeStatus.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  clusteros: {
    v1: {
      PackageChange: MessageTypeDefinition<_clusteros_v1_PackageChange, _clusteros_v1_PackageChange__Output>
      PlanUpgradeRequest: MessageTypeDefinition<_clusteros_v1_PlanUpgradeRequest, _clusteros_v1_PlanUpgradeRequest__Output>
      StartUpgradeRequest: MessageTypeDefinition<_clusteros_v1_StartUpgradeRequest, _clusteros_v1_StartUpgradeRequest__Output>
      SteerUpgradeRequest: MessageTypeDefinition<_clusteros_v1_SteerUpgradeRequest, _clusteros_v1_SteerUpgradeRequest__Output>
      UpgradeMember: MessageTypeDefinition<_clusteros_v1_UpgradeMember, _clusteros_v1_UpgradeMember__Output>
      UpgradePlan: MessageTypeDefinition<_clusteros_v1_UpgradePlan, _clusteros_v1_UpgradePlan__Output>
      UpgradeService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_UpgradeServiceClient> & { service: _clusteros_v1_UpgradeServiceDefinition }
      UpgradeState: EnumTypeDefinition
      UpgradeStatus: MessageTypeDefinition<_clusteros_v1_UpgradeStatus, _clusteros_v1_UpgradeStatus__Output>
      UpgradeStepName: EnumTypeDefinition
    }
  }
}

