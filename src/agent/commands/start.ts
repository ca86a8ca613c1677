// `node-agent start`: runs the agent until it receives a signal.
import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { flushCompileCache } from 'node:module';
import { join } from 'node:path';
import { type Logger, pino } from 'pino';
import { version } from '../../api/version.ts';
import { operatorCommandFrom } from '../../election/command.ts';
import { realHost } from '../../integrations/host.ts';
import { addressOf, portOf } from '../address.ts';
import { clearAdminSocket, serveAdmin } from '../admin/admin-socket.ts';
import { noCaller } from '../admin/caller.ts';
import { expectKey, keyCheckOf } from '../admin/cluster-key.ts';
import type { AdminContext } from '../admin/handler.ts';
import { recordHistory } from '../admin/history.ts';
import { KeyFollower } from '../admin/key-follower.ts';
import { linkTo } from '../admin/members.ts';
import { collectWorkload, ownUsage, reused } from '../admin/workload.ts';
import { Agent } from '../agent.ts';
import { type Config, foundingPolicyFrom } from '../config.ts';
import { openHttp } from '../http/listener.ts';
import { openPages } from '../http/pages.ts';
import { readClusterKey } from '../identity/cluster-key.ts';
import { loadIdentity, raiseEpoch, recordSignerOf } from '../identity/identity.ts';
import { hasOwnKeys, openClusterKeys } from '../identity/key-files.ts';
import { duplicateNoticeMs, peerPort, stopTimeoutMs, workloadLifeMs } from '../limits.ts';
import { PeerCalls } from '../peers/calls.ts';
import type { PeerHandlers } from '../peers/handlers.ts';
import { KnownMembers } from '../peers/known-members.ts';
import { GrpcPeerTransport } from '../peers/transport.ts';
import { stateHandlers } from '../replication/state-service.ts';
import type { Environment } from '../runtime/environment.ts';
import type { ClusterEvent } from '../runtime/event-log.ts';
import { exitCode, IdentityConflict, StartError } from '../start-error.ts';
import { ensureDataFolder, openStores } from '../storage/data-folder.ts';
import { readIfThere, writeDurably } from '../storage/durable-file.ts';
import { logDiskOf, makeRoom } from '../storage/log-disk.ts';
import { openTags, type TagStore } from '../storage/tags.ts';
import { detectTailnet, waitForAddress } from '../tailnet/detect.ts';
import { followTailnet } from '../tailnet/follow.ts';
import { findings } from './doctor.ts';
import { foundingMarker } from './init.ts';
import { enabledIntegrations, openCopies } from './integrations.ts';
import { systemdNotifierFrom } from './systemd-notify.ts';

const nowMs = () => performance.now();
const wallMs = () => Date.now();
const clocks = { nowMs, wallMs, setTimer } as const;

