// Gives a machine its own GlusterFS certificate back.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ensureCertificate, restoreCertificate } from '../../../src/integrations/gluster/certificate.ts';
import { files } from '../../../src/integrations/gluster/names.ts';
import { MemoryHost } from './memory-host.ts';
import { clusterView, viewNode } from './views.ts';

const self = viewNode({ id: 'a' });
const view = clusterView({ self, nodes: [self], secret: () => Buffer.alloc(32, 1) });
const paths = [files.key, files.certificate, files.authority];

function machine(): MemoryHost {
  const host = new MemoryHost();
  host.programs.set('systemctl', () => ({}));
  return host;
}

test("an interrupted clean-up does not delete the machine's own key", async () => {
  const host = machine();
  for (const path of paths) host.put(path, `own ${path}`);
  await ensureCertificate(host, view);
  await host.rename(`${files.key}.before-clusteros`, files.key);
  await restoreCertificate(host);
  for (const path of paths) assert.equal(host.text(path), `own ${path}`);
});

test("the cluster's key is deleted", async () => {
  const host = machine();
  await ensureCertificate(host, view);
  assert.ok(paths.every(path => host.files.has(path)));
  await restoreCertificate(host);
  assert.ok(paths.every(path => !host.files.has(path)));
});
