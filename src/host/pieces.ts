// Sends a file that is too large for one message to another member, in pieces.
import { createHash } from 'node:crypto';
import type { Piece } from '../model/requests.ts';
import type { Host } from './host.ts';

/** In base64, a piece stays below the 4 MiB of a message. */
const pieceBytes = 2 * 2 ** 20;
const piecesMax = 64;

const hashOf = (content: Uint8Array) => createHash('sha256').update(content).digest('hex');

/** @throws Error if the file does not exist */
export async function pieceOf(host: Host, path: string, offset: number): Promise<Piece> {
  const content = await host.readFile(path);
  if (!content) throw new Error(`${path} does not exist`);
  return {
    content: Buffer.from(content.subarray(offset, offset + pieceBytes)).toString('base64'),
    isLast: offset + pieceBytes >= content.length,
    hash: hashOf(content),
  };
}

/** @param ask resolves with undefined if the member does not answer @throws Error unless the whole file has arrived */
export async function fromPieces(ask: (offset: number) => Promise<Piece | undefined>): Promise<Uint8Array> {
  const pieces: Buffer[] = [];
  while (pieces.length < piecesMax) {
    const piece = await ask(pieces.length * pieceBytes);
    if (!piece) throw new Error('the machine that has it did not send it');
    pieces.push(Buffer.from(piece.content, 'base64'));
    if (!piece.isLast) continue;
    const content = Buffer.concat(pieces);
    if (hashOf(content) === piece.hash) return content;
    break;
  }
  throw new Error('it has changed during the transfer');
}
