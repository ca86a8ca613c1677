// Plots one series over time, with uPlot.
import { useEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';

interface Props {
  readonly title: string;
  /** Means over periods of `stepMs`, the last of which ends at `endMs`. */
  readonly values: readonly number[];
  readonly endMs: number;
  readonly stepMs: number;
  /** The axis reaches at least this value. */
  readonly capacity: number;
}

const height = 160;

function plot(element: HTMLElement, { title, values, endMs, stepMs, capacity }: Props): uPlot {
  // A canvas cannot read the page's colours, which differ between light and dark.
  const { color, borderColor, outlineColor: stroke } = getComputedStyle(element);
  const axis = { stroke: color, grid: { stroke: borderColor, width: 1 }, ticks: { show: false } };
  const timeText = (seconds: number, format: Intl.DateTimeFormatOptions) =>
    new Date(seconds * 1000).toLocaleString([], format);
  const clock = { hour: '2-digit', minute: '2-digit', hourCycle: 'h23' } as const;
  const isWeek = values.length * stepMs > 2 * 86_400_000;
  const options: uPlot.Options = {
    width: element.clientWidth,
    height,
    cursor: { y: false, drag: { x: false } },
    scales: { y: { range: (_plot, _least, most) => [0, Math.max(capacity, Math.ceil(most), 1)] } },
    axes: [
      {
        ...axis,
        size: 28,
        ...(isWeek && { incrs: [86_400, 172_800] }),
        values: (_plot, ticks) => ticks.map(each => timeText(each, isWeek ? { weekday: 'short' } : clock)),
      },
      { ...axis, size: 48 },
    ],
    series: [
      {
        label: 'Time',
        value: (_plot, seconds) =>
          seconds === null ? '' : timeText(seconds, { weekday: 'short', ...clock }),
      },
      { label: title, stroke, fill: stroke.replace(')', ', 0.2)'), width: 2, points: { show: false } },
    ],
  };
  const times = values.map((_, at) => (endMs - (values.length - 1 - at) * stepMs) / 1000);
  return new uPlot(options, [times, [...values]], element);
}

export function Chart(props: Props) {
  const box = useRef<HTMLDivElement>(null);
  const { title, values, endMs, stepMs, capacity } = props;
  useEffect(() => {
    const element = box.current as HTMLElement;
    let chart: uPlot | undefined;
    const draw = () => {
      chart?.destroy();
      chart = plot(element, { title, values, endMs, stepMs, capacity });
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
  }, [title, values, endMs, stepMs, capacity]);
  const mean = values.reduce((total, each) => total + each, 0) / values.length;
  return (
    <figure class="card">
      <figcaption>
        <strong>{title}</strong>{' '}
        <span class="quiet">
          {mean.toLocaleString([], { maximumFractionDigits: mean < 10 ? 1 : 0 })} on average
        </span>
      </figcaption>
      <div class="plot" ref={box} aria-hidden="true" />
    </figure>
  );
}
