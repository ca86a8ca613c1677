// Posts a message to a webhook.

import type { Host } from '../../host/host.ts';
import { fetchOutside } from '../../host/proxy.ts';
import type { Format } from '../../model/notify.ts';
import { formats } from '../../model/notify.ts';
import { withoutBidiControls } from '../../model/text.ts';

export interface Message {
  readonly event: 'attention' | 'resolved' | 'healthy' | 'job' | 'test';
  readonly cluster: string;
  readonly text: string;
}

const timeoutMs = 10_000;
/** Discord accepts 2,000 characters. */
const lengthMax = 1900;

export function formatOf({ hostname }: URL): Format {
  return formats.find(each => hostname.includes(each)) ?? 'json';
}

/** The places inside a Markdown link, a tag, a mention and the fence of a code block. A mail address is no mention. */
const inMarkup = /(?<=\])(?=[(:])|(?<=<)(?=\S)|(?<=(?<![a-z\d])@)(?=\w)|(?<=`)(?=`)/gi;
/** The places inside an address, which most programs turn into a link. */
const inAddress = /(?<=:)(?=\/\/)|(?<=www)(?=\.)/gi;
const zeroWidthSpace = '\u200b';

/**
 * Users choose the names of jobs and files. Any chat may be behind a webhook, so an invisible space breaks all markup, in every format.
 * Addresses stay only in our own messages, whose fix may be a link.
 */
function inertText({ event, text }: Message): string {
  const inert = withoutBidiControls(text).replace(inMarkup, zeroWidthSpace);
  return event === 'job' ? inert.replace(inAddress, zeroWidthSpace) : inert;
}

/** Pure. */
export function bodyOf(format: Format, message: Message): string {
  const inert = inertText(message);
  const text = `[${message.cluster}] ${inert}`.slice(0, lengthMax).toWellFormed();
  switch (format) {
    case 'ntfy':
      return text;
    case 'discord':
      // Discord has no switch for Markdown, but formats nothing in a code block.
      return JSON.stringify({ content: `\`\`\`\n${text}\n\`\`\``, allowed_mentions: { parse: [] } });
    case 'slack': {
      const escaped = text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
      return JSON.stringify({ text: escaped, mrkdwn: false });
    }
    case 'json':
      return JSON.stringify({ ...message, text: inert });
  }
}

/** @throws Error that never contains the address, which is a secret */
export function post(host: Host, address: string, format: Format, message: Message): Promise<void> {
  const headers = new Headers({ 'Content-Type': format === 'ntfy' ? 'text/plain' : 'application/json' });
  return call(host, address, 'the webhook', { method: 'POST', headers, body: bodyOf(format, message) });
}

/** healthchecks.io and the push monitors of Uptime Kuma both take a GET. @throws Error like `post` */
export const ping = (host: Host, address: string): Promise<void> =>
  call(host, address, 'the heartbeat service', { method: 'GET', headers: new Headers() });

interface Call {
  readonly method: 'GET' | 'POST';
  readonly headers: Headers;
  readonly body?: string;
}

async function call(host: Host, address: string, title: string, { headers, ...given }: Call): Promise<void> {
  const url = new URL(address);
  if (url.password)
    headers.set(
      'Authorization',
      `Basic ${Buffer.from(decodeURIComponent(`${url.username}:${url.password}`)).toString('base64')}`,
    );
  url.username = url.password = '';
  const request = {
    ...given,
    headers,
    redirect: 'manual',
    signal: AbortSignal.timeout(timeoutMs),
  } as const;
  const response = await fetchOutside(host, url, request).catch(({ name, cause }) => {
    throw new Error(`cannot reach ${title} at ${url.host} (${cause?.code ?? name})`);
  });
  await response.body?.cancel();
  if (!response.ok) throw new Error(`${title} at ${url.host} answered with HTTP status ${response.status}`);
}
