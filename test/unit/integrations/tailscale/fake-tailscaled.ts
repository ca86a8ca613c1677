// A fake tailscaled that serves the part of the LocalAPI that ClusterOS uses, on a unix socket. The test defines the devices in the
// tailnet, and what `tailscale up` does. Like the real tailscaled, the fake passes test/unit/contract/local-api.suite.ts.
import { linkSync, mkdtempSync, renameSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { z } from 'zod';
import type { Status, statusShape } from '../../../../src/integrations/tailscale/schemas.ts';

export type FakeDevice = NonNullable<z.input<typeof statusShape>['Self']>;

/** Creates a device in the format of tailscaled. */
export function device(name: string, number: number, fields: Partial<FakeDevice> = {}): FakeDevice {
  return {
    ID: `n${number}CNTRL`,
    HostName: name,
    DNSName: `${name}.lab.ts.net.`,
    TailscaleIPs: [`100.64.0.${number}`, `fd7a:115c:a1e0::${number}`],
    Online: true,
    Relay: 'fra',
    ...fields,
  };
}

export interface UpAnswer {
  readonly exitCode: number;
  readonly stderr: string;
}

export class FakeTailscaled {
  state: Status['BackendState'] = 'Running';
  self: FakeDevice | null = device('atlas', 1, { Tags: ['tag:cluster'] });
  peers: FakeDevice[] = [];
  health: string[] = [];
  haveNodeKey = true;
  hasTun = true;
  /** If set, the HTTP status and body of every answer. `silent` means that there is no answer. */
  broken: { readonly status: number; readonly body: string } | 'silent' | undefined;
  readonly prefs = { ControlURL: 'https://controlplane.tailscale.com', ShieldsUp: false, RunSSH: false };
  /** Runs when `tailscale` is called with these arguments. `key` is the content of the file that --auth-key names. */
  onCommand: (args: readonly string[], key: string | undefined) => UpAnswer = () => ({
    exitCode: 0,
    stderr: '',
  });
  /** Requested paths, including their query strings. */
  readonly asked: string[] = [];
  /** Arguments of each call of `tailscale`. */
  readonly commands: string[][] = [];
  readonly folder = mkdtempSync(join(tmpdir(), 'clusteros-tailscaled-'));
  readonly socket = join(this.folder, 'tailscaled.sock');
  #server: Server | undefined;

  static async start(): Promise<FakeTailscaled> {
    const fake = new FakeTailscaled();
    await fake.listen();
    return fake;
  }

  async listen(): Promise<void> {
    const server = createServer(async (request, response) => {
      const answer = await this.#answer(request);
      if (answer === undefined) return;
      const { status = 200, body = JSON.stringify(answer) } = answer as { status?: number; body?: string };
      response.writeHead(status).end(body);
    });
    this.#server = server;
    await new Promise<void>(resolve => server.listen(this.socket, resolve));
  }

  /** Stops the fake, which breaks all connections. @param leavesSocket leaves the socket file behind, as a crash does */
  async stop({ leavesSocket = false } = {}): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    if (server === undefined) return;
    const kept = `${this.socket}.kept`;
    if (leavesSocket) linkSync(this.socket, kept);
    const closed = new Promise<void>(resolve => server.close(() => resolve()));
    server.closeAllConnections();
    await closed;
    if (leavesSocket) renameSync(kept, this.socket);
  }

  async dispose(): Promise<void> {
    await this.stop();
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** Returns the answer as an object, or its HTTP status and body; undefined for no answer. */
  async #answer(request: IncomingMessage): Promise<object | undefined> {
    const { pathname, search, searchParams } = new URL(request.url ?? '/', 'http://local-tailscaled.sock');
    if (pathname === '/test/command') {
      const { args, key } = (await json(request)) as { args: string[]; key?: string };
      this.commands.push(args);
      return this.onCommand(args, key);
    }
    const path = pathname.replace('/localapi/v0/', '');
    this.asked.push(`${path}${search}`);
    const { host, referer, origin } = request.headers;
    // Like the real LocalAPI (ipn/localapi), refuse requests that a browser could send.
    if (host !== 'local-tailscaled.sock' || referer || origin)
      return { status: 403, body: 'invalid localapi request' };
    if (this.broken !== undefined) return this.broken === 'silent' ? undefined : this.broken;
    if (path === 'status') return this.#status(searchParams.get('peers') !== 'false');
    if (path === 'prefs') return this.prefs;
    if (path === 'whois') return this.#whois(searchParams.get('addr') ?? '');
    return { status: 404, body: '404 not found' };
  }

  #status(withPeers: boolean): object {
    return {
      Version: '1.102.3-t0123456789',
      TUN: this.hasTun,
      BackendState: this.state,
      ...(this.haveNodeKey ? { HaveNodeKey: true } : {}),
      Self: this.self ?? { ID: '', HostName: 'atlas', DNSName: '', TailscaleIPs: null },
      Health: this.health,
      Peer: withPeers ? Object.fromEntries(this.peers.map(peer => [`nodekey:${peer.ID}`, peer])) : null,
    };
  }

  #whois(address: string): object {
    const ip = address.replace(/^\[(.*)\]:\d+$/, '$1').replace(/^([\d.]+):\d+$/, '$1');
    if (!/^[\d.]+$|:/.test(ip)) return { status: 400, body: "invalid 'addr' parameter" };
    const found = [this.self, ...this.peers].find(each => each?.TailscaleIPs?.includes(ip));
    if (!found) return { status: 404, body: 'no match for IP:port' };
    const { ID, DNSName, Tags } = found;
    return { Node: { StableID: ID, Name: DNSName, ...(Tags ? { Tags } : {}) } };
  }
}
