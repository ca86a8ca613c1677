// A temporary folder that is removed when the test process ends, even if the process is killed.
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

export interface WatchedFolder {
  readonly path: string;
  remove(): void;
}

/** Creates a folder in /tmp whose name starts with `prefix`. */
export function watchedFolder(prefix: string): WatchedFolder {
  const path = mkdtempSync(join(tmpdir(), prefix));
  // The janitor waits until its standard input closes, which happens when this process ends. It has its own session, so Ctrl-C does not
  // stop it.
  const janitor = spawn('sh', ['-c', 'cat > /dev/null; rm -rf -- "$1"', 'janitor', path], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  janitor.unref();
  if (janitor.stdin && 'unref' in janitor.stdin && typeof janitor.stdin.unref === 'function')
    janitor.stdin.unref();
  return {
    path,
    remove() {
      rmSync(path, { recursive: true, force: true });
      janitor.stdin?.end();
    },
  };
}
