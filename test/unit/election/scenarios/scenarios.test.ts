// Runs the interaction scripts in this folder, and compares the output of each command with the lines below it. To update the scripts, run
// this file with `REWRITE=1` and review the diff.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { test } from 'node:test';
import { Script } from './script.ts';

const folder = new URL('.', import.meta.url);

/** Runs the commands in a script, and returns the script with their current output. */
function played(text: string): string {
  const script = new Script();
  const lines: string[] = [];
  for (const line of text.split('\n')) {
    if (line.startsWith('> ')) {
      const printed = script.run(line.slice(2));
      lines.push(line, ...(printed === '' ? [] : printed.split('\n').map(each => `  ${each}`)));
    } else if (!line.startsWith('  ')) lines.push(line);
  }
  return lines.join('\n');
}

for (const file of readdirSync(folder).filter(name => name.endsWith('.txt'))) {
  test(`${file} prints the expected output`, () => {
    const url = new URL(file, folder);
    const text = readFileSync(url, 'utf8');
    const now = played(text);
    if (process.env.REWRITE === '1') writeFileSync(url, now);
    else assert.equal(now, text);
    assert.match(text, /^> /m, 'the script contains commands');
  });
}
