// Creates the controllers listed in src/agent/registry.ts, and connects them to the agent.

import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import type { Logger } from 'pino';
import { remotePort } from '../../api/limits.ts';
import { realHost } from '../../host/host.ts';
import { hasSystemd } from '../../host/systemd.ts';
import { sentenceOf } from '../../model/problems/catalogue.ts';
import { ClockCheck } from '../../reconcile/clock-check.ts';
import type { Controller } from '../../reconcile/controller.ts';
import type { Counterparts } from '../../reconcile/counterparts.ts';
import type { Context } from '../../reconcile/definition.ts';
import { retryWithBackoff } from '../../reconcile/reconciler.ts';
import type { Config } from '../config.ts';
import { openBackup } from '../handlers/backups.ts';
import { examine } from '../handlers/health.ts';
import { catchUp } from '../handlers/leader.ts';
import { saveRecords } from '../handlers/services.ts';
import { settingsBackup } from '../handlers/state-backup.ts';
import { httpPortOf } from '../http/listener.ts';
import { definitions } from '../registry.ts';
import { StateCopies } from '../replication/state-copies.ts';
import { StateLink } from '../replication/state-link.ts';
import { decide } from '../request/decide.ts';
import type { AdminContext } from '../request/handler.ts';
import { Refusal } from '../request/refusal.ts';
import type { Environment } from '../runtime/environment.ts';
import { usageError } from '../start-error.ts';

/** The parts of the agent that integrations use. */
interface AgentParts {
  readonly copies: StateCopies;
  readonly isOnLoopback: boolean;
  readonly nowMs: () => number;
  readonly wallMs: () => number;
  /** Resolves when the agent has started. */
  readonly admin: Promise<AdminContext>;
}

const counterpartsOf = ({ admin }: AgentParts): Counterparts => ({
  ask: async (peer, name, request, timeoutMs) =>
    (await admin).peers.ask(peer, name, request, timeoutMs).catch(() => undefined),
});

function contextOf(service: string, { values }: Config, parts: AgentParts, clock: ClockCheck): Context {
  const { copies, isOnLoopback, nowMs, wallMs, admin } = parts;
  return {
    dataDir: values.dataDir,
    configDir: dirname(values.clusterKey),
    ports: { httpPort: httpPortOf(values), remotePort },
    isOnLoopback,
    peers: values.peers,
    tailscaled: values['integrations.tailscale.socket'],
    flag: name => values[`integrations.${service}.${name}`] === true,
    retry: retryWithBackoff,
    nowMs,
    wallMs,
    copies,
    counterparts: counterpartsOf(parts),
    trustedMs: async host => clock.trustedMs(host, (await admin).agent.view()),
    view: async () => (await admin).agent.view(),
    catchUp: async () => (await catchUp(await admin)).refused === undefined,
    detectSoftware: async () => (await admin).agent.detectSoftware(),
    leader: async () => (await admin).agent.leadership.leader,
    findings: async () => (await examine(await admin)).findings,
    stateBackup: async () => settingsBackup((await admin).agent),
    changeStorage: async (from, change) =>
      decide(await admin, { kind: 'change-storage', from, change }).then(
        () => true,
        error => (error instanceof Refusal ? false : Promise.reject(error)),
      ),
    async startBackup() {
      await openBackup(await admin, false).catch(error => {
        if (!(error instanceof Refusal)) throw error;
      });
    },
    record: async records => saveRecords(await admin, service, records),
  };
}

/** Nobody has set up this machine for a cluster, so nothing is taken from it when the agent leaves. */
const withoutWithdrawal = ({ withdraw: _withdraw, ...controller }: Controller): Controller => controller;

/** What remains of a controller that may not change this machine: as the leader, it still decides for the other members. */
const withoutMachine = ({
  facts: _facts,
  resume: _resume,
  withdraw: _withdraw,
  ...controller
}: Controller): Controller => ({
  ...controller,
  roleGroups: [],
  requests: {},
  capabilities: async () => [],
});

/** Returns the controllers that are not disabled. @throws StartError if a required integration is not installed */
export async function enabledControllers(
  config: Config,
  parts: AgentParts,
  needsSoftware = true,
): Promise<Controller[]> {
  const controllers: Controller[] = [];
  const clock = new ClockCheck({
    file: join(config.values.dataDir, 'clock'),
    counterparts: counterpartsOf(parts),
    wallMs: parts.wallMs,
    monotonicMs: parts.nowMs,
  });
  const canManage = process.geteuid?.() === 0 && (await hasSystemd(realHost()));
  for (const { name, software, needsNoSystemd, needsNetwork, create } of definitions) {
    const setting = `integrations.${name}.enabled` as const;
    if (config.values[setting] === false) continue;
    const controller = await create(contextOf(name, config, parts, clock));
    if (needsSoftware && software && config.values[setting] === true) {
      const found = await controller.capabilities?.(realHost());
      if (!found?.some(capability => capability.startsWith(`${name}-`)))
        throw usageError(
          `${setting} is true, but ${sentenceOf(software.notInstalled)}. Alternatively, change the setting to auto`,
        );
      if (!canManage)
        throw usageError(`${setting} is true, but that needs root and systemd: change the setting to auto`);
    }
    const lacksSystemd = !canManage && !needsNoSystemd;
    const lacksNetwork = parts.isOnLoopback && needsNetwork;
    controllers.push(lacksSystemd || lacksNetwork ? withoutMachine(controller) : controller);
  }
  return parts.isOnLoopback ? controllers.map(withoutWithdrawal) : controllers;
}

interface CopyParts {
  /** Resolves when the agent has started. */
  readonly admin: Promise<AdminContext>;
  readonly log: Logger;
  readonly clocks: Pick<Environment, 'nowMs' | 'wallMs' | 'setTimer'>;
}

/** Opens this node's copy of the replicated state folder, even if the integration that owns the folder is disabled. */
export function openCopies(dataDir: string, { admin, log, clocks }: CopyParts): Promise<StateCopies> {
  const [owner, another] = definitions.filter(each => each.copiedState);
  assert(owner?.copiedState && !another, 'peer.proto supports exactly one copied state folder');
  const { role, title, rules } = owner.copiedState;
  return StateCopies.open({
    service: owner.name,
    rules,
    ...clocks,
    folder: join(dataDir, 'copies', `${owner.name}-${role}`),
    link: peer =>
      new StateLink(
        admin.then(({ peers }) => peers.connect(peer)),
        clocks.setTimer,
      ),
    describe: async peer => (await admin).peers.describeCopy(peer),
    onProblem: why => log.warn({ event: 'copy.failed' }, `the local copy of ${title} is out of date: ${why}`),
  });
}
