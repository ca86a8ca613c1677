import type * as grpc from '@grpc/grpc-js';
import type { EnumTypeDefinition, MessageTypeDefinition } from '@grpc/proto-loader';

import type { ApplyConfigRequest as _clusteros_v1_ApplyConfigRequest, ApplyConfigRequest__Output as _clusteros_v1_ApplyConfigRequest__Output } from './clusteros/v1/ApplyConfigRequest.ts';
import type { ConfigChange as _clusteros_v1_ConfigChange, ConfigChange__Output as _clusteros_v1_ConfigChange__Output } from './clusteros/v1/ConfigChange.ts';
import type { ConfigServiceClient as _clusteros_v1_ConfigServiceClient, ConfigServiceDefinition as _clusteros_v1_ConfigServiceDefinition } from './clusteros/v1/ConfigService.ts';
import type { FilePlan as _clusteros_v1_FilePlan, FilePlan__Output as _clusteros_v1_FilePlan__Output } from './clusteros/v1/FilePlan.ts';
import type { GetConfigRequest as _clusteros_v1_GetConfigRequest, GetConfigRequest__Output as _clusteros_v1_GetConfigRequest__Output } from './clusteros/v1/GetConfigRequest.ts';
import type { GetConfigResponse as _clusteros_v1_GetConfigResponse, GetConfigResponse__Output as _clusteros_v1_GetConfigResponse__Output } from './clusteros/v1/GetConfigResponse.ts';
import type { PendingSection as _clusteros_v1_PendingSection, PendingSection__Output as _clusteros_v1_PendingSection__Output } from './clusteros/v1/PendingSection.ts';
import type { Place as _clusteros_v1_Place, Place__Output as _clusteros_v1_Place__Output } from './clusteros/v1/Place.ts';
import type { Reinstatement as _clusteros_v1_Reinstatement, Reinstatement__Output as _clusteros_v1_Reinstatement__Output } from './clusteros/v1/Reinstatement.ts';

type SubtypeConstructor<Constructor extends new (...args: any) => any, Subtype> = {
  new(...args: ConstructorParameters<Constructor>): Subtype;
};

export interface ProtoGrpcType {
  clusteros: {
    v1: {
      ApplyConfigRequest: MessageTypeDefinition<_clusteros_v1_ApplyConfigRequest, _clusteros_v1_ApplyConfigRequest__Output>
      ConfigChange: MessageTypeDefinition<_clusteros_v1_ConfigChange, _clusteros_v1_ConfigChange__Output>
      ConfigService: SubtypeConstructor<typeof grpc.Client, _clusteros_v1_ConfigServiceClient> & { service: _clusteros_v1_ConfigServiceDefinition }
      FilePlan: MessageTypeDefinition<_clusteros_v1_FilePlan, _clusteros_v1_FilePlan__Output>
      GetConfigRequest: MessageTypeDefinition<_clusteros_v1_GetConfigRequest, _clusteros_v1_GetConfigRequest__Output>
      GetConfigResponse: MessageTypeDefinition<_clusteros_v1_GetConfigResponse, _clusteros_v1_GetConfigResponse__Output>
      PendingSection: MessageTypeDefinition<_clusteros_v1_PendingSection, _clusteros_v1_PendingSection__Output>
      Place: MessageTypeDefinition<_clusteros_v1_Place, _clusteros_v1_Place__Output>
      PlaceEffect: EnumTypeDefinition
      Reinstatement: MessageTypeDefinition<_clusteros_v1_Reinstatement, _clusteros_v1_Reinstatement__Output>
    }
  }
}

