// Simulates a power failure after a given number of changes, to test that programs recover from an interruption at any point.

export class PowerCut extends Error {}

export class Power {
  /** Number of changes until the power fails. */
  changesLeft = Number.POSITIVE_INFINITY;
  /** Number of completed changes. */
  changes = 0;

  /** Wraps an object so that its methods fail after the power failure. @param changing names of the methods that change something */
  supplied<T extends object>(thing: T, changing: readonly string[]): T {
    return new Proxy(thing, {
      get: (_, name) => {
        const method: unknown = thing[name as keyof T];
        if (typeof method !== 'function') return method;
        if (!changing.includes(String(name))) return method.bind(thing);
        return async (...args: unknown[]) => {
          if (this.changesLeft <= 0) throw new PowerCut('no power');
          this.changesLeft -= 1;
          this.changes += 1;
          return await method.apply(thing, args);
        };
      },
    });
  }
}
