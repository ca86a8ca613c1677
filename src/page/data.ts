// How the page gets its data from the agent, and where the reader is.
import { useEffect, useState } from 'preact/hooks';
import type { Overview } from '../api/overview.ts';

/** The agent sends the overview every two seconds. */
export const staleMs = 8000;

/** The reader. `account` is her account on the members; empty if it is unknown. */
export interface Me {
  readonly name: string;
  readonly role: string;
  /** Her name in the access list; empty if Tailscale has not identified her. */
  readonly grantee: string;
  readonly account: string;
  /** Whether she has signed in with a link, and so can sign out. */
  readonly hasSession?: boolean;
}

/** Unlike a cookie, localStorage belongs to this port alone, so a notebook on the same machine cannot get at the session. */
const sessionKey = 'session';
const userKey = 'user';

function usualRequest(): RequestInit {
  const session = localStorage.getItem(sessionKey);
  const headers = {
    'Content-Type': 'application/json',
    ...(session && { Authorization: `Bearer ${session}` }),
  };
  // Any cookie is from another port of this machine.
  return { headers, credentials: 'omit' };
}

/** Sends a request to src/agent/http/site.ts. @throws Error with the agent's explanation */
export async function ask<Reply>(name: string, body: object = {}): Promise<Reply> {
  const response = await fetch(`/api/${name}`, {
    ...usualRequest(),
    method: 'POST',
    body: JSON.stringify(body),
  });
  if (!response.ok) throw new Error((await response.text()).trim());
  return response.json();
}

/** The user as whom this browser last signed in; empty if it has signed out. */
export const formerUser = () => localStorage.getItem(userKey) ?? '';

/** Trades the code of a link for a session. @throws Error with the agent's explanation */
export async function signIn(user: string, code: string): Promise<void> {
  const { session } = await ask<{ readonly session: string }>('sign-in', { user, code });
  localStorage.setItem(sessionKey, session);
  localStorage.setItem(userKey, user);
}

/** @throws Error if the agent has not ended the session */
export async function signOut(): Promise<void> {
  await ask('sign-out');
  localStorage.clear();
}

/**
 * Asks again `everyMs` after each answer, while the page is visible. Keeps the last reply if a request fails.
 * @param everyMs may depend on the last reply
 * @param occasion asks at once when this changes
 */
export function useAnswer<Reply>(
  name: string,
  body: object,
  everyMs: number | ((reply: Reply) => number),
  occasion: unknown = '',
) {
  const [state, setState] = useState<{ readonly reply?: Reply; readonly problem?: string }>({});
  const text = JSON.stringify(body);
  useEffect(() => {
    let isWanted = true;
    let timer: ReturnType<typeof setTimeout>;
    /** Resolves with the time until the next request. */
    const refresh = async (): Promise<number> => {
      if (document.hidden) return 1000;
      try {
        const reply = await ask<Reply>(name, JSON.parse(text));
        if (isWanted) setState({ reply, problem: '' });
        return typeof everyMs === 'number' ? everyMs : everyMs(reply);
      } catch (error) {
        if (isWanted) setState(before => ({ ...before, problem: (error as Error).message }));
        return staleMs / 2;
      }
    };
    const next = async () => {
      const waitMs = await refresh();
      if (isWanted) timer = setTimeout(next, waitMs);
    };
    // Somebody may still be typing a filter.
    timer = setTimeout(next, 150);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [name, text, everyMs, occasion]);
  return state;
}

/** Yields the data of server-sent events. EventSource cannot send the session. */
async function* eventsIn(response: Response): AsyncGenerator<string, void> {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (let read = await reader?.read(); read && !read.done; read = await reader?.read()) {
    const events = (rest + read.value).split('\n\n');
    rest = events.pop() ?? '';
    for (const event of events) if (event.startsWith('data: ')) yield event.slice('data: '.length);
  }
}

interface Feed {
  readonly overview?: Overview;
  readonly heardAtMs: number;
  /** Why the agent does not show the cluster to this reader. */
  readonly refusal?: string;
}

export function useOverview(): Feed {
  const [state, setState] = useState<Feed>({ heardAtMs: Date.now() });
  useEffect(() => {
    /** Resolves with the time until the next attempt. */
    const follow = async (): Promise<number> => {
      if (document.hidden) {
        setState(before => ({ ...before, heardAtMs: Date.now() }));
        return 500;
      }
      // After a laptop has slept, the connection may be dead without an error.
      const silence = new AbortController();
      const watch = () => setTimeout(() => silence.abort(), 2 * staleMs);
      let timer = watch();
      const response = await fetch('/api/overview', { ...usualRequest(), signal: silence.signal });
      if ([401, 403, 503].includes(response.status))
        setState({ heardAtMs: Date.now(), refusal: (await response.text()).trim() });
      if (!response.ok) return staleMs / 2;
      for await (const data of eventsIn(response)) {
        setState({ overview: JSON.parse(data), heardAtMs: Date.now() });
        // The agent serves only so many pages.
        if (document.hidden) break;
        clearTimeout(timer);
        timer = watch();
      }
      silence.abort();
      return 1000;
    };
    // If the agent is out of reach, the page soon says that it is out of date.
    const connect = async () => setTimeout(connect, await follow().catch(() => staleMs / 4));
    connect();
    setInterval(
      () => setState(before => (Date.now() - before.heardAtMs > staleMs ? { ...before } : before)),
      1000,
    );
  }, []);
  return state;
}

/** The part of the URL after `#`, such as `/jobs?user=ada`. */
export function useRoute(): URL {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const follow = () => setHash(location.hash);
    addEventListener('hashchange', follow);
    // Effects run after the first paint, and the URL may have changed by then.
    follow();
  }, []);
  return URL.parse(hash.slice(1), location.origin) ?? new URL(location.origin);
}

/** Returns the link to a view. Leaves out empty values. */
export function linkTo(path: string, values: Readonly<Record<string, string>> = {}): string {
  const query = String(new URLSearchParams(Object.entries(values).filter(([, value]) => value !== '')));
  return `#${path}${query && `?${query}`}`;
}
