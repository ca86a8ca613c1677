// The first module of the executable. Each command in /usr/bin is a link to the executable, and the link name determines which program runs.
import { basename } from 'node:path';
import { programs } from './names.ts';

// Use argv0, because Node replaces argv[1] with the path of the executable.
const name = basename(process.argv0);
const program = Object.hasOwn(programs, name) ? programs[name] : undefined;
if (program === undefined) {
  console.error(`error: unknown program "${name}" in ${process.execPath}`);
  console.error(`hint: run one of these commands instead: ${Object.keys(programs).join(', ')}`);
  process.exit(2);
}
// A dying disk keeps the thread that touches it. With the default, four such calls would stop the agent's log too.
process.env.UV_THREADPOOL_SIZE ??= '16';
await program();
