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
  /** The order that a click on the title selects first, such as `-cores`. */
  readonly sort?: string;
}

interface TableProps<Row> {
  readonly label: string;
  /** The first column names the row. */
  readonly columns: readonly Column<Row>[];
  readonly rows: readonly Row[];
  readonly idOf: (row: Row) => string;
  /** Set if the rows can be sorted. */
  readonly order?: Order;
}

interface Order {
  /** A key, with `-` before it for the largest first. */
  readonly chosen: string;
  readonly linkTo: (sort: string) => string;
}

function Title<Row>({
  column: { title, style, sort },
  order,
}: {
  readonly column: Column<Row>;
  readonly order: Order | undefined;
}) {
  if (!sort || !order)
    return (
      <th scope="col" class={style}>
        {title}
      </th>
    );
  const opposite = sort.startsWith('-') ? sort.slice(1) : `-${sort}`;
  const isChosen = [sort, opposite].includes(order.chosen);
  const direction = order.chosen.startsWith('-') ? 'descending' : 'ascending';
  return (
    <th scope="col" class={style} aria-sort={isChosen ? direction : undefined}>
      <a href={order.linkTo(order.chosen === sort ? opposite : sort)}>{title}</a>
    </th>
  );
}

export function Table<Row>({ label, columns, rows, idOf, order }: TableProps<Row>) {
  const [first, ...others] = columns;
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll it (WCAG 2.2, 2.1.1)
    <section class="card scroll" aria-label={label} tabIndex={0}>
      <table>
        <thead>
          <tr>
            {columns.map(column => (
              <Title key={column.title} column={column} order={order} />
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

/** Without https, browsers offer only this old way to the clipboard. */
function copyText(element: HTMLElement): boolean {
  getSelection()?.selectAllChildren(element);
  const isCopied = document.execCommand('copy');
  if (isCopied) getSelection()?.removeAllRanges();
  return isCopied;
}

/** A command, with a button that copies it. */
export function Command({ text }: { readonly text: string }) {
  const code = useRef<HTMLElement>(null);
  const [isCopied, setCopied] = useState(false);
  const copy = () => {
    setCopied(copyText(code.current as HTMLElement));
    setTimeout(setCopied, 2000, false);
  };
  return (
    <span class="command">
      <code ref={code}>{text}</code>
      <button type="button" aria-label={`Copy ${text}`} onClick={copy}>
        {isCopied ? 'Copied' : 'Copy'}
      </button>
    </span>
  );
}

/** The agent puts commands into quotes. */
const quotedCommand =
  /"((?:sudo|clusterctl|node-agent|systemctl|journalctl|apt-get|kubectl|s(?:batch|cancel|control|info|queue|run))\b[^"]*)"/;

/** A message of the agent, whose commands can be copied. */
export const Advice = ({ text }: { readonly text: string }) => (
  <>
    {text.split(quotedCommand).map((part, at) => (at % 2 === 1 ? <Command key={part} text={part} /> : part))}
  </>
);

export const Problem = ({ text }: { readonly text: string | undefined }) =>
  text ? (
    <p class="warn">
      <Advice text={text} />
    </p>
  ) : null;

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
  /** On the button, unless there is a `label`. */
  readonly title: string;
  readonly label?: string;
  /** Set for the main action of a view. It is no question, and this word sends it. */
  readonly verb?: string;
  readonly request: string;
  /** Makes the request from the inputs. By default, they are its fields. Undefined if there is nothing to send. */
  readonly body: object | ((inputs: Readonly<Record<string, string>>) => object) | undefined;
  readonly onDone?: () => void;
  /** What will happen. */
  readonly children: ComponentChildren;
}

/** A button that opens a dialog, and then sends a request. */
export function Action({ title, label = title, verb, request, body, onDone, children }: ActionProps) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [problem, setProblem] = useState('');
  const [isSending, setSending] = useState(false);
  const close = () => {
    setProblem('');
    dialog.current?.close();
  };
  const send = async (event: SubmitEvent) => {
    event.preventDefault();
    const inputs = Object.fromEntries(new FormData(event.target as HTMLFormElement)) as Record<
      string,
      string
    >;
    setSending(true);
    try {
      await ask(request, typeof body === 'function' ? body(inputs) : { ...body, ...inputs });
      close();
      onDone?.();
    } catch (error) {
      setProblem((error as Error).message);
    }
    setSending(false);
  };
  return (
    <>
      <button
        type="button"
        class={verb && 'primary'}
        aria-label={title}
        onClick={() => dialog.current?.showModal()}
      >
        {label}
      </button>
      <dialog ref={dialog} aria-label={title}>
        <form onSubmit={send}>
          <h2>{verb ? title : `${title}?`}</h2>
          {children}
          <Problem text={problem} />
          <div class="bar">
            <button type="button" onClick={close}>
              Close
            </button>
            {body && (
              <button type="submit" class="primary" disabled={isSending}>
                {verb ?? 'Confirm'}
              </button>
            )}
          </div>
        </form>
      </dialog>
    </>
  );
}
