// Loads every file with scenarios, so that none can be forgotten.
import { globSync } from 'node:fs';

for (const file of globSync(`${import.meta.dirname}/*-scenarios.ts`).sort()) await import(file);

export { scenarios } from './scenario.ts';
