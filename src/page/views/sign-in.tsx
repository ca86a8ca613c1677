// Spends the link from `clusterctl user sign-in`. Its code is after the `#`, which browsers do not send to anybody.
import { useEffect, useState } from 'preact/hooks';
import { formerUser, signIn } from '../data.ts';
import { Problem } from '../parts.tsx';

/** Starts the page again at its first view. The link leaves the browser's history. */
export function restart(): void {
  history.replaceState(null, '', '/');
  location.reload();
}

export function SignIn({ query }: { readonly query: URLSearchParams }) {
  const user = query.get('user') ?? '';
  const [problem, setProblem] = useState('');
  const enter = () =>
    signIn(user, query.get('code') ?? '').then(restart, ({ message }: Error) => setProblem(message));
  // Somebody could send her his own link, so that she works in his account without noticing.
  const isOtherUser = ![user, ''].includes(formerUser());
  useEffect(() => void (isOtherUser || enter()), []);
  return (
    <main>
      <h1>Sign in as {user}</h1>
      {isOtherUser && (
        <p>
          This browser was signed in as {formerUser()}. {user} can see all that you do in the other account.{' '}
          <button type="button" onClick={enter}>
            Switch to {user}
          </button>
        </p>
      )}
      <Problem text={problem} />
      <a href="/">Back to the cluster</a>
    </main>
  );
}
