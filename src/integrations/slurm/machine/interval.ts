// Rate-limits checks that would otherwise run on every pass.

/** Returns a function that takes the current time and returns true at most once per `intervalMs`. */
export function every(intervalMs: number): (wallMs: number) => boolean {
  let lastMs = Number.NEGATIVE_INFINITY;
  return wallMs => {
    // Also run the check if the clock has been set back.
    if (Math.abs(wallMs - lastMs) < intervalMs) return false;
    lastMs = wallMs;
    return true;
  };
}
