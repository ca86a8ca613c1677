// The fake `tailscale` command. It sends its arguments and the content of the key file to the fake tailscaled, which returns the exit code
// and the text to print.
import { readFileSync } from 'node:fs';
import { request } from 'node:http';

const [, , flag, socketPath, ...args] = process.argv;
if (flag !== '--socket') throw new Error(`called with ${flag}`);
const keyFile = args.find(arg => arg.startsWith('--auth-key=file:'))?.slice('--auth-key=file:'.length);
const key = keyFile === undefined ? undefined : readFileSync(keyFile, 'utf8');

const asked = request({ socketPath: socketPath ?? '', path: '/test/command', method: 'POST' }, response => {
  let body = '';
  response.setEncoding('utf8').on('data', (piece: string) => {
    body += piece;
  });
  response.once('end', () => {
    const { exitCode, stderr } = JSON.parse(body) as { exitCode: number; stderr: string };
    process.stderr.write(stderr);
    process.exitCode = exitCode;
  });
});
asked.end(JSON.stringify({ args, key }));
