// Serves the admin API on a unix socket.

import type { EventEmitter } from 'node:events';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { dirname, resolve } from 'node:path';
import { promisify } from 'node:util';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import { userKey, viewerSocketOf } from '../../api/admin-client.ts';
import { apiMethods } from '../../api/proto.ts';
import { makeFolders } from '../../host/host.ts';
import type { AdminContext } from '../request/handler.ts';
import { rejected } from '../request/refusal.ts';
import { exitCode, StartError } from '../start-error.ts';
import { adminHandlers, requests } from './requests.ts';
import { serveUsers } from './user-sockets.ts';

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
  await bind(server, path);
  const closeViewers = await serveUsers(admin, path).catch(({ message }: Error) => {
    throw new StartError(`cannot create the socket ${viewerSocketOf(path)} (${message}): ${otherPath}`);
  });
  return () => {
    server.forceShutdown();
    closeViewers();
  };
}

/** Answers every request on the admin socket with `why`. Resolves with a function that stops this. @throws StartError */
export async function refuseAll(path: string, why: string, reason = 'disk-full'): Promise<() => void> {
  const server = new Server();
  const refuse = (call: EventEmitter, answer?: (error: Error) => void) => {
    const refusal = rejected(reason, why);
    return answer ? answer(refusal) : call.emit('error', refusal);
  };
  server.addService(apiMethods, Object.fromEntries(Object.keys(requests).map(method => [method, refuse])));
  await bind(server, path);
  return () => server.forceShutdown();
}

async function bind(server: Server, path: string): Promise<void> {
  // The umask determines who can open the new socket.
  const umask = process.umask(0o077);
  try {
    await promisify(server.bindAsync).call(server, `unix:${path}`, ServerCredentials.createInsecure());
  } catch (error) {
    throw new StartError(`cannot create admin socket ${path} (${(error as Error).message}): ${otherPath}`);
  } finally {
    process.umask(umask);
  }
}
