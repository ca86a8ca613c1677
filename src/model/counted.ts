// Formats numbers in messages.

/** Returns `1 pod` or `2 pods`, for example. */
export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}
