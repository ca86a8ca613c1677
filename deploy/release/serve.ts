// `make serve`: builds a release of this checkout, and serves it to the machines on this network. README.md describes the settings.
import { spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  createReadStream,
  existsSync,
  globSync,
  lstatSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { join, resolve } from 'node:path';
import { unescape as decoded } from 'node:querystring';
import { pipeline } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { realHost } from '../../src/host/host.ts';
import { hasUfw } from '../../src/integrations/ufw/ufw.ts';
import { installLine } from '../../src/model/install-line.ts';
import { shipped } from '../../src/model/shipped.ts';
import { addressTowards } from '../../src/setup/contact.ts';
import { ownArchitecture } from '../package/architectures.ts';
import { type Environment, setting } from '../package/settings.ts';
import { sumOf } from '../package/sums.ts';
import { BuildError, endWithBuildError, requirePrograms, warn } from '../package/tools.ts';
import { apptainerArchitecture, apptainerReleaseUrl } from './apptainer.ts';
import { debianInputs } from './debian.ts';
import { k3sReleasesUrl } from './packages.ts';
import { createKey } from './signer.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
/** Next to the agent's ports. A researcher's own servers like 8000 and 8080. */
const usualPort = '7490';
const silenceMsMax = 5000;
/** Says from which sources and settings the release in a folder was built. It is not served. */
const stampName = '.built-from';

async function serveSettings(environment: Environment) {
  const own = realHost().addresses();
  // No network has this address (RFC 5737), so it finds the default route.
  const usual = (await addressTowards('192.0.2.1')) ?? (own.length === 1 ? own[0] : '');
  const address = setting(environment, 'ADDRESS', usual ?? '', /^[\w.-]+$/, `one of ${own.join(', ')}`);
  const port = Number(setting(environment, 'PORT', usualPort, /^[1-9]\d{0,4}$/, 'a TCP port'));
  return {
    port,
    url: `http://${address}:${port}`,
    out: resolve(root, environment.OUT || 'dist/served'),
    // Not in build/, because the machines still need this key after "make clean".
    key: resolve(root, environment.SIGNING_KEY || 'release.key'),
  };
}
type Settings = Awaited<ReturnType<typeof serveSettings>>;

/** Changes with everything that goes into the release, except Debian's packages (`askDebian`). */
function fingerprintOf({ url, key }: Settings): string {
  const hash = createHash('sha256')
    .update(`${url} ${process.env.SLURM ?? ''}`)
    .update(readFileSync(key));
  // git would refuse a checkout that belongs to another user than root.
  for (const name of globSync(['{bin,deploy,docs,examples,proto,src}/**', '*.{json,md}'], {
    cwd: root,
  }).sort())
    if (lstatSync(join(root, name), { throwIfNoEntry: false })?.isFile())
      hash.update(`${name}\0`).update(readFileSync(join(root, name)));
  return hash.digest('hex');
}

/** The packages from GitHub that the release lacks, or has only in another version. */
function missingIn(out: string) {
  const { K3S_URL, APPTAINER_URL } = process.env;
  const k3s = {
    ...shipped.k3s[0],
    url: K3S_URL || k3sReleasesUrl,
    loss: '"clusterctl k3s enable" does not work',
  };
  const apptainer = {
    ...shipped.apptainer,
    url: APPTAINER_URL || apptainerReleaseUrl,
    loss: 'jobs cannot use containers',
  };
  const has = (start: string) => globSync(`apt/pool/${start}_*`, { cwd: out }).length > 0;
  return [k3s, ...(ownArchitecture === apptainerArchitecture ? [apptainer] : [])]
    .filter(part => !has(`${part.package}_${part.version}`))
    .map(part => (has(part.package) ? { ...part, loss: 'the release has an older version' } : part));
}

const answers = (url: string) => spawnSync('curl', ['--head', '--max-time', '3', url]).status === 0;

/** The versions that a build would take from Debian; undefined if its servers cannot be asked. */
function askDebian(): string | undefined {
  console.log('Asking Debian for fixes of SLURM, PMIx and restic.');
  try {
    return debianInputs(join(root, 'build/debian-lists'));
  } catch (error) {
    if (!(error instanceof BuildError)) throw error;
    warn('Cannot ask Debian, so the release may lack security fixes:', error.message);
    return undefined;
  }
}

/** Builds a release if the checkout, the settings or Debian's packages have changed, or if a missing download is back. @throws BuildError */
async function update(settings: Settings): Promise<void> {
  const debian = askDebian();
  const stamp = join(settings.out, stampName);
  const [fingerprint, formerDebian] = existsSync(stamp) ? readFileSync(stamp, 'utf8').split('\n') : [];
  if (fingerprint !== fingerprintOf(settings)) return await build(settings, debian);
  const hasDebianChanged = debian !== undefined && debian !== formerDebian;
  if (hasDebianChanged) console.log(`Debian now has ${debian}. The release has ${formerDebian}.`);
  else if (!missingIn(settings.out).some(({ url }) => answers(url))) return;
  // The release of this checkout is still there, and a lab may need it to add a machine.
  await build(settings, debian).catch(error => {
    if (!(error instanceof BuildError)) throw error;
    warn(
      'The build failed, so this serves the former release, which may lack security fixes.',
      'Fix the problem above, and run "make serve" again.',
    );
  });
}

/** Each build has a higher version than the one before it, and a lower one than the release that it leads to. */
function nextVersion(): string {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  return `${version}~${new Date().toISOString().replace(/\D/g, '').slice(0, 14)}`;
}

/** Runs `make release` in a process of its own, which leaves this one free to show that it is still working. @throws BuildError */
async function build(settings: Settings, debian = 'unknown versions'): Promise<void> {
  const { url, out, key } = settings;
  const fingerprint = fingerprintOf(settings);
  console.log('Building a release. The first time, this compiles SLURM, which takes about ten minutes.');
  const SOURCE_DATE_EPOCH = String(Math.floor(Date.now() / 1000));
  const chosen = {
    SOURCE_DATE_EPOCH,
    VERSION: nextVersion(),
    URL: url,
    OUT: out,
    SIGNING_KEY: key,
    ARCH: ownArchitecture,
  };
  const child = spawn(process.execPath, [join(import.meta.dirname, 'build.ts')], {
    env: { ...process.env, ...chosen, IMAGE: '0', RELEASE: '0', FOR_SERVE: '1' },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const startMs = performance.now();
  const report = () =>
    console.log(`still building, after ${Math.round((performance.now() - startMs) / 1000)} s`);
  const timer = setInterval(report, silenceMsMax);
  child.stdout.on('data', () => timer.refresh()).pipe(process.stdout);
  const [code] = await once(child, 'close').finally(() => clearInterval(timer));
  if (code !== 0)
    throw new BuildError('the build failed\nhint: fix the problem above, and run "make serve" again');
  writeFileSync(join(out, stampName), `${fingerprint}\n${debian}`);
}

/** Answers only with files that the release contains, so no path in a request reaches the disk. */
function handlerFor(out: string) {
  const names = globSync('**/*', { cwd: out }).filter(name => statSync(join(out, name)).isFile());
  const files = new Map(names.map(name => [`/${name}`, join(out, name)]));
  return ({ url = '', socket }: IncomingMessage, response: ServerResponse) => {
    const file = files.get(decoded(url));
    const size = file === undefined ? undefined : statSync(file, { throwIfNoEntry: false })?.size;
    if (file === undefined || size === undefined) return void response.writeHead(404).end();
    if (url === '/install.sh') console.log(`${socket.remoteAddress} is installing.`);
    // A client that hangs up is no problem of the server.
    pipeline(createReadStream(file), response.writeHead(200, { 'Content-Length': size }), () => {});
  };
}

await endWithBuildError(async () => {
  requirePrograms({ curl: 'curl', gpg: 'gnupg', 'gpg-agent': 'gnupg' });
  const settings = await serveSettings(process.env);
  const { url, port, out, key } = settings;
  // Take the port first, so that a second "make serve" does not build over the release that the first one serves.
  let handler = (_request: IncomingMessage, response: ServerResponse): void =>
    void response.writeHead(503).end();
  const server = createServer((request, response) => handler(request, response));
  await once(server.listen(port, '0.0.0.0').unref(), 'listening').catch(({ message }) => {
    throw new BuildError(
      `cannot listen on port ${port} (${message})\nhint: stop the other server, or set PORT=`,
    );
  });
  if (!existsSync(key))
    console.log(`Created the signing key ${createKey(key)}. Keep it: the machines trust only this key.`);
  await update(settings);
  for (const { name, url: from, loss } of missingIn(out))
    warn(`Cannot download ${name} from ${from},`, `so ${loss}. The next "make serve" tries again.`);
  if (await hasUfw(realHost()))
    warn(`ufw is on. To let other machines download, run "ufw allow ${port}/tcp".`);
  handler = handlerFor(out);
  server.ref();
  console.log(`
Serving the release at ${url}. Run this command as root on the first machine. Without Tailscale, add --no-tailscale at its end:

${installLine({ url, sha256: await sumOf(join(out, 'install.sh')) }, 'init')}

Press Ctrl-C when all machines have joined. The cluster needs this server only to add machines, Kubernetes or a new version.`);
});
