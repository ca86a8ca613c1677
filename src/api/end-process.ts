// Ends a program without losing its output or its exit code, even if the output goes to a pipe.

/** Resolves when a write fails because the reader, such as `head`, has closed the pipe. This is not an error; all others are thrown. */
export function whenPipeCloses(stream: NodeJS.WriteStream): Promise<void> {
  return new Promise(resolve =>
    stream.on('error', (error: NodeJS.ErrnoException) => {
      if (error.code !== 'EPIPE') throw error;
      resolve();
    }),
  );
}

/** Exits after flushing the output that is still waiting for a slow reader. A pipe buffers at most 64 KiB (pipe(7)). */
export async function endProcess(exitCode = process.exitCode): Promise<never> {
  const flush = (stream: NodeJS.WriteStream) =>
    Promise.race([whenPipeCloses(stream), new Promise(resolve => stream.write('', resolve))]);
  await Promise.all([process.stdout, process.stderr].map(flush));
  process.exit(exitCode);
}
