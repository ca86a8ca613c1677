// Builds the web page from src/page, and its documentation from docs/. The package contains only the results (deploy/package/bundle.ts).
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { Marked } from 'marked';

const folder = fileURLToPath(new URL('../../page', import.meta.url));
const documents = fileURLToPath(new URL('../../../docs', import.meta.url));

async function bundled(entry: string): Promise<string> {
  const options = { entryPoints: [entry], absWorkingDir: folder, bundle: true, minify: true, write: false };
  return (await build({ ...options, format: 'esm' })).outputFiles?.[0]?.text ?? '';
}

/** As GitHub makes them, so the links between the pages work in both places. */
const anchorOf = (heading: string) =>
  heading
    .toLowerCase()
    .replace(/[^\w -]/g, '')
    .replaceAll(' ', '-');

/** Leaves out pictures, and the links to files that the agent does not serve. */
function htmlOf(markdown: string, served: readonly string[]): string {
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth, text }) {
        return `<h${depth} id="${anchorOf(text)}">${this.parser.parseInline(tokens)}</h${depth}>\n`;
      },
      link({ href, tokens }) {
        const [, name = '', anchor = ''] = /^([\w-]+)\.md(#.*)?$/.exec(href) ?? [];
        const text = this.parser.parseInline(tokens);
        if (served.includes(name)) return `<a href="/docs/${name}${anchor}">${text}</a>`;
        return /^(https:|#)/.test(href) ? false : text;
      },
      image: () => '',
    },
  });
  return marked.parse(markdown, { async: false });
}

/** Resolves with the text of each file, by its name. @param documentNames pages in docs/, without `.md` */
export async function buildPage(documentNames: readonly string[]): Promise<ReadonlyMap<string, string>> {
  const frame = await readFile(`${folder}/document.html`, 'utf8');
  const files = new Map([
    ['page.html', await readFile(`${folder}/page.html`, 'utf8')],
    ['page.css', await bundled('./page.css')],
    ['page.js', await bundled('./page.tsx')],
  ]);
  for (const name of documentNames) {
    const markdown = await readFile(`${documents}/${name}.md`, 'utf8');
    const title = /^# (.*)/.exec(markdown)?.[1] ?? name;
    const text = frame.replace('TITLE', title).replace('TEXT', () => htmlOf(markdown, documentNames));
    files.set(`${name}.html`, text);
  }
  return files;
}
