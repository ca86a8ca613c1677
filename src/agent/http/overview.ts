// Sends the cluster state to open web pages. Collects the state once for all pages, and only while a page is open.
import type { ServerResponse } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import type { WorkloadReply__Output } from '../../api/gen/clusteros/v1/WorkloadReply.ts';
import { askHealth } from '../../api/health.ts';
import { type Overview, overviewOf } from '../../api/overview.ts';
import type { LocalAdmin } from '../admin/local-admin.ts';
import { reused } from '../admin/workload.ts';
import { overviewEventsMax, overviewIntervalMs } from '../limits.ts';

export class OverviewFeed {
  readonly #admin: LocalAdmin;
  readonly #message: () => Promise<string>;
  #workload: WorkloadReply__Output | undefined;
  #pages = 0;

  constructor(admin: LocalAdmin) {
    this.#admin = admin;
    this.#message = reused(overviewIntervalMs, () =>
      this.#collect().then(
        overview => `data: ${JSON.stringify(overview)}\n\n`,
        // Send an event stream comment, which the browser ignores. The page then reports that its data is out of date.
        () => ': the agent could not collect the data\n\n',
      ),
    );
  }

  /** Number of open pages. */
  get pages(): number {
    return this.#pages;
  }

  /**
   * Sends the current state to a page now and every few seconds, until the page is closed (HTML standard, server-sent events).
   * @param mayWatch checked before each message, because the viewer may have lost access in the meantime
   */
  async send(response: ServerResponse, mayWatch: () => Promise<boolean>): Promise<void> {
    this.#pages += 1;
    while (!response.destroyed) {
      const message = await this.#message();
      if (!(await mayWatch())) response.destroy();
      // Skip this message if the client is slow.
      else if (!response.destroyed && !response.writableNeedDrain) response.write(message);
      await pause(overviewIntervalMs);
    }
    this.#pages -= 1;
  }

  async #collect(): Promise<Overview> {
    const asked = this.#admin.workload().then(workload => {
      this.#workload = workload;
      return workload;
    });
    // If the request fails later, the page keeps the last list of jobs. Without a handler, the rejection would crash the agent.
    asked.catch(() => {});
    // Use the last job list, so that the page shows failures immediately even if the member that provides the list is not responding.
    const [health, workload] = await Promise.all([askHealth(this.#admin), this.#workload ?? asked]);
    return overviewOf(health, this.#workload ?? workload, this.#admin.history(overviewEventsMax), Date.now());
  }
}
