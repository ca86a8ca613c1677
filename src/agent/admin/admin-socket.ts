// Serves the admin API on a unix socket.
import { mkdir, rm } from 'node:fs/promises';
import { connect } from 'node:net';
import { dirname } from 'node:path';
import { promisify } from 'node:util';
import { Server, ServerCredentials } from '@grpc/grpc-js';
import { userKey } from '../../api/admin-client.ts';
import { v1 } from '../../api/proto.ts';
import { exitCode, StartError } from '../start-error.ts';
import type { AdminContext } from './handler.ts';
import { adminHandlers } from './requests.ts';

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
    await mkdir(dirname(path), { recursive: true, mode: 0o755 });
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
    v1.AdminService.service,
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
  return () => server.forceShutdown();
}
