// Entry point of the executable. The code is in many modules, which are assets of the executable (bundle.ts). A program thus reads and
// compiles only what it imports. Node.js cannot import an asset, so this file does the linking (Node.js manual, "Class: vm.SourceTextModule").
import type { SourceTextModule, SourceTextModuleOptions } from 'node:vm';
import { cacheOf, firstModule } from './assets.ts';

// An import would load all parts of these modules.
const { basename } = process.getBuiltinModule('node:path');
const { getAsset, getAssetKeys, getRawAsset } = process.getBuiltinModule('node:sea');
const vm = process.getBuiltinModule('node:vm');

const assets = new Set(getAssetKeys());
const modules = new Map<string, SourceTextModule>();

function compile(name: string): SourceTextModule {
  const source = getAsset(name, 'utf8');
  const options: SourceTextModuleOptions = {
    identifier: name,
    initializeImportMeta: meta => void Object.assign(meta, import.meta),
    importModuleDynamically: specifier => load(basename(specifier)),
  };
  // A package that was built on another architecture has no code cache.
  if (!assets.has(cacheOf(name))) return new vm.SourceTextModule(source, options);
  try {
    return new vm.SourceTextModule(source, {
      ...options,
      cachedData: new Uint8Array(getRawAsset(cacheOf(name))),
    });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ERR_VM_MODULE_CACHED_DATA_REJECTED') throw error;
    return new vm.SourceTextModule(source, options);
  }
}

function link(name: string): SourceTextModule {
  const known = modules.get(name);
  if (known) return known;
  const module = compile(name);
  modules.set(name, module);
  module.linkRequests(module.moduleRequests.map(({ specifier }) => link(basename(specifier))));
  return module;
}

async function load(name: string): Promise<SourceTextModule> {
  // The importing module may be in the middle of its evaluation, during which no other can begin.
  await Promise.resolve();
  const module = link(name);
  if (module.status === 'unlinked') module.instantiate();
  await module.evaluate();
  return module;
}

await load(firstModule);
