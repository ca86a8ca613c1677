// The examples of docs/first-jobs.md. faults/setup/images.rows.ts runs those about containers, faults/people/job-ports.rows.ts those about
// servers, and faults/people/first-jobs.rows.ts the rest.
import { readFileSync } from 'node:fs';

export const containerHeading = 'Run a container';
export const serverHeadings = ['Open TensorBoard or another server', 'Share a server with your lab'];

/** Each code block, with the heading above it. */
export const firstJobs = readFileSync(new URL('../../docs/first-jobs.md', import.meta.url), 'utf8')
  .split(/^##? (?=[A-Z])/m)
  .flatMap(text =>
    [...text.matchAll(/```sh\n(.*?)```/gs)].map(([, script = '']) => ({
      heading: text.slice(0, text.indexOf('\n')),
      script,
    })),
  );
