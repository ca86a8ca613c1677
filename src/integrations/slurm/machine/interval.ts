// Rate-limits checks that would otherwise run on every pass.

/** Returns a function that takes the monotonic time and returns true at most once per `intervalMs`. */
export function every(intervalMs: number): (nowMs: number) => boolean {
  let lastMs = Number.NEGATIVE_INFINITY;
  return nowMs => {
    if (nowMs - lastMs < intervalMs) return false;
    lastMs = nowMs;
    return true;
  };
}