/** Runs the agent. Resolves with the exit code after SIGTERM or SIGINT; rejects when the agent cannot continue. */
export async function start(config: Config): Promise<number> {
  const { values } = config;
  const node = await openNode(config);
  const { identity, keys, log } = node;
  const systemd = systemdNotifierFrom(process.env, why => log.warn({ event: 'supervisor.silent' }, why));
  const network = await openNetwork(config, node, text => systemd.status(text));
  const { bind, follows, tailnet, transport, members, environment } = network;
  const failure = Promise.withResolvers<never>();
  failure.promise.catch(() => {});
  // Handle signals before the first packet is sent, so that the agent always sends a leave message when it stops.
  const signal = new Promise<NodeJS.Signals>(resolve => {
    for (const each of ['SIGTERM', 'SIGINT'] as const) process.once(each, resolve);
  });
  const ready = Promise.withResolvers<AdminContext>();
  const calls = new PeerCalls(transport);
  const copies = await openCopies(values.dataDir, { transport, calls, log, clocks });
  transport.serve(stateHandlers(copies, members));
  const integrations = await enabledIntegrations(config, { calls, copies, wallMs, admin: ready.promise });
  const pages = ready.promise.then(admin => openPages(admin, transport, tailnet));
  const routes = pages.then(opened => opened.routes);
  const closeHttp = await openHttp(values, routes, why => log.warn({ event: 'http.failed' }, why));
  // The epoch must be on disk before the first packet is sent.
  const epoch = await raiseEpoch(values.dataDir);
  const options = {
    ...ownOptions(config, node),
    address: bind,
    epoch,
    integrations,
    onFatal: failure.reject,
  };
  const agent = await Agent.start(options, environment);
  members.follow(identity.id, agent);
  const follower = new KeyFollower({ agent, keys, transport, setTimer });
  logEvents(agent, node, failure.reject);
  if (tailnet) followTailnet(tailnet, agent, follows, portOf(bind));
  const admin = {
    agent,
    keys,
    copies,
    host: environment.host,
    peers: calls,
    diagnose: () => findings(config, environment.host),
    workload: reused(workloadLifeMs, () => collectWorkload({ agent, peers: calls })),
    caller: noCaller,
  };
  transport.answer(peerHandlers(admin, node.tagStore));
  transport.keyExchange.answer(keyCheckOf(admin), key => follower.offered(key));
  recordHistory(agent);
  const closeAdmin = await serveAdmin(admin, values['admin.socket']);
  ready.resolve(admin);
  const { close: closePages } = await pages;
  // Write the compile cache now, so that the next start can use it even if this process is killed.
  flushCompileCache();
  log.info(
    { event: 'agent.started', id: identity.id, epoch, address: bind, version },
    `listening on ${bind}`,
  );
  systemd.ready();
  systemd.status(`listening on ${bind}`);
  await Promise.race([signal, failure.promise]).catch(async error => {
    await closeAfter(error, values.dataDir, transport);
    throw error;
  });
  tailnet?.close();
  systemd.close();
  const limit = setTimeout(() => process.exit(exitCode.failed), stopTimeoutMs);
  await agent.stop();
  await copies.close();
  calls.close();
  // Close the admin API after the agent, so that `clusterctl events --watch` still shows the stop.
  for (const close of [closeAdmin, closePages, closeHttp]) close();
  clearTimeout(limit);
  return exitCode.done;
}

/** The agent options that come from the configuration and the data folder. */
function ownOptions({ values, sources }: Config, node: Node) {
  // A machine with a ticket never creates a cluster, because it must join the cluster that issued the ticket.
  const policy = foundingPolicyFrom(node.keys.isTicket ? 'join' : values.bootstrap);
  return {
    id: node.identity.id,
    name: values.name,
    nameIsSet: sources.name !== 'default',
    clusterName: values.clusterName,
    version,
    peers: values.peers,
    tags: node.tagStore.tags(),
    bootstrap: node.marker && !node.keys.isTicket ? ({ kind: 'found' } as const) : policy,
    sealer: node.keys,
  };
}

async function closeAfter(error: unknown, dataDir: string, transport: GrpcPeerTransport): Promise<void> {
  if (error instanceof IdentityConflict) {
    // systemd restarts the agent, so write a marker that makes the next start fail. Otherwise, the conflict would recur.
    await writeDurably(conflictMarker(dataDir), `${error.message}\n`);
    // Notify the other process that uses this node's identity. Otherwise, it could mistake this process for an earlier boot of the same node.
    if (error.address !== '') {
      transport.dial(error.address);
      await new Promise(resolve => setTimeout(resolve, duplicateNoticeMs));
    }
  }
  await transport.close();
}

type Node = Awaited<ReturnType<typeof openNode>>;

/** Opens the keys, identity, tags, log and member table on this node's disk. @throws StartError */
async function openNode({ values }: Config) {
  const { dataDir } = values;
  // A missing key is the most common mistake, so report it before anything is created.
  if (!hasOwnKeys(dataDir)) await readClusterKey(values.clusterKey);
  await ensureDataFolder(dataDir);
  await refuseAfterConflict(dataDir);
  const tagStore = await openTags(dataDir, values.tags);
  const identity = await loadIdentity(dataDir);
  const log = openLog(values.name);
  const keys = await openClusterKeys({ path: values.clusterKey, dataDir }, (text, isProblem) =>
    log[isProblem ? 'warn' : 'info']({ event: 'key.changed' }, text),
  );
  const logDisk = logDiskOf(dataDir);
  await makeRoom(logDisk, dataDir);
  const stores = await openStores(dataDir, what => log.warn({ event: 'table.rebuilt' }, what));
  await clearAdminSocket(values['admin.socket']);
  return { keys, tagStore, identity, log, logDisk, ...stores, marker: await foundingMarker(dataDir) };
}

const secretBytes = (count: number) => new Uint8Array(randomBytes(count));

