// The gRPC service definitions that agents and clients share.
import { loadPackageDefinition } from '@grpc/grpc-js';
import { fromJSON } from '@grpc/proto-loader';
import { options } from './definition-options.ts';
import type * as Access from './gen/clusteros/v1/AccessService.ts';
import type * as Backup from './gen/clusteros/v1/BackupService.ts';
import type * as Cluster from './gen/clusteros/v1/ClusterService.ts';
import type * as Config from './gen/clusteros/v1/ConfigService.ts';
import type * as Console from './gen/clusteros/v1/ConsoleService.ts';
import type * as Health from './gen/clusteros/v1/HealthService.ts';
import type * as Home from './gen/clusteros/v1/HomeService.ts';
import type * as Job from './gen/clusteros/v1/JobService.ts';
import type * as Kubernetes from './gen/clusteros/v1/KubernetesService.ts';
import type * as Member from './gen/clusteros/v1/MemberService.ts';
import type * as Operation from './gen/clusteros/v1/OperationService.ts';
import type * as Package from './gen/clusteros/v1/PackageService.ts';
import type * as Role from './gen/clusteros/v1/RoleService.ts';
import type * as Upgrade from './gen/clusteros/v1/UpgradeService.ts';
import type * as User from './gen/clusteros/v1/UserService.ts';
import type { ProtoGrpcType as PeerTypes } from './gen/peer.ts';
import { isApiService } from './method.ts';
import { schema } from './schema.ts';

/** The version of `peer.proto` that this build uses. Peers exchange it in Hello, and `clusterctl version` shows it. */
export const protocolVersion = 2;

const definition = fromJSON(schema, options);

/** The constructors and definitions of the services between agents. */
export const { v1 } = (loadPackageDefinition(definition) as unknown as PeerTypes).clusteros;

export type ApiHandlers = Access.AccessServiceHandlers &
  Backup.BackupServiceHandlers &
  Cluster.ClusterServiceHandlers &
  Config.ConfigServiceHandlers &
  Console.ConsoleServiceHandlers &
  Health.HealthServiceHandlers &
  Home.HomeServiceHandlers &
  Job.JobServiceHandlers &
  Kubernetes.KubernetesServiceHandlers &
  Member.MemberServiceHandlers &
  Operation.OperationServiceHandlers &
  Package.PackageServiceHandlers &
  Role.RoleServiceHandlers &
  Upgrade.UpgradeServiceHandlers &
  User.UserServiceHandlers;
export type ApiClient = Access.AccessServiceClient &
  Backup.BackupServiceClient &
  Cluster.ClusterServiceClient &
  Config.ConfigServiceClient &
  Console.ConsoleServiceClient &
  Health.HealthServiceClient &
  Home.HomeServiceClient &
  Job.JobServiceClient &
  Kubernetes.KubernetesServiceClient &
  Member.MemberServiceClient &
  Operation.OperationServiceClient &
  Package.PackageServiceClient &
  Role.RoleServiceClient &
  Upgrade.UpgradeServiceClient &
  User.UserServiceClient;
type ApiDefinition = Access.AccessServiceDefinition &
  Backup.BackupServiceDefinition &
  Cluster.ClusterServiceDefinition &
  Config.ConfigServiceDefinition &
  Console.ConsoleServiceDefinition &
  Health.HealthServiceDefinition &
  Home.HomeServiceDefinition &
  Job.JobServiceDefinition &
  Kubernetes.KubernetesServiceDefinition &
  Member.MemberServiceDefinition &
  Operation.OperationServiceDefinition &
  Package.PackageServiceDefinition &
  Role.RoleServiceDefinition &
  Upgrade.UpgradeServiceDefinition &
  User.UserServiceDefinition;

/** The methods of all services of the API. No two have the same name, so one table of handlers and one client serve them all. */
export const apiMethods: ApiDefinition = Object.assign(
  {},
  ...Object.entries(definition).flatMap(([name, each]) => (isApiService(name) ? [each] : [])),
);
