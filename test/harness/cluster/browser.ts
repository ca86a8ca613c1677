// Opens web pages in Chromium, in the network namespace of a lab host.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { type Browser, chromium, type Page } from 'playwright-core';
import type { Overview } from '../../../src/api/overview.ts';
import { exec } from '../exec.ts';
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

/** The command that asks the page of a member without signing in. */
export const askPage = (name: string, body = {}) =>
  `curl -sS -H 'Content-Type: application/json' -d '${JSON.stringify(body)}' 127.0.0.1:7480/api/${name}`;

/** Makes the page show what a lab cannot have: the overview of `member`, with these changes. */
export async function replaceOverview(
  page: Page,
  member: Host,
  change: (real: Overview) => Partial<Overview>,
): Promise<void> {
  const real = JSON.parse(
    await exec(member, "sed -n 's/^data: //p;T;q' <(curl -sN -m 30 127.0.0.1:7480/api/overview)"),
  );
  const body = `data: ${JSON.stringify({ ...real, ...change(real) })}\n\n`;
  await page.route('**/api/overview', route => route.fulfill({ contentType: 'text/event-stream', body }));
  await page.reload();
}

/** Checks that the page fits a phone and a desk, in light and dark, and has no accessibility faults. Calls `each` for each of these. */
export async function assertUsable(
  page: Page,
  each?: (width: number, scheme: string) => Promise<void>,
): Promise<void> {
  // The page's own policy forbids scripts from elsewhere, so the browser evaluates the checker directly.
  await page.evaluate(readFileSync(createRequire(import.meta.url).resolve('axe-core/axe.min.js'), 'utf8'));
  for (const width of [360, 1200])
    for (const colorScheme of ['light', 'dark'] as const) {
      await page.setViewportSize({ width, height: 680 });
      await page.emulateMedia({ colorScheme });
      const { violations } = await page.evaluate<{ readonly violations: readonly object[] }>('axe.run()');
      assert.equal(JSON.stringify(violations), '[]', `${page.url()} ${width} ${colorScheme}`);
      const overflow = await page.evaluate(
        'document.documentElement.scrollWidth - document.documentElement.clientWidth',
      );
      assert.equal(overflow, 0, `${page.url()} is wider than ${width} pixels`);
      await each?.(width, colorScheme);
    }
}