/** Waits for the address of this node and prepares its transport. The transport is not listening or sending yet. */
async function openNetwork(
  config: Config,
  { identity, keys, log, logDisk, logStore, tableStore }: Node,
  onStage: (text: string) => void,
) {
  const { values, sources } = config;
  const host = realHost();
  const tailnet = await detectTailnet(config, host, clocks);
  tailnet?.start();
  /** Whether this node listens on its tailnet address, even after that address changes. */
  const follows = sources.bind === 'default';
  const bind =
    tailnet && follows ? addressOf(await waitForAddress(tailnet, log, onStage), peerPort) : values.bind;
  const seal = recordSignerOf(identity);
  const members = new KnownMembers(seal, tailnet);
  const transport = new GrpcPeerTransport({
    identity,
    keys,
    nowMs,
    wallMs,
    members,
  });
  const environment: Environment = {
    ...clocks,
    transport,
    logStore,
    logDisk,
    tableStore,
    host,
    seal,
    random: () => randomBytes(6).readUIntBE(0, 6) / 2 ** 48,
    secretBytes,
  };
  return { bind, follows, tailnet, transport, members, environment };
}

/** Creates a logger that writes one line of JSON for each event to stdout. */
function openLog(node: string): Logger {
  return pino({
    base: { node },
    timestamp: pino.stdTimeFunctions.isoTime,
    formatters: { level: label => ({ level: label }) },
    redact: { paths: ['key', 'token.key', 'authkey', 'secret', 'clusterKey'], censor: '[redacted]' },
  });
}

/** Writes the agent's events to the log, and deletes the `node-agent init --found` marker once this node is a member. */
function logEvents(agent: Agent, { log, marker }: Node, fail: (error: unknown) => void): void {
  const write = ({ event, level, member, message, fields }: ClusterEvent) => {
    log[level]({ event, ...(member === '' ? {} : { member }), ...fields }, message);
    if (event === 'agent.ready' && marker) rm(marker, { force: true }).catch(fail);
  };
  agent.events.recent().forEach(write);
  agent.events.listen(write);
}

/** Handles peer RPCs, including those this node sends to itself. */
function peerHandlers({ agent, host, keys, copies }: AdminContext, tagStore: TagStore): PeerHandlers {
  const { id, integrations } = agent.options;
  return {
    usage: async () => ownUsage(),
    links: async ({ members }) => ({ links: members.map(member => linkTo(agent, member)) }),
    tag: async ({ set, remove }) => {
      const tags = await tagStore.change(set, remove);
      agent.describe({ tags });
      return { tags };
    },
    confirm: async () => ({ refused: '', ...(await agent.consensus.readIndex()) }),
    handOver: async ({ target }) => ({ refused: (await agent.consensus.handOver(target)) ?? '' }),
    decide: async ({ command: bytes, client, seq, by, atMs }) => {
      const command = operatorCommandFrom(bytes);
      if (command === undefined) return { refused: 'unknown-command' };
      const refused = await agent.consensus.decide(command, { client, seq, ...(by ? { by, atMs } : {}) });
      return { refused: refused ?? '', index: agent.consensus.logIndexes.applied };
    },
    expectKey: ({ key }) => expectKey(keys, id, new Uint8Array(key)),
    describeCopy: async () => copies.describe(),
    counterpart: async ({ service, question }, asker) => {
      const asked = integrations.find(({ name }) => name === service);
      if (!asked?.answer)
        throw new Error(`service ${service} is not enabled on this agent, or does not accept requests`);
      return { answer: await asked.answer(host, question, asker) };
    },
  };
}

function setTimer(delayMs: number, run: () => void): () => void {
  let immediate: NodeJS.Immediate | undefined;
  // Node.js reads its sockets between timers and immediates, so messages that have already arrived are handled before `run` is called.
  const timer = setTimeout(() => {
    immediate = setImmediate(run);
  }, delayMs);
  return () => {
    clearTimeout(timer);
    clearImmediate(immediate);
  };
}

const conflictMarker = (dataDir: string) => join(dataDir, 'identity-conflict');

/**
 * Fails if the previous run stopped because of a duplicate identity, and the operator has not removed the marker since then.
 * @throws StartError
 */
async function refuseAfterConflict(dataDir: string): Promise<void> {
  const marker = conflictMarker(dataDir);
  const text = await readIfThere(marker);
  if (text === undefined) return;
  const [what] = text.split('\n');
  throw new StartError(
    `${what}. If this cluster has no other member, delete ${marker} instead`,
    exitCode.denied,
  );
}
