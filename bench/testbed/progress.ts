// Reports progress on standard error, because standard output is only for the table.

export function logProgress(text: string): void {
  process.stderr.write(`${(performance.now() / 1000).toFixed(1).padStart(8)} s  ${text}\n`);
}
