// Tests how an image's name becomes a digest. The server here asks for a token as Docker Hub does. test/faults/setup/images.rows.ts has
// real registries.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { referenceFrom } from '../../../src/jobs/images/reference.ts';
import { resolveImage } from '../../../src/jobs/images/resolve.ts';
import { temporaryFolder } from '../../harness/temporary-folder.ts';

const digest = (digit: number) => `sha256:${String(digit).repeat(64)}`;

test('names are read as Docker and pyxis read them', () => {
  for (const [name, expected] of Object.entries({
    python: 'docker.io library/python latest',
    'python:3.13': 'docker.io library/python 3.13',
    'docker://pytorch/pytorch:2.9': 'docker.io pytorch/pytorch 2.9',
    'nvcr.io#nvidia/pytorch:25.01-py3': 'nvcr.io nvidia/pytorch 25.01-py3',
    'ada@ghcr.io#lab/train': 'ghcr.io lab/train latest',
    'localhost/box': 'localhost box latest',
    [`atlas:5000/a/b:1@${digest(1)}`]: `atlas:5000 a/b ${digest(1)}`,
  }))
    assert.equal(Object.values(referenceFrom(name)).join(' '), expected);
  for (const name of ['', 'Python', 'a b', 'a/../b', 'box:', 'box@sha256:12', 'https://ghcr.io/box'])
    assert.throws(() => referenceFrom(name), /invalid image name/, name);
});

async function startRegistry(t: TestContext) {
  const registry = { tags: new Map([['1', digest(1)]]), status: 0, address: '' };
  const server = createServer(({ url = '', headers: { authorization = '' } }, response) => {
    const [, name, tag = ''] = /^\/v2\/(.*)\/manifests\/(.*)/.exec(url) ?? [];
    const found = registry.tags.get(tag);
    if (registry.status) response.writeHead(registry.status);
    else if (name === undefined)
      response.write(
        JSON.stringify({ token: authorization === `Basic ${btoa('ada:secret')}` ? 'ada' : 'anybody' }),
      );
    else if (!['Bearer ada', name === 'private' || 'Bearer anybody'].includes(authorization))
      response.writeHead(401, {
        'WWW-Authenticate': `Bearer realm="http://${registry.address}/token",service="hub"`,
      });
    else response.writeHead(found ? 200 : 404, { 'Docker-Content-Digest': found ?? '' });
    response.end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close());
  registry.address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  for (const name of Object.keys(process.env)) if (/^SLURM_|_proxy$/i.test(name)) delete process.env[name];
  process.env.HOME = await temporaryFolder(t);
  const said: string[] = [];
  const resolve = async (name: string) =>
    (await resolveImage(`${registry.address}/${name}`, line => said.push(line))).split('@')[1];
  return { registry, resolve, said };
}

test('a new job gets the present image, and an earlier job or array keeps its own', async t => {
  const { registry, resolve } = await startRegistry(t);
  const inJob = (variables: object) => {
    Object.assign(process.env, variables);
    return resolve('box:1');
  };
  assert.equal(await inJob({ SLURM_JOB_ID: '8', SLURM_ARRAY_JOB_ID: '7' }), digest(1));
  registry.tags.set('1', digest(2));
  assert.equal(await inJob({ SLURM_JOB_ID: '9' }), digest(1));
  assert.equal(await inJob({ SLURM_ARRAY_JOB_ID: '10' }), digest(2));
  assert.equal(await inJob({ SLURM_ARRAY_JOB_ID: '7' }), digest(1));
});

test('only a registry that is down is replaced by its last answer', async t => {
  const { registry, resolve, said } = await startRegistry(t);
  await resolve('box:1');
  registry.status = 503;
  assert.equal(await resolve('box:1'), digest(1));
  assert.match(said.join(), /cannot reach .*503.*the image that you used last/);
  await assert.rejects(resolve('box:2'), /cannot reach .* to look up/);
  registry.status = 404;
  await assert.rejects(resolve('box:1'), /has no image box:1/);
});

test('a private image needs the login that Apptainer has saved', async t => {
  const { registry, resolve } = await startRegistry(t);
  await assert.rejects(resolve('private:1'), /is private, or does not exist/);
  mkdirSync(`${process.env.HOME}/.apptainer`);
  const file = `${process.env.HOME}/.apptainer/docker-config.json`;
  writeFileSync(file, 'secret');
  await assert.rejects(resolve('private:1'), /^Error: cannot read the logins in \S+$/);
  writeFileSync(file, JSON.stringify({ auths: { [registry.address]: { auth: btoa('ada:secret') } } }));
  assert.equal(await resolve('private:1'), digest(1));
});
