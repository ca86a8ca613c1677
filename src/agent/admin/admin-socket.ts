// Serves the admin API on a unix socket.

import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { dirname, resolve } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import { userKey, viewerSocketOf } from '../../api/admin-client.ts';
import { apiMethods } from '../../api/proto.ts';
import { makeFolders } from '../../host/host.ts';
import { guardedServer } from '../guarded-server.ts';
import { userMessageBytesMax, viewerCallIntervalMs, viewerSocketsMax, viewerWaitMsMax } from '../limits.ts';
import { exitCode, StartError } from '../start-error.ts';
import { anonymousUserOn, authorise } from './caller.ts';
import type { AdminContext, AdminMethod } from './handler.ts';
import { unavailable } from './refusal.ts';
import { adminHandlers, requests } from './requests.ts';

const otherPath = 'choose another path with --set admin.socket=PATH';

/** Creates the folder for the socket and removes a stale socket. @throws StartError if another agent is using the socket */
export async function clearAdminSocket(path: string): Promise<void> {
  const isInUse = await new Promise<boolean>(resolve => {
    const socket = connect(path, () => {
      socket.destroy();
      resolve(true);
    });
    socket.on('error', () => resolve(false));
  });
  if (isInUse)
    throw new StartError(`admin socket ${path} is in use by another agent: stop that agent, or ${otherPath}`);
  try {
    if (!existsSync(dirname(path))) await makeFolders(resolve(dirname(path)), 0o755);
    await rm(path, { force: true });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    throw new StartError(
      `cannot create admin socket ${path} (${code}): start the agent as root, or ${otherPath}`,
      code === 'EACCES' ? exitCode.denied : exitCode.failed,
    );
  }
}

/**
 * Listens on the unix socket `path`. Only the socket's owner can connect. Call `clearAdminSocket` first. Returns a function that stops the
 * server.
 * @throws StartError if the agent cannot listen on `path`
 */
export async function serveAdmin(admin: AdminContext, path: string): Promise<() => void> {
  const server = new Server();
  const { name } = admin.agent.options;
  server.addService(
    apiMethods,
    adminHandlers(admin, async ({ metadata }) => {
      const [user = 'root'] = metadata.get(userKey);
      return { name: `${user} on ${name}`, grantee: '', role: 'administrator', account: '' };
    }),
  );
  // The umask determines who can open the new socket.
  const umask = process.umask(0o077);
  try {
    await promisify(server.bindAsync).call(server, `unix:${path}`, ServerCredentials.createInsecure());
  } catch (error) {
    throw new StartError(`cannot create admin socket ${path} (${(error as Error).message}): ${otherPath}`);
  } finally {
    process.umask(umask);
  }
  const closeViewers = await serveViewers(admin, viewerSocketOf(path));
  return () => {
    server.forceShutdown();
    closeViewers();
  };
}

/** Lets every user of this machine read what the web page shows. A user who floods this socket blocks only other users of it. */
async function serveViewers(admin: AdminContext, path: string): Promise<() => void> {
  const caller = () => anonymousUserOn(admin.agent.nameOf(admin.agent.options.id));
  let nextMs = 0;
  const { server, injectConnection } = guardedServer({
    messageBytesMax: userMessageBytesMax,
    async check(_call, method) {
      // `doctor` runs dozens of programs as root.
      authorise(caller(), method === 'Diagnose' ? 'operator' : requests[method as AdminMethod][0]);
      const waitMs = Math.max(0, nextMs - performance.now());
      if (waitMs > viewerWaitMsMax)
        throw unavailable('busy', 'the users of this machine send too many requests: try again, or use sudo');
      nextMs = performance.now() + waitMs + viewerCallIntervalMs;
      await pause(waitMs);
    },
  });
  server.addService(
    apiMethods,
    adminHandlers(admin, async () => caller()),
  );
  const listener = createServer(injectConnection);
  listener.maxConnections = viewerSocketsMax;
  await rm(path, { force: true });
  await once(listener.listen({ path, readableAll: true, writableAll: true }), 'listening').catch(
    ({ message }: Error) => {
      throw new StartError(`cannot create the socket ${path} (${message}): ${otherPath}`);
    },
  );
  return () => {
    listener.close();
    server.forceShutdown();
  };
}
