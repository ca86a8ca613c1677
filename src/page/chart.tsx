// Plots one series over time, with uPlot.
import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';

interface Props {
  readonly title: string;
  /** One for each value, oldest first. */
  readonly timesMs: readonly number[];
  readonly values: readonly number[];
  /** What the caption says of the values. Default: their mean. */
  readonly summary?: string;
  /** The axis reaches at least this value. */
  readonly capacity: number;
}

const height = 160;

function plot(element: HTMLElement, { title, values, timesMs, capacity }: Props): uPlot {
  // A canvas cannot read the page's colours, which differ between light and dark.
  const { color, borderColor, outlineColor: stroke } = getComputedStyle(element);
  const axis = { stroke: color, grid: { stroke: borderColor, width: 1 }, ticks: { show: false } };
  const timeText = (atS: number, format: Intl.DateTimeFormatOptions) =>
    new Date(atS * 1000).toLocaleString([], format);
  const spanMs = (timesMs.at(-1) ?? 0) - (timesMs[0] ?? 0);
  const seconds = spanMs < 10 * 60_000 ? ({ second: '2-digit' } as const) : {};
  const clock = { hour: '2-digit', minute: '2-digit', hourCycle: 'h23', ...seconds } as const;
  const isWeek = spanMs > 2 * 86_400_000;
  const options: uPlot.Options = {
    width: element.clientWidth,
    height,
    cursor: { y: false, drag: { x: false } },
    scales: { y: { range: (_plot, _least, most) => [0, Math.max(capacity, Math.ceil(most), 1)] } },
    axes: [
      {
        ...axis,
        size: 28,
        space: 70,
        ...(isWeek && { incrs: [1, 2, 4, 7, 14].map(days => days * 86_400) }),
        values: (_plot, ticks) => ticks.map(each => timeText(each, isWeek ? { weekday: 'short' } : clock)),
      },
      { ...axis, size: 48 },
    ],
    series: [
      {
        label: 'Time',
        value: (_plot, at) => (at === null ? '' : timeText(at, { weekday: 'short', ...clock })),
      },
      { label: title, stroke, fill: stroke.replace(')', ', 0.2)'), width: 2, points: { show: false } },
    ],
  };
  return new uPlot(options, [timesMs.map(each => each / 1000), [...values]], element);
}

export function Chart(props: Props) {
  const box = useRef<HTMLDivElement>(null);
  const { title, values, timesMs, capacity, summary } = props;
  // The overview makes new arrays every two seconds, and drawing again would end a reader's look at a value.
  const content = JSON.stringify([title, capacity, timesMs.at(-1), values]);
  useEffect(() => {
    const element = box.current as HTMLElement;
    let chart: uPlot | undefined;
    const draw = () => {
      chart?.destroy();
      chart = plot(element, props);
    };
    const scheme = matchMedia('(prefers-color-scheme: dark)');
    const sizes = new ResizeObserver(() => chart?.width !== element.clientWidth && draw());
    sizes.observe(element);
    scheme.addEventListener('change', draw);
    return () => {
      sizes.disconnect();
      scheme.removeEventListener('change', draw);
      chart?.destroy();
    };
  }, [content]);
  const mean = values.reduce((total, each) => total + each, 0) / values.length;
  return (
    <figure class="card">
      <figcaption>
        <strong>{title}</strong>{' '}
        <span class="quiet">
          {summary ?? `${mean.toLocaleString([], { maximumFractionDigits: mean < 10 ? 1 : 0 })} on average`}
        </span>
      </figcaption>
      <div class="plot" ref={box} aria-hidden="true" />
    </figure>
  );
}
