// The names of the assets in the executable.

/** The module that is made from main.ts. */
export const firstModule = 'main.js';

/** The asset with V8's bytecode for a module. */
export const cacheOf = (module: string) => `${module}.cache`;
