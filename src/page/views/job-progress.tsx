// What changes while a job runs: the plots of its use, and its output.
import { useLayoutEffect, useRef } from 'preact/hooks';
import type { JobDetails__Output } from '../../api/gen/clusteros/v1/JobDetails.ts';
import type { JobOutput__Output } from '../../api/gen/clusteros/v1/JobOutput.ts';
import type { JobProgress__Output } from '../../api/gen/clusteros/v1/JobProgress.ts';
import type { JobSample__Output } from '../../api/gen/clusteros/v1/JobSample.ts';
import { mibText } from '../../api/job-text.ts';
import { Chart } from '../chart.tsx';
import { Command, Problem } from '../parts.tsx';

function Plots({
  job,
  samples,
}: {
  readonly job: JobDetails__Output;
  readonly samples: readonly JobSample__Output[];
}) {
  const timesMs = samples.map(({ atMs }) => atMs);
  const memoryMib = samples.map(each => each.memoryMib);
  const busy = samples.map(({ gpuBusyPercent }) => gpuBusyPercent);
  return (
    <div class="plots">
      <Chart
        title="Cores"
        timesMs={timesMs}
        values={samples.map(({ cores }) => cores)}
        capacity={job.cores}
      />
      <Chart
        title="Memory, GiB"
        timesMs={timesMs}
        values={memoryMib.map(mib => mib / 1024)}
        capacity={job.memoryMib / 1024}
        summary={`${mibText(Math.ceil(Math.max(...memoryMib)))} at most`}
      />
      {busy.some(each => each >= 0) && (
        <Chart
          title="GPU, % busy"
          timesMs={timesMs}
          values={busy.map(each => Math.max(0, each))}
          capacity={100}
        />
      )}
    </div>
  );
}

/** Stays at the end of the text, unless the reader has scrolled up. */
function Tail({ text, path }: JobOutput__Output) {
  const box = useRef<HTMLPreElement>(null);
  const isAtEnd = useRef(true);
  useLayoutEffect(() => {
    if (isAtEnd.current) box.current?.scrollTo(0, box.current.scrollHeight);
  }, [text]);
  const onScroll = () => {
    const { scrollHeight, scrollTop, clientHeight } = box.current as HTMLElement;
    isAtEnd.current = scrollHeight - scrollTop - clientHeight < 20;
  };
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll it (WCAG 2.2, 2.1.1)
    <pre class="card output" ref={box} onScroll={onScroll} tabIndex={0} role="log" aria-label={path}>
      {text || '(empty)'}
    </pre>
  );
}

interface Props {
  readonly job: JobDetails__Output;
  readonly reply: JobProgress__Output | undefined;
  readonly problem: string | undefined;
}

export function Progress({ job, reply, problem }: Props) {
  const { id, state } = job;
  const isRunning = state === 'RUNNING';
  const { samples = [], outputs = job.outputs } = reply ?? {};
  return (
    <>
      <Problem text={problem} />
      {samples.length > 1 && <Plots job={job} samples={samples} />}
      {samples.length <= 1 && isRunning && <p class="quiet">The plots begin after a few seconds.</p>}
      {outputs.map(output => (
        <div key={output.path}>
          <h3>
            {isRunning ? 'Live output' : 'The end of the output'} <span class="quiet">{output.path}</span>
          </h3>
          {output.problem ? (
            <p class="quiet">
              Cannot show it: {output.problem}. On a machine, its owner can run{' '}
              <Command text={`clusterctl job show ${id}`} />
            </p>
          ) : (
            <Tail {...output} />
          )}
        </div>
      ))}
    </>
  );
}
