// The gRPC service definitions that agents and clients share.
import { loadPackageDefinition } from '@grpc/grpc-js';
import { definition } from './definition.ts';
import type { ProtoGrpcType as AdminTypes } from './gen/admin.ts';
import type { ProtoGrpcType as PeerTypes } from './gen/peer.ts';

/** The version of `peer.proto` that this build uses. Peers exchange it in Hello, and `clusterctl version` shows it. */
export const protocolVersion = 1;

/** The service constructors and definitions in the `clusteros.v1` package. */
export const { v1 } = (loadPackageDefinition(definition) as unknown as PeerTypes & AdminTypes).clusteros;
