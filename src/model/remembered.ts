// Spares the passes from working out the same thing again, such as the settings of a service.

/** Returns a function that calls `compute` only once for each object. The object must never change. */
export function remembered<Input extends object, Result>(compute: (input: Input) => Result) {
  const results = new WeakMap<Input, Result>();
  return (input: Input): Result => results.getOrInsertComputed(input, compute);
}
