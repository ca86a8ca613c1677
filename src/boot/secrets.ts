// Removes secrets from output and log messages. The tailscale command or an API may echo a secret in an error message.

/** Matches all Tailscale and headscale keys, even if they were not passed to `Secrets.add`. */
const keyPattern = /\b(tskey|hskey)-[A-Za-z0-9_-]{4,}/g;

export class Secrets {
  readonly #known = new Set<string>();

  /** Hides these secrets in all later output. */
  add(...secrets: readonly (string | undefined)[]): void {
    // Do not redact short secrets, because they could also match ordinary text.
    for (const secret of secrets) if (secret !== undefined && secret.length >= 6) this.#known.add(secret);
  }

  /** Returns the text with all secrets redacted. */
  readonly hide = (text: string): string => {
    let hidden = text;
    for (const secret of this.#known) {
      hidden = hidden.replaceAll(secret, '(hidden)').replaceAll(encodeURIComponent(secret), '(hidden)');
    }
    return hidden.replace(keyPattern, '$1-(hidden)');
  };
}
