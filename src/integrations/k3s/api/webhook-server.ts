// Answers the requests of this machine's API server to an admission webhook.
import { once } from 'node:events';
import { createServer, type Server } from 'node:https';

export class WebhookServer {
  readonly #answer: (body: AsyncIterable<Buffer>) => Promise<object>;
  readonly #onError: (error: unknown) => void;
  #server: Server | undefined;

  /** @param onError gets what `answer` has thrown for a whole request */
  constructor(answer: (body: AsyncIterable<Buffer>) => Promise<object>, onError: (error: unknown) => void) {
    this.#answer = answer;
    this.#onError = onError;
  }

  get isListening(): boolean {
    return this.#server?.listening === true;
  }

  /** Starts to listen on localhost, or takes a renewed certificate. @param identity in PEM format @throws Error if the port is taken */
  async listen(port: number, identity: { readonly cert: string; readonly key: string }): Promise<void> {
    if (this.#server?.listening) return this.#server.setSecureContext(identity);
    this.#server = createServer(identity, async (request, response) => {
      // A user can make containerd ask this port for an image.
      if (request.method !== 'POST') return void response.writeHead(405).end();
      try {
        const text = JSON.stringify(await this.#answer(request));
        response.writeHead(200, { 'content-type': 'application/json' }).end(text);
      } catch (error) {
        // The API server hangs up when its own client does.
        if (request.complete) this.#onError(error);
        response.writeHead(400).end();
      }
    });
    // Neither the listener nor the API server's idle connections may keep the agent from ending.
    this.#server.on('connection', socket => socket.unref());
    await once(this.#server.listen(port, '127.0.0.1').unref(), 'listening');
  }

  close(): void {
    this.#server?.close().closeAllConnections();
    this.#server = undefined;
  }
}
