// Gives a test access to a socket or a process that the code under test creates, through Node's built-in diagnostics channels.
import type { ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';

interface Messages {
  readonly child_process: { readonly process: ChildProcess };
  readonly 'net.server.socket': { readonly socket: Socket };
}

/** Resolves with the next message on a channel. */
export function nextPublished<Channel extends keyof Messages>(channel: Channel): Promise<Messages[Channel]> {
  return new Promise(resolve => {
    subscribe(channel, function take(message) {
      unsubscribe(channel, take);
      resolve(message as Messages[Channel]);
    });
  });
}
