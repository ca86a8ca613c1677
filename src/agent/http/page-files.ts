// The files of the web page. The package has them ready in the executable. An agent that runs from a checkout builds them at first use.
import { getAsset, isSea } from 'node:sea';

/** The pages in docs/ that the views link to, and those that these link to most. */
export const documentNames = [
  'first-jobs',
  'cluster',
  'machines',
  'users',
  'files',
  'software',
  'slurm',
  'kubernetes',
  'troubleshooting',
  'security',
  'guarantees',
  'glossary',
] as const;

export type PageFile = 'page.html' | 'page.css' | 'page.js' | `${(typeof documentNames)[number]}.html`;

let built: Promise<ReadonlyMap<string, string>> | undefined;

export async function pageFile(name: PageFile): Promise<string> {
  if (isSea()) return getAsset(name, 'utf8');
  built ??= import('./build-page.ts').then(({ buildPage }) => buildPage(documentNames));
  return (await built).get(name) ?? '';
}
