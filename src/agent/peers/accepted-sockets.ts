// Tracks accepted connections and enforces per-peer connection limits.
import type { TLSSocket } from 'node:tls';
import { idIn } from '../identity/identity.ts';
import { addressSocketsMax, memberSocketsMax, streamCloseMs } from '../limits.ts';

export class AcceptedSockets {
  /** The authenticated peer id for each connection. */
  readonly #ids = new Map<TLSSocket, string>();

  /** Adds a connection. If the peer has too many connections or is not authenticated, closes the connection and returns false. */
  add(socket: TLSSocket): boolean {
    const certificate = socket.getPeerX509Certificate();
    const id = certificate ? idIn(certificate) : '';
    const ofMember = this.ids().filter(each => each === id);
    // Also limit connections per address, because one machine could use many identities.
    const ofAddress = [...this.#ids.keys()].filter(each => each.remoteAddress === socket.remoteAddress);
    if (id === '' || ofMember.length >= memberSocketsMax || ofAddress.length >= addressSocketsMax) {
      socket.destroy();
      return false;
    }
    this.#ids.set(socket, id);
    socket.once('close', () => this.#ids.delete(socket));
    return true;
  }

  ids(): readonly string[] {
    return [...this.#ids.values()];
  }

  /** Closes the connection from `remote` after `streamCloseMs`, unless the peer closes it first. */
  closeSoon(remote: string): void {
    const socket = this.#ids.keys().find(each => `${each.remoteAddress}:${each.remotePort}` === remote);
    setTimeout(() => socket?.destroy(), streamCloseMs).unref();
  }

  /** Closes all connections from peer `id`. */
  closeAll(id: string): void {
    for (const [socket, peer] of this.#ids) if (peer === id) socket.destroy();
  }
}
