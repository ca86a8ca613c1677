// `node-agent start`: runs the agent until it receives a signal.

import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { flushCompileCache } from 'node:module';
import { join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { type Logger, pino } from 'pino';
import { version } from '../../api/version.ts';
import { type Host, realHost } from '../../host/host.ts';
import { trimMemory } from '../../host/libc.ts';
import { evictUsers } from '../../host/port-holders.ts';
import { isSystemStopping } from '../../host/systemd.ts';
import { addressOf, hostOf, isLoopbackAddress, portOf } from '../address.ts';
import { clearAdminSocket, serveAdmin } from '../admin/admin-socket.ts';
import { peerHandlers } from '../admin/peer-requests.ts';
import { Agent } from '../agent.ts';
import { type Config, foundingPolicyFrom } from '../config.ts';
import { type CoreOptions, Cores } from '../cores.ts';
import { keyCheckOf } from '../handlers/cluster-key.ts';
import { describerOf } from '../handlers/invite.ts';
import { operationContextOf } from '../handlers/operations.ts';
import { followSchedule } from '../handlers/upgrade.ts';
import { collectWorkload, reused } from '../handlers/workload.ts';
import { httpPortOf, openHttp } from '../http/listener.ts';
import { openPages } from '../http/pages.ts';
import { readClusterKey } from '../identity/cluster-key.ts';
import { ClusterKeys } from '../identity/cluster-keys.ts';
import { loadIdentity, raiseEpoch, recordSignerOf } from '../identity/identity.ts';
import { hasOwnKeys, openKeyFiles } from '../identity/key-files.ts';
import { SignIns } from '../identity/sign-ins.ts';
import { KeyFollower } from '../key-follower.ts';
import { recordHistory } from '../leader/history.ts';
import { runOperations } from '../leader/operation-runner.ts';
import { duplicateNoticeMs, peerPort, stopTimeoutMs, trimIntervalMs, workloadLifeMs } from '../limits.ts';
import { PeerCalls } from '../peers/calls.ts';
import { KnownMembers } from '../peers/known-members.ts';
import { GrpcPeerTransport } from '../peers/transport.ts';
import type { StateCopies } from '../replication/state-copies.ts';
import { stateHandlers } from '../replication/state-service.ts';
import { noCaller } from '../request/caller.ts';
import type { AdminContext } from '../request/handler.ts';
import type { ClusterEvent } from '../runtime/event-log.ts';
import { Shutdown } from '../shutdown.ts';
import { exitCode, IdentityConflict, StartError } from '../start-error.ts';
import { ensureDataFolder, openStores } from '../storage/data-folder.ts';
import { readIfThere, writeDurably } from '../storage/durable-file.ts';
import { logDiskOf } from '../storage/log-disk.ts';
import { detectTailnet, waitForAddress } from '../tailnet/detect.ts';
import { followTailnet } from '../tailnet/follow.ts';
import type { TailnetWatcher } from '../tailnet/tailnet-watcher.ts';
import { enabledControllers, openCopies } from './controllers.ts';
import { findings } from './doctor.ts';
import { waitForRoom } from './full-disk.ts';
import { foundingMarker } from './init.ts';
import { renumberFirst } from './renumber-first.ts';
import { systemdNotifierFrom } from './systemd-notify.ts';

const nowMs = () => performance.now();
const wallMs = () => Date.now();
const clocks = { nowMs, wallMs, setTimer } as const;
const secretBytes = (count: number) => new Uint8Array(randomBytes(count));
const random = () => randomBytes(6).readUIntBE(0, 6) / 2 ** 48;

/** The components of a running agent. */
interface Started {
  readonly admin: AdminContext;
  readonly transport: GrpcPeerTransport;
  readonly follower: KeyFollower;
}

/** Runs the agent. Resolves with the exit code after SIGTERM or SIGINT; rejects when the agent cannot continue. */
export async function start(config: Config): Promise<number> {
  turnOffOptimisers();
  const { values } = config;
  const log = openLog(values.name);
  const systemd = systemdNotifierFrom(process.env, why => log.warn({ event: 'supervisor.silent' }, why));
  await waitForRoom(values, log, text => systemd.status(text));
  await renumberFirst(values, log, text => systemd.status(text));
  const node = await openNode(config, log);
  const { identity } = node;
  const { bind, follows, tailnet } = await findAddress(config, node, text => systemd.status(text));
  const failure = Promise.withResolvers<never>();
  failure.promise.catch(() => {});
  // Install the signal handlers before the first packet is sent, so that the agent always sends a leave message when it stops.
  const signal = new Promise<NodeJS.Signals>(resolve => {
    for (const each of ['SIGTERM', 'SIGINT'] as const) process.once(each, resolve);
  });
  // The integrations and the transport need the agent but are created before it, so they wait for this promise.
  const { promise: started, resolve: onStarted } = Promise.withResolvers<Started>();
  const whenAdmin = started.then(({ admin }) => admin);
  const copies = await openCopies(values.dataDir, { admin: whenAdmin, log, clocks });
  const isOnLoopback = isLoopbackAddress(hostOf(bind));
  const controllers = await enabledControllers(config, {
    admin: whenAdmin,
    copies,
    isOnLoopback,
    nowMs,
    wallMs,
  });
  const pages = started.then(({ admin, transport }) => openPages(admin, transport, tailnet));
  const routes = pages.then(opened => opened.routes);
  await takeBackPort(node.host, bind, httpPortOf(values));
  const closeHttp = await openHttp(values, routes, why => log.warn({ event: 'http.failed' }, why));
  // The epoch must be on disk before the first packet is sent.
  const epoch = await raiseEpoch(values.dataDir);
  const onFatal = failure.reject;
  const options = { ...ownOptions(config, node), address: bind, epoch, controllers, onFatal };
  const parts = await startAgent(config, node, options, { tailnet, copies, started });
  const { admin, transport } = parts;
  const { agent } = admin;
  logEvents(agent, node, onFatal);
  if (tailnet) followTailnet(tailnet, agent, follows, portOf(bind));
  recordHistory(agent);
  followSchedule(admin);
  runOperations(agent, operationContextOf(admin));
  const shutdown = new Shutdown(admin);
  onStarted(parts);
  const closeAdmin = await serveAdmin(admin, values['admin.socket']);
  const { close: closePages } = await pages;
  settleIn();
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
  if (!isOnLoopback && (await isSystemStopping(node.host))) await shutdown.handOver();
  tailnet?.close();
  const limit = setTimeout(() => {
    const problem = `could not stop within ${stopTimeoutMs / 1000} s; exiting now, which the other machines may treat as a crash`;
    log.error({ event: 'agent.stop-timeout' }, problem);
    process.exit(exitCode.failed);
  }, stopTimeoutMs);
  await agent.stop();
  await copies.close();
  admin.peers.close();
  // Close the admin API after the agent, so that `clusterctl events --watch` still shows the shutdown event.
  for (const close of [closeAdmin, closePages, closeHttp]) close();
  clearTimeout(limit);
  // Keep sending watchdog notifications until shutdown is complete, because any notification after SIGTERM restarts systemd's watchdog
  // timer.
  systemd.close();
  return exitCode.done;
}

interface AgentInputs {
  readonly tailnet: TailnetWatcher | undefined;
  readonly copies: StateCopies;
  readonly started: Promise<Started>;
}

/** Creates the cores, the keys, the transport and the agent, in that order, then starts listening for peers. @throws StartError */
async function startAgent(
  config: Config,
  { identity, keyFiles, logStore, logDisk, tableStore, host }: Node,
  options: CoreOptions,
  { tailnet, copies, started }: AgentInputs,
): Promise<Started> {
  const seal = recordSignerOf(identity);
  const machine = { ...clocks, logStore, logDisk, tableStore, host, seal, random, secretBytes };
  const cores = await Cores.load(options, machine);
  const keys = new ClusterKeys(keyFiles, cores);
  const members = new KnownMembers(identity.id, cores, seal, tailnet);
  const transport = new GrpcPeerTransport({
    identity,
    keys,
    members,
    handlers: started.then(({ admin }) => peerHandlers(admin)),
    keyHandlers: started.then(({ admin, follower }) => ({
      check: keyCheckOf(admin),
      describe: describerOf(admin),
      onKey: key => follower.offered(key),
    })),
    nowMs,
    wallMs,
  });
  transport.serve(stateHandlers(copies));
  await takeBackPort(host, options.address, portOf(options.address));
  const agent = await Agent.start({ ...options, sealer: keys }, { ...machine, transport }, cores);
  const peers = new PeerCalls(transport);
  const admin = {
    agent,
    keys,
    signIns: await SignIns.open(agent, config.values.dataDir),
    copies,
    host,
    peers,
    diagnose: () => findings(config, host),
    workload: reused(workloadLifeMs, () => collectWorkload({ agent, peers, host })),
    ...(tailnet && { tailnetTag: config.values['integrations.tailscale.tag'] }),
    caller: noCaller,
  };
  return { admin, transport, follower: new KeyFollower({ agent, keys, transport, setTimer }) };
}

/** The agent mostly waits, so V8's optimising compilers would cost 10 MB and save little. This invalidates the code cache of later imports. */
const turnOffOptimisers = () => setFlagsFromString('--no-turbofan --no-maglev');

function settleIn(): void {
  // Write the compile cache now, so that the next start can use it even if this process is killed.
  flushCompileCache();
  setInterval(trimMemory, trimIntervalMs).unref();
}

/** Ends a user's program that has taken `port`. An agent that listens on localhost has no cluster, and so has no right to any port. */
async function takeBackPort(host: Host, bind: string, port: number | undefined): Promise<void> {
  const mayEvict = process.geteuid?.() === 0 && !isLoopbackAddress(hostOf(bind));
  if (mayEvict && port !== undefined) await evictUsers(host, [port]);
}

/** The agent options that come from the configuration and the data folder. */
function ownOptions({ values, sources }: Config, node: Node) {
  // A machine with a ticket never creates a cluster, because it must join the cluster that issued the ticket.
  const policy = foundingPolicyFrom(node.keyFiles.isTicket ? 'join' : values.bootstrap);
  return {
    id: node.identity.id,
    name: values.name,
    nameIsSet: sources.name !== 'default',
    clusterName: values.clusterName,
    version,
    peers: values.peers,
    tags: { ...values.tags, ...(values.kind !== 'auto' && { kind: values.kind }) },
    bootstrap: node.marker && !node.keyFiles.isTicket ? ({ kind: 'found' } as const) : policy,
  };
}

async function closeAfter(error: unknown, dataDir: string, transport: GrpcPeerTransport): Promise<void> {
  if (error instanceof IdentityConflict) {
    // Write a marker file that blocks the next start. Otherwise, the conflict would recur when systemd restarts the agent.
    await writeDurably(conflictMarker(dataDir), `${error.message}\n`);
    // Notify the other process that uses this identity. Otherwise, that process could mistake this one for an earlier run of itself.
    if (error.address !== '') {
      transport.dial(error.address);
      await new Promise(resolve => setTimeout(resolve, duplicateNoticeMs));
    }
  }
  await transport.close();
}

type Node = Awaited<ReturnType<typeof openNode>>;

/** Opens the keys, identity, log and member table on this node's disk. @throws StartError */
async function openNode({ values }: Config, log: Logger) {
  const { dataDir } = values;
  // A missing key is the most common mistake, so report it before anything is created.
  if (!hasOwnKeys(dataDir)) await readClusterKey(values.clusterKey);
  await ensureDataFolder(dataDir);
  await refuseAfterConflict(dataDir);
  const identity = await loadIdentity(dataDir);
  const keyFiles = await openKeyFiles({ path: values.clusterKey, dataDir }, (text, isProblem) =>
    log[isProblem ? 'warn' : 'info']({ event: 'key.changed' }, text),
  );
  const logDisk = logDiskOf(dataDir, process.env.NOTIFY_SOCKET !== undefined);
  const stores = await openStores(dataDir, what => log.warn({ event: 'table.rebuilt' }, what));
  await clearAdminSocket(values['admin.socket']);
  const marker = await foundingMarker(dataDir);
  return { keyFiles, identity, log, logDisk, ...stores, marker, host: realHost() };
}

/** Returns the address on which this node listens. By default, waits for the node's tailnet address. */
async function findAddress(config: Config, { log, host }: Node, onStage: (text: string) => void) {
  const { values, sources } = config;
  const tailnet = await detectTailnet(config, host, clocks);
  tailnet?.start();
  /** Whether this node listens on its tailnet address and rebinds when that address changes. */
  const follows = sources.bind === 'default';
  const bind =
    tailnet && follows ? addressOf(await waitForAddress(tailnet, log, onStage), peerPort) : values.bind;
  return { bind, follows, tailnet };
}

/** Creates a logger that writes each event to stdout as one line of JSON. */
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

function setTimer(delayMs: number, run: () => void): () => void {
  let immediate: NodeJS.Immediate | undefined;
  // Node.js polls its sockets before it runs setImmediate callbacks, so messages that have already arrived are handled before `run` is
  // called.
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
 * Fails if the previous run stopped because of a duplicate identity and the operator has not removed the marker file.
 * @throws StartError
 */
async function refuseAfterConflict(dataDir: string): Promise<void> {
  const marker = conflictMarker(dataDir);
  const text = await readIfThere(marker);
  if (text === undefined) return;
  const [what] = text.split('\n');
  throw new StartError(
    `${what}. If this cluster has no other machines, delete ${marker} instead`,
    exitCode.denied,
  );
}
