// Bundles all programs into one source file, together with the files that they read from the checkout, except for the native addon.
import { readdirSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { definitionModule } from './definitions.ts';
import { pageModule, pagePackages } from './page-module.ts';

export interface BundleOptions {
  /** Path of the checkout. */
  readonly root: string;
  readonly version: string;
  readonly addonSha256: string;
}

export interface Bundle {
  readonly code: Uint8Array;
  /** Folders of all bundled npm packages, to collect their licences. */
  readonly packages: readonly string[];
}

/** Defines require(), which does not exist in an ES module, because esbuild does not replace require() calls for built-in modules. */
const requireBanner = {
  js: `import { createRequire as createRequireOfNode } from 'node:module';
const require = createRequireOfNode(import.meta.url), __dirname = import.meta.dirname, __filename = import.meta.filename;`,
};

/** @throws Error from esbuild if a source file is invalid */
export async function bundle(options: BundleOptions): Promise<Bundle> {
  const { root } = options;
  const { outputFiles, metafile } = await build({
    absWorkingDir: root,
    entryPoints: ['deploy/package/program/main.ts'],
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    // Keep identifiers, so that stack traces in bug reports are readable.
    minifyWhitespace: true,
    minifySyntax: true,
    legalComments: 'none',
    banner: requireBanner,
    plugins: [inside(options, await pageModule()), lateBuiltins],
    write: false,
    outfile: 'clusteros.mjs',
    metafile: true,
    logLevel: 'silent',
  });
  const packages = new Set(pagePackages);
  for (const input of Object.keys(metafile.inputs)) {
    const name = /.*\bnode_modules\/((?:@[^/]+\/)?[^/]+)/.exec(input)?.[0];
    if (name !== undefined) packages.add(name);
  }
  return { code: outputFiles[0]?.contents ?? new Uint8Array(), packages: [...packages].sort() };
}

/**
 * Loads Node's built-in modules on first use. Otherwise, every program would load all of them at startup, and `node:http`
 * alone loads the whole fetch API.
 */
const lateBuiltins: Plugin = {
  name: 'late-builtins',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /./ }, ({ path, kind }) =>
      kind === 'import-statement' && isBuiltin(path) ? { path, namespace: 'builtin' } : undefined,
    );
    onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => ({
      contents: `module.exports = require(${JSON.stringify(path)});`,
    }));
  },
};

/** Replaces modules that would read files from the checkout. */
function inside({ root, version, addonSha256 }: BundleOptions, page: string): Plugin {
  const addon = join(root, 'deploy/package/program/native-addon.ts');
  const replaced = new Set<string>();
  return {
    name: 'inside',
    setup({ onLoad, onEnd }) {
      const replace = (filter: RegExp, contents: string, loader: 'json' | 'ts' | 'js') =>
        onLoad({ filter }, ({ path }) => {
          // Replace only the checkout's own package.json, and not those of npm packages.
          if (loader === 'json' && path !== join(root, 'package.json')) return undefined;
          replaced.add(contents);
          return { contents, loader };
        });
      const load = `module.exports = require(${JSON.stringify(addon)}).loadAddon('${addonSha256}');`;
      replace(/\/package\.json$/, JSON.stringify({ version }), 'json');
      replace(/\/src\/api\/definition\.ts$/, definitionModule(root), 'ts');
      replace(/\/src\/agent\/http\/page-files\.ts$/, page, 'ts');
      replace(/\/node_modules\/classic-level\/binding\.js$/, load, 'js');
      // Every program would load zod's messages in fifty languages.
      replace(/\/zod\/v4\/locales\/index\.js$/, "export { default as en } from './en.js';", 'js');
      // The scripts next to the code become strings.
      onLoad({ filter: /\/src\/.*\.ts$/ }, ({ path }) => ({
        contents: readFileSync(path, 'utf8').replace(
          /readScript\(\s*new URL\('(.+?)', import\.meta\.url\),?\s*\)/g,
          (_call, name) => JSON.stringify(readFileSync(join(path, '..', name), 'utf8')),
        ),
        loader: 'ts',
      }));
      onEnd(() => {
        if (replaced.size !== 5)
          throw new Error(
            'a file that the bundle replaces was not found: update the paths in deploy/package/bundle.ts',
          );
      });
    },
  };
}

/** Returns the licence texts of all bundled packages. */
export function noticesOf(root: string, packages: readonly string[]): string {
  return packages
    .map(folder => {
      const { name, version, license } = JSON.parse(
        readFileSync(join(root, folder, 'package.json'), 'utf8'),
      ) as Record<string, string>;
      const files = readdirSync(join(root, folder)).filter(file =>
        /^(licen[cs]e|notice|copying)/i.test(file),
      );
      const texts = files.map(file => readFileSync(join(root, folder, file), 'utf8').trim());
      return `${'='.repeat(78)}\n${name} ${version} (${license})\n\n${texts.join('\n\n') || 'The package contains no licence file.'}\n`;
    })
    .join('\n');
}
