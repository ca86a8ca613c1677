// Original file: proto/clusteros/v1/member.proto

import type { MemberState as _clusteros_v1_MemberState, MemberState__Output as _clusteros_v1_MemberState__Output } from '../../clusteros/v1/MemberState.ts';
import type { VotingRole as _clusteros_v1_VotingRole, VotingRole__Output as _clusteros_v1_VotingRole__Output } from '../../clusteros/v1/VotingRole.ts';
import type { ServiceReport as _clusteros_v1_ServiceReport, ServiceReport__Output as _clusteros_v1_ServiceReport__Output } from '../../clusteros/v1/ServiceReport.ts';
import type { DrainPhase as _clusteros_v1_DrainPhase, DrainPhase__Output as _clusteros_v1_DrainPhase__Output } from '../../clusteros/v1/DrainPhase.ts';
import type { Facts as _clusteros_v1_Facts, Facts__Output as _clusteros_v1_Facts__Output } from '../../clusteros/v1/Facts.ts';
import type { SupportEnd as _clusteros_v1_SupportEnd, SupportEnd__Output as _clusteros_v1_SupportEnd__Output } from '../../clusteros/v1/SupportEnd.ts';
import type { NewerSource as _clusteros_v1_NewerSource, NewerSource__Output as _clusteros_v1_NewerSource__Output } from '../../clusteros/v1/NewerSource.ts';
import type { Long } from '@grpc/proto-loader';

export interface Member {
  'id'?: (string);
  'name'?: (string);
  'state'?: (_clusteros_v1_MemberState);
  'role'?: (_clusteros_v1_VotingRole);
  'address'?: (string);
  'epoch'?: (number | string | Long);
  'incarnation'?: (number | string | Long);
  'version'?: (string);
  'rttMs'?: (number | string);
  'seenMs'?: (number | string | Long);
  'services'?: readonly (_clusteros_v1_ServiceReport)[];
  'admitted'?: (boolean);
  'loss'?: (number | string);
  'tags'?: ({[key: string]: string});
  'capabilities'?: readonly (string)[];
  'drain'?: (string);
  'problems'?: readonly (string)[];
  'drainReasons'?: ({[key: string]: string});
  'drainPhase'?: (_clusteros_v1_DrainPhase);
  'workLeft'?: readonly (string)[];
  'disruptions'?: readonly (string)[];
  'securityUpdates'?: (number);
  'needsReboot'?: (boolean);
  'updatesUnknown'?: (boolean);
  'observedGeneration'?: (number | string | Long);
  'bootId'?: (string);
  'site'?: (number);
  'facts'?: (_clusteros_v1_Facts | null);
  'supportEnds'?: readonly (_clusteros_v1_SupportEnd)[];
  'newerSources'?: readonly (_clusteros_v1_NewerSource)[];
  'dataFolders'?: readonly (string)[];
}

export interface Member__Output {
  'id': (string);
  'name': (string);
  'state': (_clusteros_v1_MemberState__Output);
  'role': (_clusteros_v1_VotingRole__Output);
  'address': (string);
  'epoch': (number);
  'incarnation': (number);
  'version': (string);
  'rttMs': (number);
  'seenMs': (number);
  'services': (_clusteros_v1_ServiceReport__Output)[];
  'admitted': (boolean);
  'loss': (number);
  'tags': ({[key: string]: string});
  'capabilities': (string)[];
  'drain': (string);
  'problems': (string)[];
  'drainReasons': ({[key: string]: string});
  'drainPhase': (_clusteros_v1_DrainPhase__Output);
  'workLeft': (string)[];
  'disruptions': (string)[];
  'securityUpdates': (number);
  'needsReboot': (boolean);
  'updatesUnknown': (boolean);
  'observedGeneration': (number);
  'bootId': (string);
  'site': (number);
  'facts': (_clusteros_v1_Facts__Output | null);
  'supportEnds': (_clusteros_v1_SupportEnd__Output)[];
  'newerSources': (_clusteros_v1_NewerSource__Output)[];
  'dataFolders': (string)[];
}
