// Listens on a port for a moment, so that another machine can test the way to this one.
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';

/** Calls `use` with a port that the kernel has chosen, as it does for srun and for MPI. */
export async function withListener<T>(ip: string, use: (port: number) => Promise<T>): Promise<T> {
  const server = createServer(socket => socket.destroy()).listen(0, ip);
  try {
    await once(server, 'listening');
    return await use((server.address() as AddressInfo).port);
  } finally {
    server.close();
  }
}
