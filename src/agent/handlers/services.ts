// Admin API handlers for services: showing roles, moving the exclusive role, rotating keys and recovering a datastore.
import type { KeyRotation } from '../../api/gen/clusteros/v1/KeyRotation.ts';
import type { ServicePart } from '../../api/gen/clusteros/v1/ServicePart.ts';
import type { MemberRecord } from '../../membership/member.ts';
import { isReachable } from '../../membership/member.ts';
import { serviceRecordsMax } from '../../model/limits.ts';
import type { ServiceReport } from '../../model/report.ts';
import { reportText } from '../../model/report.ts';
import type { Assignment } from '../../model/state/cluster-state.ts';
import type { ServiceRecord } from '../../model/state/command.ts';
import type { Integration, SecretKey } from '../../reconcile/controller.ts';
import { isIntegration } from '../../reconcile/controller.ts';
import type { Agent } from '../agent.ts';
import { keySwitchTimeoutMs, serviceMovedMs } from '../limits.ts';
import { definitions } from '../registry.ts';
import { isNewer } from '../replication/manifest.ts';
import type { DatedCopy } from '../replication/state-copies.ts';
import { decide, memberNamed } from '../request/decide.ts';
import type { AdminContext, Handler } from '../request/handler.ts';
import { waitLimitMs } from '../request/handler.ts';
import { notFound, Refusal, rejected, unavailable } from '../request/refusal.ts';
import { wireReport } from '../request/replies.ts';
import { secretIdOf } from '../runtime/cluster-view.ts';

/** @throws Refusal if the service is not enabled on this agent */
function integrationNamed({ options: { controllers } }: Agent, service: string): Integration | undefined {
  const found = controllers.find(({ name }) => name === service);
  if (found) return isIntegration(found) ? found : undefined;
  const names = controllers.map(({ name }) => name).join(', ');
  throw notFound(
    'no-such-service',
    `service "${service}" is unknown or not enabled on this agent (enabled: ${names || 'none'})`,
  );
}

/** Explains why no member has a role in a service; undefined if that is unknown. */
function idleReasonOf(agent: Agent, service: string): string | undefined {
  const fixes: Readonly<Record<string, string>> = {
    home: 'the home folders are not stored on the machines: run "clusterctl home set replicated"',
    backup: 'run "clusterctl backup set" as root',
  };
  const datastore = integrationNamed(agent, service)?.datastore;
  return datastore ? datastore.idleReason(agent.view()) : fixes[service];
}

export function exclusiveOf({ state }: Agent, service: string): Assignment | undefined {
  return state.assignments.find(each => each.service === service && each.exclusive);
}

/** Returns a node's status report for a role assignment. */
export function reportOf(
  agent: Agent,
  { service, role, node, token }: Assignment,
): ServiceReport | undefined {
  return agent
    .record(node)
    ?.services.find(each => each.service === service && each.role === role && each.token === token);
}

/** Returns the state of each service role. The exclusive role comes first; the rest are sorted by role and name. */
export const showService: Handler<'GetService'> = async (admin, { service }) => {
  const { agent, peers, copies } = admin;
  const exclusive = exclusiveOf(agent, service);
  const copyOn = async ({ id, address, state }: MemberRecord): Promise<DatedCopy | undefined> =>
    isReachable(state) ? peers.describeCopy({ id, address }).catch(() => undefined) : undefined;
  const holder = exclusive && agent.record(exclusive.node);
  // Only one service has a replicated state folder.
  const findings = agent.health.findings();
  const isCopied = copies.service === service;
  const newest = isCopied && holder ? copyOn(holder) : undefined;
  const partOf = async (record: MemberRecord, report: ServiceReport): Promise<ServicePart> => {
    const holds = record.id === exclusive?.node && report.role === exclusive.role;
    const own = findings.filter(({ reporter }) => reporter === agent.nameOf(record.id));
    const part = {
      member: agent.nameOf(record.id),
      memberState: record.state,
      report: wireReport(report, record, own),
      holds,
    };
    if (!isCopied || (!holds && report.role !== 'standby')) return part;
    const copy = await (holds ? newest : copyOn(record));
    return { ...part, ...nearness(copy, await newest), copiedAtMs: copy?.atMs ?? 0 };
  };
  const parts = agent
    .records()
    // Skip removed members, whose records still contain their last reports.
    .filter(({ id }) => !agent.isRemoved(id))
    .flatMap(record =>
      record.services
        .filter(each => each.service === service && each.state !== 'released')
        .map(report => partOf(record, report)),
    );
  if (parts.length === 0 && !agent.state.assignments.some(each => each.service === service)) {
    const idle = idleReasonOf(agent, service);
    throw notFound('no-role', `${service} is not running: ${idle || 'no machine has been assigned a role'}`);
  }
  const order = ({ holds, report, member }: ServicePart) => `${holds ? 0 : 1} ${report?.role} ${member}`;
  return { service, parts: (await Promise.all(parts)).sort((a, b) => order(a).localeCompare(order(b))) };
};

