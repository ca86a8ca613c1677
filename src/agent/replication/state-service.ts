// Serves a copy of a service's state to peers over gRPC. As with all other requests, the transport has already checked the caller
// (`KnownMembers.checkCall`).
import type { ServerWritableStream } from '@grpc/grpc-js';
import type { ContentPiece } from '../../api/gen/clusteros/v1/ContentPiece.ts';
import type { FetchContentsRequest__Output } from '../../api/gen/clusteros/v1/FetchContentsRequest.ts';
import type { FetchManifestRequest__Output } from '../../api/gen/clusteros/v1/FetchManifestRequest.ts';
import { contentPieceBytes } from '../limits.ts';
import { callerOf } from '../peers/caller.ts';
import { sendAll } from '../send-all.ts';
import type { StateCopies } from './state-copies.ts';

export function stateHandlers(copies: Pick<StateCopies, 'partsFor' | 'content'>) {
  const answer =
    <Request, Reply>(reply: (request: Request, caller: string) => AsyncIterable<Reply>) =>
    (call: ServerWritableStream<Request, Reply>): void =>
      sendAll(call, reply(call.request, callerOf(call)));
  return {
    FetchManifest: answer((held: FetchManifestRequest__Output, caller) => copies.partsFor(caller, held)),
    FetchContents: answer(({ sha256 }: FetchContentsRequest__Output) => piecesOf(copies, sha256)),
  };
}

async function* piecesOf(
  copies: Pick<StateCopies, 'content'>,
  hashes: readonly Buffer[],
): AsyncGenerator<ContentPiece> {
  for (const hash of hashes) {
    const content = await copies.content(hash.toString('hex'));
    if (!content) yield { gone: true };
    else
      for (let at = 0; at === 0 || at < content.length; at += contentPieceBytes)
        yield { data: content.subarray(at, at + contentPieceBytes) };
  }
}
