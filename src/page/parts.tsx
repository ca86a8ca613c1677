// The elements that several views use.
import type { ComponentChildren } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { ask } from './data.ts';
import { ago, toneOf } from './texts.ts';

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => ComponentChildren;
  /** `wide` hides the column on a phone, and `number` aligns it. */
  readonly style?: string;
}

interface TableProps<Row> {
  readonly label: string;
  /** The first column names the row. */
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly idOf: (row: Row) => string;
}

export function Table<Row>({ label, columns, rows, idOf }: TableProps<Row>) {
  const [first, ...others] = columns;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll it (WCAG 2.2, 2.1.1)
    <section class="card scroll" aria-label={label} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {columns.map(({ title, style }) => (
              <th key={title} scope="col" class={style}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(row => (
            <tr key={idOf(row)} data-id={idOf(row)}>
              <th scope="row">{first?.cell(row)}</th>
              {others.map(({ title, cell, style }) => (
                <td key={title} class={style}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

export const State = ({
  word,
  children,
}: {
  readonly word: string;
  readonly children?: ComponentChildren;
}) => <span class={`state ${toneOf(word)}`}>{children ?? word}</span>;

/** A figure with a bar. The text says everything, so screen readers skip the bar. */
export const Share = ({
  of,
  children,
}: {
  readonly of: number | undefined;
  readonly children: ComponentChildren;
}) => (
  <span class="share">
    {children}
    {Number.isFinite(of) && <meter value={of} aria-hidden="true" />}
  </span>
);

export const Ago = ({ atMs }: { readonly atMs: number }) => (
  <time dateTime={new Date(atMs).toISOString()} title={new Date(atMs).toLocaleString()}>
    {ago(atMs)} ago
  </time>
);

export const Problem = ({ text }: { readonly text: string | undefined }) =>
  text ? <p class="warn">{text}</p> : null;

/** Links that change one value in the URL. */
export const Choice = (props: {
  readonly label: string;
  readonly links: Readonly<Record<string, string>>;
  readonly chosen: string;
}) => (
  <nav class="choice" aria-label={props.label}>
    {Object.entries(props.links).map(([text, href]) => (
      <a key={text} href={href} aria-current={text === props.chosen}>
        {text}
      </a>
    ))}
  </nav>
);

interface ActionProps {
  readonly title: string;
  readonly request: string;
  readonly body: object;
  /** What will happen. Its inputs become fields of the request. */
  readonly children: ComponentChildren;
}

/** A button that asks for confirmation, and then sends a request. */
export function Action({ title, request, body, children }: ActionProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [problem, setProblem] = useState('');
  const close = () => {
    setProblem('');
    dialog.current?.close();
  };
  const send = (event: SubmitEvent) => {
    event.preventDefault();
    const fields = Object.fromEntries(new FormData(event.target as HTMLFormElement));
    ask(request, { ...body, ...fields }).then(close, ({ message }: Error) => setProblem(message));
  };
  return (
    <>
      <button type="button" onClick={() => dialog.current?.showModal()}>
        {title}
      </button>
      <dialog ref={dialog} aria-label={title}>
        <form onSubmit={send}>
          <h2>{title}?</h2>
          {children}
          <Problem text={problem} />
          <div class="bar">
            <button type="button" onClick={close}>
              Close
            </button>
            <button type="submit">Confirm</button>
          </div>
        </form>
      </dialog>
    </>
  );
}