function nearness(
  copy: DatedCopy | undefined,
  newest: DatedCopy | undefined,
): Pick<ServicePart, 'copy' | 'behindMs'> {
  if (copy?.token === 0) return { copy: 'none' };
  if (!copy || !newest) return { copy: 'unknown' };
  if (!isNewer(newest, copy)) return { copy: 'current' };
  return { copy: 'behind', behindMs: Math.max(0, newest.atMs - copy.atMs) };
}

/** Moves a service's exclusive role to another member, and waits until the service is running there. */
export const moveService: Handler<'MoveService'> = async (admin, { service, member }) => {
  const { agent } = admin;
  const exclusive = exclusiveOf(agent, service);
  if (!exclusive) throw notFound('no-such-service', `service ${service} has no exclusive role to move`);
  const { role, node, token } = exclusive;
  if (admin.copies.service !== service)
    throw rejected(
      'no-copy',
      `the leader places the ${service} ${role}: to move it, drain ${agent.nameOf(node)}`,
    );
  const standbys = agent
    .records()
    .filter(({ id, state }) => id !== node && state === 'alive')
    .filter(({ id }) => reportOf(agent, { ...exclusive, role: 'standby', node: id })?.state === 'ready')
    .map(({ id }) => id)
    .sort();
  const target = member === '' ? standbys[0] : memberNamed(admin, member).id;
  if (target === node)
    throw rejected('held-already', `${agent.nameOf(node)} is already the ${service} ${role}`);
  if (target === undefined || !standbys.includes(target))
    throw rejected(
      'no-copy',
      `${member === '' ? 'there is no' : `${member} is not a`} standby with a current copy of the ${service} ${role} state: run "clusterctl service show ${service}"`,
    );
  await decide(admin, { kind: 'move', service, role, node: target, from: token });
  const report = () => {
    const present = exclusiveOf(agent, service);
    return present?.node === target ? reportOf(agent, present) : undefined;
  };
  await agent.until(() => report()?.state === 'ready', waitLimitMs(admin, serviceMovedMs));
  if (report()?.state === 'ready') return showService(admin, { service });
  const detail = reportText(report());
  throw unavailable(
    'not-ready',
    `${agent.nameOf(target)} was assigned the role, but is not ready yet${detail ? ` (${detail})` : ''}: run "clusterctl operations" to see the progress`,
  );
};

/** The key of a service; undefined if it has none yet. */
export function keyOf({ state }: Agent, service: string): SecretKey | undefined {
  const key = definitions.find(({ name }) => name === service)?.key;
  return key && Object.hasOwn(state.secrets, key.name) ? key : undefined;
}

/** @param waits whether to wait until all reachable members use the new key */
export async function replaceKey(
  admin: AdminContext,
  service: string,
  key: SecretKey,
  waits: boolean,
): Promise<void> {
  const { agent } = admin;
  await decide(admin, { kind: 'replace-secret', name: key.name, sealed: agent.newSecret(key.bytes) });
  if (waits)
    await agent.until(
      () => usersOf(agent, service, key).awaited.length === 0,
      waitLimitMs(admin, keySwitchTimeoutMs),
    );
}

