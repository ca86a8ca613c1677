// Bundles all programs, together with the files that they read from the checkout, except for the native addon.
import { readdirSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { basename, join } from 'node:path';
import { build, type Metafile, type Plugin } from 'esbuild';
import { buildPage } from '../../src/agent/http/build-page.ts';
import { documentNames } from '../../src/agent/http/page-files.ts';
import { schemaModule } from './schema-module.ts';

export interface BundleOptions {
  /** Path of the checkout. */
  readonly root: string;
  readonly version: string;
  readonly addonSha256: string;
}

export interface Bundle {
  /** The text of program/loader.ts. */
  readonly loader: string;
  /** The text of each module, by its name. Each dynamic import of the sources starts a module. */
  readonly modules: ReadonlyMap<string, string>;
  /** The names of the modules that the usual commands of clusterctl load. */
  readonly quickModules: readonly string[];
  /** The files of the web page, by name. */
  readonly pageFiles: ReadonlyMap<string, string>;
  /** Folders of all bundled npm packages, to collect their licences. */
  readonly packages: readonly string[];
}

/** The folders of the npm packages in the page. */
const pagePackages = ['node_modules/preact', 'node_modules/uplot'];

/** Defines require(), which does not exist in an ES module, because esbuild does not replace require() calls for built-in modules. */
const requireBanner = { js: 'const require = process.getBuiltinModule, __dirname = import.meta.dirname;' };

/** @throws Error from esbuild if a source file is invalid */
export async function bundle(options: BundleOptions): Promise<Bundle> {
  const { root } = options;
  const common = {
    absWorkingDir: root,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    // Keep identifiers, so that stack traces in bug reports are readable.
    minifyWhitespace: true,
    minifySyntax: true,
    // Node.js prints the whole command of an uncaught error.
    lineLimit: 200,
    legalComments: 'none',
    banner: requireBanner,
    write: false,
    outdir: 'modules',
    logLevel: 'silent',
  } as const;
  const loader = await build({
    ...common,
    entryPoints: ['deploy/package/program/loader.ts'],
  });
  const { outputFiles, metafile } = await build({
    ...common,
    entryPoints: ['deploy/package/program/main.ts'],
    splitting: true,
    plugins: [inside(options), lateBuiltins, noDynamicPackages],
    metafile: true,
  });
  const packages = new Set(pagePackages);
  for (const input of Object.keys(metafile.inputs)) {
    const name = /.*\bnode_modules\/((?:@[^/]+\/)?[^/]+)/.exec(input)?.[0];
    if (name !== undefined) packages.add(name);
  }
  return {
    loader: loader.outputFiles[0]?.text ?? '',
    modules: new Map(outputFiles.map(({ path, text }) => [basename(path), text])),
    quickModules: quickModulesIn(metafile),
    pageFiles: await buildPage(documentNames),
    packages: [...packages].sort(),
  };
}

function quickModulesIn({ outputs }: Metafile): string[] {
  const isQuickEntry = (source = '') => /^src\/(cli\/(main\.ts|commands\/)|api\/channel\.ts)/.test(source);
  // A set also visits what is added during the loop.
  const paths = new Set(Object.keys(outputs).filter(path => isQuickEntry(outputs[path]?.entryPoint)));
  for (const path of paths)
    for (const each of outputs[path]?.imports ?? [])
      if (each.kind === 'import-statement') paths.add(each.path);
  return [...paths].map(path => basename(path));
}

/** Returns a module with the exports of a built-in one. esbuild drops those that nobody imports. */
function builtinModule(name: string): string {
  const exports = Object.keys(process.getBuiltinModule(name) ?? {}).map(
    (key, at) =>
      `const value${at} = /* @__PURE__ */ (() => builtin.${key})(); export { value${at} as ${key} };`,
  );
  return [`const builtin = require(${JSON.stringify(name)});`, 'export default builtin;', ...exports].join(
    '\n',
  );
}

/** Reads only the used exports of Node's built-in modules. A real import reads all, and for `node:http` that loads the whole fetch API. */
const lateBuiltins: Plugin = {
  name: 'late-builtins',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /./ }, ({ path, kind }) =>
      kind === 'import-statement' && isBuiltin(path) ? { path, namespace: 'builtin' } : undefined,
    );
    onLoad({ filter: /./, namespace: 'builtin' }, ({ path }) => ({ contents: builtinModule(path) }));
  },
};

/** Across modules, esbuild would pass on only the default export of a CommonJS package. That would fail only in the built program. */
const noDynamicPackages: Plugin = {
  name: 'no-dynamic-packages',
  setup({ onResolve }) {
    onResolve({ filter: /^[^.]/ }, ({ path, kind }) =>
      kind === 'dynamic-import'
        ? {
            errors: [
              { text: `import("${path}") cannot be bundled: import a module of ours that exports from it` },
            ],
          }
        : undefined,
    );
  },
};

/** Replaces modules that would read files from the checkout. */
function inside({ root, version, addonSha256 }: BundleOptions): Plugin {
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
      replace(/\/src\/api\/schema\.ts$/, schemaModule(root), 'ts');
      replace(/\/src\/agent\/http\/build-page\.ts$/, 'export {};', 'ts');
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
