// The YAML library, for output.ts to load when it needs it.
export { stringify } from 'yaml';
