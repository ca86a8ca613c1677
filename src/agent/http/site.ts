// The agent's HTTP routes. A malicious website can make a browser send requests to the agent. The agent therefore checks each request's
// host name to prevent DNS rebinding, and each POST request's content type to prevent cross-site request forgery.
import type { IncomingMessage, ServerResponse } from 'node:http';
import { isIP } from 'node:net';
import { json } from 'node:stream/consumers';
import { status } from '@grpc/grpc-js';
import { z } from 'zod';
import { apiMethods } from '../../api/proto.ts';
import { withoutBidiControls } from '../../model/text.ts';
import { addressOf, portOf } from '../address.ts';
import { personOf } from '../admin/concurrency-limit.ts';
import { answerTo } from '../admin/requests.ts';
import { wireEvent } from '../handlers/events.ts';
import { httpBodyBytesMax, overviewPagesMax, overviewPagesOfPersonMax, streamTimeoutMs } from '../limits.ts';
import type { Caller } from '../request/caller.ts';
import type { AdminContext, AdminMethod } from '../request/handler.ts';
import { isOnPageNetwork } from '../request/page-networks.ts';
import { denied, invalid, Refusal } from '../request/refusal.ts';
import { complete } from '../request/replies.ts';
import { sessionIn } from './callers.ts';
import { linePage, type Page, type Answer as Route, type Routes } from './listener.ts';
import { type Metric, metricsText } from './metrics.ts';
import type { OverviewFeed } from './overview.ts';
import { documentNames, type PageFile, pageFile } from './page-files.ts';

export interface Site {
  readonly admin: AdminContext;
  readonly feed: OverviewFeed;
  readonly metrics: () => Promise<readonly Metric[]>;
  /** Identifies the sender of the request. Rejects with a Refusal if the sender has no access. */
  readonly callerOf: (request: IncomingMessage) => Promise<Caller>;
}

type Answer = (
  caller: Caller,
  request: IncomingMessage,
  response: ServerResponse,
) => Promise<Page | undefined>;

const securityHeaders = {
  'Content-Security-Policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; img-src data:; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'no-referrer',
};

const page = (type: string, body: string): Page => ({ status: 200, type, body, headers: securityHeaders });

const jsonPage = (value: unknown) => page('application/json', withoutBidiControls(JSON.stringify(value)));

const file = (name: PageFile, type: string) => async () =>
  page(`${type}; charset=utf-8`, await pageFile(name));

/** What a browser needs before it has signed in. None of it says anything about the cluster. */
function openAnswers(
  admin: AdminContext,
): Readonly<Record<string, (request: IncomingMessage) => Promise<Page>>> {
  return {
    '/': file('page.html', 'text/html'),
    '/page.css': file('page.css', 'text/css'),
    '/page.js': file('page.js', 'text/javascript'),
    ...Object.fromEntries(documentNames.map(name => [`/docs/${name}`, file(`${name}.html`, 'text/html')])),
    'POST /api/sign-in': async request => {
      const { remoteAddress: ip = '' } = request.socket;
      if (!isOnPageNetwork(admin, ip))
        throw denied(
          `nobody may sign in from ${ip}: ask an administrator to run "clusterctl user access allow NETWORK"`,
        );
      const { user, code } = await fieldsOf(request);
      const session = await admin.signIns.signIn(user, code);
      if (session) return jsonPage({ session });
      throw denied('this link has been used, or is too old: run "clusterctl user sign-in" for a new one');
    },
  };
}

