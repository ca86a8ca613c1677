// Sends the cluster state to open web pages. Collects the state once for all pages, and only while a page is open.
import type { ServerResponse } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { Workload__Output } from '../../api/gen/clusteros/v1/Workload.ts';
import { type Overview, overviewOf } from '../../api/overview.ts';
import { withoutBidiControls } from '../../model/text.ts';
import type { LocalAdmin } from '../admin/local-admin.ts';
import { reused } from '../handlers/workload.ts';
import { overviewIntervalMs } from '../limits.ts';

export class OverviewFeed {
  readonly #admin: LocalAdmin;
  readonly #message: () => Promise<string>;
  #workload: Workload__Output | undefined;
  /** The reader of each open page. */
  readonly #readers: string[] = [];

  constructor(admin: LocalAdmin) {
    this.#admin = admin;
    this.#message = reused(overviewIntervalMs, () =>
      this.#collect().then(
        overview => `data: ${withoutBidiControls(JSON.stringify(overview))}\n\n`,
        // Send an event stream comment, which the browser ignores. The page then reports that its data is out of date.
        () => ': the agent could not collect the data\n\n',
      ),
    );
  }

  /** Number of open pages. */
  get pages(): number {
    return this.#readers.length;
  }

  pagesOf(reader: string): number {
    return this.#readers.filter(each => each === reader).length;
  }

  /**
   * Streams the cluster state to a page as server-sent events. Sends one event immediately, then one every few seconds until the page is
   * closed.
   * @param mayWatch checked before each message, because the viewer may have lost access in the meantime
   */
  async send(response: ServerResponse, reader: string, mayWatch: () => Promise<boolean>): Promise<void> {
    this.#readers.push(reader);
    while (!response.destroyed) {
      const message = await this.#message();
      if (!(await mayWatch())) response.destroy();
      // Skip this message if the client is slow.
      else if (!response.destroyed && !response.writableNeedDrain) response.write(message);
      await pause(overviewIntervalMs);
    }
    this.#readers.splice(this.#readers.indexOf(reader), 1);
    // The next page must not begin with the jobs of hours ago.
    if (this.#readers.length === 0) this.#workload = undefined;
  }

  async #collect(): Promise<Overview> {
    const asked = this.#admin.getWorkload().then(workload => {
      this.#workload = workload;
      return workload;
    });
    // Handle the rejection so that it does not crash the agent. If the request fails, the page keeps the previous job list.
    asked.catch(() => {});
    // Use the previous job list instead of waiting. Otherwise, an unresponsive member would delay the updates that report its failure.
    const [health, workload] = await Promise.all([this.#admin.getHealth(), this.#workload ?? asked]);
    // The page asks for the jobs that it shows.
    return { ...overviewOf(health, this.#workload ?? workload, Date.now()), jobs: [] };
  }
}
