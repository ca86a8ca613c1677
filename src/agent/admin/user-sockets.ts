// Lets the users of this machine read what the web page shows. Each user of the cluster has a socket and limits of her own, so one who floods
// the agent slows down only herself. Other accounts share a socket. Node.js cannot ask the kernel who has connected (SO_PEERCRED).
import { once } from 'node:events';
import { chmod, chown, rm } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import { viewerSocketOf } from '../../api/admin-client.ts';
import { apiMethods } from '../../api/proto.ts';
import { SerialQueue } from '../../host/serial.ts';
import { settingsIn } from '../../model/users.ts';
import { guardedServer } from '../guarded-server.ts';
import { userMessageBytesMax, viewerCallIntervalMs, viewerSocketsMax, viewerWaitMsMax } from '../limits.ts';
import { Pace } from '../pacing.ts';
import { anonymousUserOn, authorise } from '../request/caller.ts';
import type { AdminContext, AdminMethod } from '../request/handler.ts';
import { unavailable } from '../request/refusal.ts';
import { adminHandlers, requests } from './requests.ts';

function viewerServer(admin: AdminContext, uid: number | undefined) {
  const caller = () => ({
    ...anonymousUserOn(admin.agent.nameOf(admin.agent.options.id)),
    ...(uid !== undefined && { uid }),
  });
  let nextMs = 0;
  const guarded = guardedServer({
    messageBytesMax: userMessageBytesMax,
    async check(_call, method) {
      // `doctor` runs dozens of programs as root.
      authorise(caller(), method === 'Diagnose' ? 'operator' : requests[method as AdminMethod][0]);
      const waitMs = Math.max(0, nextMs - performance.now());
      if (waitMs > viewerWaitMsMax) throw unavailable('busy', 'too many requests: try again, or use sudo');
      nextMs = performance.now() + waitMs + viewerCallIntervalMs;
      if (waitMs > 0) await pause(waitMs);
    },
  });
  guarded.server.addService(
    apiMethods,
    adminHandlers(admin, async () => caller()),
  );
  return guarded;
}

/** Resolves with a function that closes the socket. @param uid its owner; undefined for the shared socket */
async function listen(admin: AdminContext, adminPath: string, uid?: number): Promise<() => void> {
  const path = viewerSocketOf(adminPath, uid);
  const pace = new Pace();
  /** Most users never connect to most members. */
  let grpc: ReturnType<typeof viewerServer> | undefined;
  const listener: Server = createServer(socket => {
    grpc ??= viewerServer(admin, uid);
    grpc.injectConnection(pace.wrap(socket));
  });
  listener.maxConnections = viewerSocketsMax;
  await rm(path, { force: true });
  await once(listener.listen({ path }), 'listening');
  await chmod(path, uid === undefined ? 0o666 : 0o600);
  if (uid !== undefined) await chown(path, uid, 0);
  return () => {
    listener.close();
    grpc?.server.forceShutdown();
  };
}

/** Opens the sockets next to the admin socket, and follows the list of users. Resolves with a function that closes them. */
export async function serveUsers(admin: AdminContext, adminPath: string): Promise<() => void> {
  const { agent } = admin;
  const closeShared = await listen(admin, adminPath);
  const open = new Map<number, () => void>();
  const changes = new SerialQueue();
  const match = async (uids: readonly number[]) => {
    for (const [uid, close] of open) if (!uids.includes(uid) && open.delete(uid)) close();
    for (const uid of uids) if (!open.has(uid)) open.set(uid, await listen(admin, adminPath, uid));
  };
  const report = ({ message }: Error) =>
    agent.events.report('access.failed', `some users must share a socket: ${message}`, { level: 'warn' });
  let version: number | undefined;
  const follow = () => {
    if (version === agent.state.settings.users?.version || process.geteuid?.() !== 0) return;
    version = agent.state.settings.users?.version;
    changes.run(async () => match(settingsIn(agent.state).users.map(({ uid }) => uid))).catch(report);
  };
  const stopFollowing = agent.listen(follow);
  follow();
  return () => {
    stopFollowing();
    closeShared();
    for (const close of open.values()) close();
  };
}