export const rotateKey: Handler<'RotateServiceKey'> = async (admin, { service, dryRun }) => {
  const { agent } = admin;
  const key = keyOf(agent, service);
  const idle = key ? undefined : integrationNamed(agent, service)?.datastore?.idleReason(agent.view());
  if (idle) throw notFound('no-role', `${service} is not running: ${idle}`);
  if (!key) throw notFound('no-such-service', `service ${service} has no key to replace`);
  if (!dryRun) await replaceKey(admin, service, key, true);
  return { key: key.name, ...usersOf(agent, service, key) };
};

/**
 * Returns the members that use the current key (`using`), the members that do not use it yet (`awaited`), and the unreachable members
 * (`away`).
 */
function usersOf(
  agent: Agent,
  service: string,
  { name, roles }: SecretKey,
): Required<Omit<KeyRotation, 'key'>> {
  const present = secretIdOf(agent.state, name);
  const using: string[] = [];
  const awaited: string[] = [];
  const away: string[] = [];
  for (const { id, state, services } of agent.records()) {
    const reports = services.filter(
      each =>
        each.service === service &&
        each.role !== 'standby' &&
        (roles === undefined || roles.includes(each.role)) &&
        each.state !== 'released' &&
        each.state !== 'absent',
    );
    if (reports.length === 0) continue;
    const kept = reports.every(({ keyId }) => keyId === present) ? using : awaited;
    (isReachable(state) ? kept : away).push(agent.nameOf(id));
  }
  return { using: using.sort(), awaited: awaited.sort(), away: away.sort() };
}

/** Recovers a service from one member's data, or from a snapshot on that member. */
export const recoverService: Handler<'RecoverService'> = async (admin, { service, member, snapshot }) => {
  const { agent } = admin;
  const { id: node } = memberNamed(admin, member);
  const found = integrationNamed(agent, service)?.datastore?.recoverable(agent.view(), node);
  if (!found)
    throw rejected(
      'no-server',
      `${agent.nameOf(node)} has no data to recover ${service} from: run "clusterctl service show ${service}"`,
    );
  const { role, token } = found.assignment;
  const former = agent.state.operations.at(-1)?.id ?? 0;
  await decide(admin, {
    kind: 'open-operation',
    operation: 'recover',
    service,
    role,
    node,
    token,
    steps: found.steps,
    atMs: Math.round(agent.wallMs),
    spec: { snapshot },
  });
  const opened = agent.state.operations.findLast(
    each => each.id > former && each.kind === 'recover' && each.service === service && each.node === node,
  );
  return { operation: opened?.id ?? 0 };
};

/** Discards a service's stored state, so that the service starts empty. */
export const forgetService: Handler<'ForgetService'> = async (admin, { service }) => {
  const { agent } = admin;
  const datastore = integrationNamed(agent, service)?.datastore;
  if (!datastore) throw rejected('needed', `${service} has no stored state to discard`);
  const disruption = datastore.forgetRefusal(agent.view());
  if (disruption !== undefined) throw rejected('needed', disruption);
  await decide(admin, { kind: 'forget-service', service, atMs: Math.round(agent.wallMs) });
  return {};
};

/** Saves a service's records in the cluster state. Resolves with false if they were not committed. The call is safe to retry. */
export async function saveRecords(
  admin: AdminContext,
  service: string,
  wanted: readonly ServiceRecord[],
): Promise<boolean> {
  const { state, wallMs } = admin.agent;
  const saved = state.serviceRecords.filter(each => each.service === service);
  const isSaved = ({ key, message }: ServiceRecord) =>
    saved.some(each => each.key === key && each.message === message);
  // The cluster state keeps only the newest records.
  const records = wanted.slice(-serviceRecordsMax).filter(record => !isSaved(record));
  if (records.length === 0) return true;
  const command = { kind: 'save-records', service, records, atMs: Math.round(wallMs) } as const;
  return decide(admin, command).then(
    () => true,
    error => {
      if (error instanceof Refusal) return false;
      throw error;
    },
  );
}