export function routesOf({ admin, feed, metrics, callerOf }: Site): Routes {
  /** Handles a web page request the same way as a clusterctl request. */
  const api =
    (method: AdminMethod): Answer =>
    async (caller, request) => {
      const fields = { ...(await fieldsOf(request)), clientIp: request.socket.remoteAddress ?? '' };
      const reply = await answerTo({ ...admin, caller }, method, fields);
      return jsonPage(complete(apiMethods[method], reply));
    };
  const answers: Readonly<Record<string, Answer>> = {
    '/metrics': async () => page('text/plain; version=0.0.4; charset=utf-8', metricsText(await metrics())),
    'POST /api/me': async (caller, request) =>
      jsonPage({ ...caller, hasSession: admin.signIns.userOf(sessionIn(request)) !== undefined }),
    'POST /api/sign-out': async (_caller, request) => {
      await admin.signIns.signOut(sessionIn(request));
      return jsonPage({});
    },
    '/api/overview': async (caller, request, response) => {
      const person = personOf({ ...admin, caller });
      if (feed.pages >= overviewPagesMax || feed.pagesOf(person) >= overviewPagesOfPersonMax)
        return linePage(
          503,
          'too many browser tabs are connected to this machine: open the page on another machine',
        );
      request.socket.setTimeout(streamTimeoutMs);
      response.writeHead(200, { 'Content-Type': 'text/event-stream', 'Cache-Control': 'no-store' });
      const mayWatch = () =>
        callerOf(request).then(
          () => true,
          () => false,
        );
      await feed.send(response, person, mayWatch);
      return undefined;
    },
    'POST /api/member': api('GetMember'),
    'POST /api/past-use': api('GetUsage'),
    'POST /api/jobs': api('ListJobs'),
    'POST /api/job': api('GetJob'),
    'POST /api/job-progress': api('GetJobProgress'),
    'POST /api/notebooks': api('ListNotebooks'),
    'POST /api/start-notebook': api('StartNotebook'),
    'POST /api/load': api('GetLoad'),
    'POST /api/history': async caller =>
      jsonPage(admin.agent.state.history.map(entry => wireEvent(entry, caller))),
    'POST /api/drain': api('DrainMember'),
    'POST /api/resume': api('ResumeMember'),
    'POST /api/cancel': api('CancelJob'),
  };
  const open = Object.entries(openAnswers(admin)).map(([path, answer]) => {
    const unlessDenied: Route = async request => {
      const caller = await callerOf(request).catch((error: Refusal) => {
        if (error.code !== status.UNAUTHENTICATED) throw error;
      });
      if (path === '/' && caller && couldBeRebound(caller, request)) return redirectToAddress(admin, request);
      return await answer(request);
    };
    return [path, checked(unlessDenied)];
  });
  const closed = Object.entries(answers).map(([path, answer]) => {
    const asCaller: Route = async (request, response) => {
      const caller = await callerOf(request);
      return await answer(
        couldBeRebound(caller, request) ? { ...caller, account: '' } : caller,
        request,
        response,
      );
    };
    return [path, checked(asCaller)];
  });
  return { ...Object.fromEntries([...open, ...closed]), '/healthz': async () => linePage(200, 'ok') };
}

const nameIn = (host = '') => host.replace(/:\d+$/, '').replace(/^\[|\]$/g, '');

/**
 * Tailscale vouches for every page in the person's browser. A hostile WiFi can point any name first at its own page, and then at this member.
 * Her account, with which that page could run programs, therefore counts only at an IP address.
 */
function couldBeRebound({ grantee, account }: Caller, { headers }: IncomingMessage): boolean {
  return grantee !== '' && account !== '' && isIP(nameIn(headers.host)) === 0;
}

function redirectToAddress({ agent }: AdminContext, { headers }: IncomingMessage): Page {
  const address = addressOf(agent.view().self.ip, portOf(headers.host ?? ''));
  return { ...linePage(302, `open http://${address}/`), headers: { Location: `http://${address}/` } };
}

/** Checks the host name, and turns a refusal into an HTTP status. */
function checked(answer: Route): Route {
  return async (request, response) => {
    const { host = '' } = request.headers;
    if (!isOwnName(host))
      return linePage(421, `unknown host name ${host}: use the IP address of this machine`);
    try {
      return await answer(request, response);
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      return linePage(httpStatuses[error.code] ?? 409, error.message);
    }
  };
}

const httpStatuses: Readonly<Record<number, number>> = {
  [status.INVALID_ARGUMENT]: 400,
  [status.UNAUTHENTICATED]: 401,
  [status.PERMISSION_DENIED]: 403,
  [status.NOT_FOUND]: 404,
  [status.UNAVAILABLE]: 503,
};

/** Accepts only IP addresses, unqualified names and ts.net names, because an attacker could point any other domain at this machine. */
function isOwnName(host: string): boolean {
  const name = nameIn(host);
  return isIP(name) !== 0 || /^[\w-]+$/.test(name) || /\.ts\.net$/.test(name);
}

const field = z.string().default('');
const fieldsShape = z.object({
  member: field,
  reason: field,
  id: field,
  user: field,
  state: field,
  text: field,
  sort: field,
  code: field,
  gpus: field,
  folder: field,
  minutes: z
    .int()
    .min(0)
    .max(2 ** 31)
    .default(0),
  offset: z.int().default(0),
  isWeek: z.boolean().default(false),
  /** A browser cannot sign. */
  credential: z.literal('').default(''),
});

/** Reads the fields of a JSON request. Missing fields are empty. @throws Refusal if the request is invalid */
async function fieldsOf(request: IncomingMessage): Promise<z.output<typeof fieldsShape>> {
  const { 'content-type': type, 'content-length': length } = request.headers;
  if (type !== 'application/json') throw invalid('bad-request', 'the content type must be application/json');
  if (!(Number(length) <= httpBodyBytesMax)) throw invalid('bad-request', 'the request body is too large');
  const { data, error } = fieldsShape.safeParse(await json(request).catch(() => ({})));
  if (error)
    throw invalid('bad-request', `invalid value for ${error.issues[0]?.path.join() || 'the request'}`);
  return data;
}
