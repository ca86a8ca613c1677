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
  const isKnown = formerUser() === user;
  useEffect(() => void (isKnown && enter()), []);
  return (
    <main>
      <h1>Are you {user}?</h1>
      <p>
        Go on only if this link is from your own login. The owner of this account can see all that you do in
        it.
      </p>
      <p>
        <button type="button" class="primary" onClick={enter}>
          Sign in as {user}
        </button>
      </p>
      <Problem text={problem} />
      <a href="/">Back to the cluster</a>
    </main>
  );
}
