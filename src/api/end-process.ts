// Exits the process after flushing any output that is still waiting to be written to a pipe. A pipe buffers at most 64 KiB of unread output
// (pipe(7)).

export async function endProcess(exitCode = process.exitCode): Promise<never> {
  const streams = [process.stdout, process.stderr];
  await Promise.all(streams.map(stream => new Promise(resolve => stream.write('', resolve))));
  process.exit(exitCode);
}
