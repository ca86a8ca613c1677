// Opens web pages in Chromium, in the network namespace of a lab host.
import { type Browser, chromium } from 'playwright-core';
import type { Host } from '../lab/host.ts';
import { isInstalled } from '../lab/requirements.ts';

const program = 'chromium';

/** Describes what is missing to open a browser; undefined if nothing is missing. */
export function missingForBrowser(): string | undefined {
  return isInstalled(program) ? undefined : `needs ${program} (package chromium)`;
}

/** Starts a browser that reaches the network as the host does. Close it at the end of the test. */
export function openBrowser(host: Host): Promise<Browser> {
  const launcher = '/var/log/browser';
  host.writeFile(launcher, `#!/bin/sh\nexec nsenter --net --target ${host.initPid} -- ${program} "$@"\n`, {
    mode: 0o755,
  });
  return chromium.launch({
    executablePath: host.outside(launcher),
    args: ['--disable-quic', '--disable-gpu'],
  });
}
