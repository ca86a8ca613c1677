// Generates a module that contains the web page, so that the programs do not have to build it. The module replaces
// src/agent/http/page-files.ts in the bundle.
import { pageFiles } from '../../src/agent/http/page-files.ts';

/** The folders of the npm packages in the page. */
export const pagePackages = ['node_modules/preact', 'node_modules/uplot'];

/** Resolves with the source text of the module. */
export async function pageModule(): Promise<string> {
  return `export const pageFiles = async () => (${JSON.stringify(await pageFiles())});\n`;
}
