// How the page gets its data from the agent, and where the reader is.
import { useEffect, useState } from 'preact/hooks';
import type { Overview } from '../api/overview.ts';

/** The agent sends the overview every two seconds. */
export const staleMs = 8000;

/** The reader. `account` is her account on the members; empty if it is unknown. */
export interface Me {
  readonly name: string;
  readonly role: string;
  readonly account: string;
}

/** Sends a request to src/agent/http/site.ts. @throws Error with the agent's explanation */
export async function ask<Reply>(name: string, body: object = {}): Promise<Reply> {
  const headers = { 'Content-Type': 'application/json' };
  const response = await fetch(`/api/${name}`, { method: 'POST', headers, body: JSON.stringify(body) });
  if (!response.ok) throw new Error((await response.text()).trim());
  return response.json();
}

/** Asks again `everyMs` after each answer, while the page is visible. Keeps the last reply if a request fails. */
export function useAnswer<Reply>(name: string, body: object, everyMs: number) {
  const [state, setState] = useState<{ readonly reply?: Reply; readonly problem?: string }>({});
  const text = JSON.stringify(body);
  useEffect(() => {
    let isWanted = true;
    let timer: ReturnType<typeof setTimeout>;
    const next = async () => {
      const isShown = !document.hidden;
      const news =
        isShown &&
        (await ask<Reply>(name, JSON.parse(text)).then(
          reply => ({ reply, problem: '' }),
          ({ message }: Error) => ({ problem: message }),
        ));
      if (!isWanted) return;
      if (news) setState(before => ({ ...before, ...news }));
      timer = setTimeout(next, news && !news.problem ? everyMs : Math.min(everyMs, news ? staleMs : 1000));
    };
    // Somebody may still be typing a filter.
    timer = setTimeout(next, 150);
    return () => {
      isWanted = false;
      clearTimeout(timer);
    };
  }, [name, text, everyMs]);
  return state;
}

export function useOverview() {
  const [state, setState] = useState<{ readonly overview?: Overview; readonly heardAtMs: number }>({
    heardAtMs: Date.now(),
  });
  useEffect(() => {
    const connect = () => {
      const stream = new EventSource('/api/overview');
      stream.onmessage = ({ data }) => setState({ overview: JSON.parse(data), heardAtMs: Date.now() });
      // Browsers reconnect automatically, except after an HTTP error.
      stream.onerror = () => stream.readyState === EventSource.CLOSED && setTimeout(connect, staleMs);
    };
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
