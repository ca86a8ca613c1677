// The templates in deploy/cloud-init.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

const folder = join(import.meta.dirname, '../../deploy/cloud-init');
export const templates = readdirSync(folder).filter(name => name.endsWith('.user-data.yaml'));
export const text = (name: string) => readFileSync(join(folder, name), 'utf8');
/** Uncomments all settings, but keeps the first line and all lines in which a space follows the "#", because these are comments. */
export const whole = (name: string) => text(name).replace(/^#(?! \S|cloud-config)/gm, '');
