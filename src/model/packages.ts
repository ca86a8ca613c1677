// Settings for the `packages` service: the Debian packages and the apt sources that members must have. Pure.
import { z } from 'zod';
import { settingsError, textual } from './schema.ts';
import { sectionReader } from './section.ts';
import { hasTags } from './tags.ts';
import type { ClusterView, ViewNode } from './view.ts';

export const service = 'packages';

/** Debian policy, 5.6.1. A final "-" is excluded, because apt reads it as a request to remove the package. */
export const packageName = z.string().regex(/^[a-z0-9][a-z0-9+.-]{0,98}[a-z0-9+]$/, {
  error: ({ input }) => `invalid package name "${input}": use the name that "apt search" shows`,
});
const word = z.string().regex(/^[\w./+-]{1,100}$/, 'must be a single word, such as "trixie" or "./"');

const entry = z.strictObject({
  name: textual.pipe(packageName).describe('Name of the package.'),
  tags: z
    .record(z.string(), textual)
    .default({})
    .describe('Only machines with all these tags get the package.'),
});
const source = z.strictObject({
  name: z
    .string()
    .regex(/^[a-z0-9][a-z0-9-]{0,39}$/, 'use lowercase letters, digits and "-"')
    .describe('Name of the source.'),
  url: z
    .string()
    .regex(/^https?:\/\/[\w.:[\]-]+(\/[!-~]*)?$/, 'must be an http or https address without a password')
    .describe('Address of the repository.'),
  suite: word.describe('Suite, such as `trixie`. The suite of a flat repository ends in `/`.'),
  components: z.array(word).default([]).describe('Components, such as `main`.'),
  key: z
    .base64()
    .min(1)
    .max(40_000, 'the file is too large: use one that contains only the key of this repository')
    .describe('The public key file of the repository, in base64.'),
});
export const packagesShape = z.strictObject({
  packages: z
    .array(z.preprocess(each => (typeof each === 'string' ? { name: each } : each), entry))
    .max(500)
    .default([])
    .describe('Debian packages that machines install.'),
  sources: z.array(source).max(16).default([]).describe('Additional apt sources of all machines.'),
  gpuDrivers: z
    .strictObject({
      url: source.shape.url.describe("Address of NVIDIA's repository, without the architecture."),
      key: source.shape.key.optional().describe('Its public key file, in base64.'),
    })
    .optional()
    .describe('If set, each machine installs the drivers for its GPUs.'),
  release: z
    .strictObject({
      url: z
        .string()
        .regex(/^https?:\/\/[\w:/.~%-]*[\w~%-]$/, 'must be an address such as https://example.org/clusteros')
        .describe('Address of the release.'),
      key: source.shape.key.describe('Its file `clusteros.gpg`, in base64.'),
    })
    .optional()
    .describe('If set, the machines get ClusterOS from this release. `clusterctl upgrade source` sets it.'),
});

export type PackageSettings = z.infer<typeof packagesShape>;
export type Entry = z.infer<typeof entry>;
export type ReleaseSource = NonNullable<PackageSettings['release']>;
export type Source = z.infer<typeof source>;

export function settingsFrom(value: unknown): PackageSettings | { readonly refused: string } {
  const { data, error } = packagesShape.safeParse(value ?? {});
  return (
    data ?? {
      refused: settingsError(
        error,
        [packagesShape, entry, source].flatMap(each => Object.keys(each.shape)),
      ),
    }
  );
}

export const settingsIn = sectionReader(service, packagesShape, settingsFrom);

/** The sorted names of the packages that a member must have. */
export function namesFor(entries: readonly Entry[], node: Pick<ViewNode, 'tags'>): readonly string[] {
  const own = entries.filter(({ tags }) => hasTags(node, tags));
  return [...new Set(own.map(({ name }) => name))].sort();
}

/** Whether a member has not tried to install its current packages yet. It takes no jobs until it has. */
export function lacksPackages(view: ClusterView, node: ViewNode): boolean {
  const version = view.settings[service]?.version;
  if (version === undefined) return false;
  if (node.reports.some(each => each.service === service && each.settingsVersion === version)) return false;
  return namesFor(settingsIn(view).packages, node).length > 0;
}
