// Load this file into a program with `--import` to print each failed connection. A test can then wait until the program has tried one.
import { subscribe } from 'node:diagnostics_channel';
import { errorMonitor } from 'node:events';
import type { Socket } from 'node:net';

subscribe('net.client.socket', message => {
  const { socket } = message as { readonly socket: Socket };
  socket.on(errorMonitor, (error: Error) => console.error(error.message));
});
