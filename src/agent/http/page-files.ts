// Builds the web page from src/page at its first use. That folder is not packaged, so the package has a module with the finished files
// instead (deploy/package/page-module.ts).
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';

export type PageFiles = Readonly<Record<'page.html' | 'page.css' | 'page.js', string>>;

const folder = fileURLToPath(new URL('../../page', import.meta.url));
let built: Promise<PageFiles> | undefined;

async function buildPage(): Promise<PageFiles> {
  const { build } = await import('esbuild');
  const bundled = async (entry: string) => {
    const options = { entryPoints: [entry], absWorkingDir: folder, bundle: true, minify: true, write: false };
    return (await build({ ...options, format: 'esm' })).outputFiles?.[0]?.text ?? '';
  };
  return {
    'page.html': await readFile(`${folder}/page.html`, 'utf8'),
    'page.css': await bundled('./page.css'),
    'page.js': await bundled('./page.tsx'),
  };
}

/** Keyed by the file name that the browser requests. */
export const pageFiles = (): Promise<PageFiles> => (built ??= buildPage());
