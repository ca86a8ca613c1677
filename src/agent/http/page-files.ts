// Loads the web page's files from src/page. That folder is not packaged, so the build replaces this module with a generated module that
// embeds the files (deploy/package/page-module.ts).
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';

const textOf = (name: string) => readFileSync(new URL(`../../page/${name}`, import.meta.url), 'utf8');
const scriptOf = (name: string) => stripTypeScriptTypes(textOf(name));

/** Keyed by the file name that the browser requests. Scripts are served with their type annotations stripped. */
export const pageFiles = {
  'page.html': textOf('page.html'),
  'page.css': textOf('page.css'),
  'page.ts': scriptOf('page.ts'),
  'elements.ts': scriptOf('elements.ts'),
  'texts.ts': scriptOf('texts.ts'),
};
