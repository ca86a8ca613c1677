// Creates HTML, and updates the page without losing focus or the scroll position.

interface Html {
  readonly html: string;
}
export type Value = Html | string | number | undefined | false | readonly Value[];

/** Creates HTML from a template. Values are escaped, unless they come from another template. */
export function html(strings: TemplateStringsArray, ...values: readonly Value[]): Html {
  return { html: String.raw({ raw: strings }, ...values.map(textOf)) };
}

function textOf(value: Value): string {
  if (value === undefined || value === false) return '';
  if (Array.isArray(value)) return value.map(textOf).join('');
  if (typeof value === 'object') return (value as Html).html;
  return String(value).replace(/[&<>"']/g, character => `&#${character.charCodeAt(0)};`);
}

export function nodesOf({ html: text }: Html): DocumentFragment {
  const template = document.createElement('template');
  template.innerHTML = text;
  return template.content;
}

/** Updates the content of `present` to match `wanted`, with as few changes as possible. */
export function update(present: Element, wanted: Element | DocumentFragment): void {
  const after = [...wanted.childNodes];
  for (const [at, node] of after.entries()) {
    const old = present.childNodes[at];
    if (!old) present.append(node);
    else if (old instanceof Element && node instanceof Element && old.tagName === node.tagName) {
      for (const { name } of [...old.attributes]) if (!node.hasAttribute(name)) old.removeAttribute(name);
      for (const { name, value } of node.attributes)
        if (old.getAttribute(name) !== value) old.setAttribute(name, value);
      update(old, node);
    } else if (old instanceof Text && node instanceof Text) {
      if (old.data !== node.data) old.data = node.data;
    } else old.replaceWith(node);
  }
  while (present.childNodes.length > after.length) present.lastChild?.remove();
}
