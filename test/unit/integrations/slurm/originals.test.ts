// Two roles set up SLURM on a machine at the same time.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { confMark } from '../../../../src/host/file-text.ts';
import { keepOriginals } from '../../../../src/integrations/slurm/config/originals.ts';
import { files } from '../../../../src/integrations/slurm/names.ts';
import { MemoryHost } from '../../host/memory-host.ts';

test('the slurm.conf that another role has just written is not moved aside', async () => {
  const host = new MemoryHost();
  const readFile = host.readFile.bind(host);
  host.readFile = async path => {
    const content = await readFile(path);
    if (path === files.slurmConf) host.put(path, confMark);
    return content;
  };
  await keepOriginals(host, undefined);
  assert.deepEqual([...host.files.keys()], [files.slurmConf]);
});
