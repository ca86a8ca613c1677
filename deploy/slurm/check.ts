// Fails if Debian has a newer source than the release at the address in URL was built from. A scheduled workflow runs this.
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setting } from '../package/settings.ts';
import { BuildError, endWithBuildError, run } from '../package/tools.ts';
import { downloadSources } from './sources.ts';

await endWithBuildError(async () => {
  const url = setting(process.env, 'URL', '', /^(https?|file):\/\//, 'the address of a release');
  using work = mkdtempDisposableSync(join(tmpdir(), 'clusteros-sources-'));
  const { version } = downloadSources(work.path);
  const published = run('curl', ['--fail', '--silent', '--show-error', '--location', `${url}/SHA256SUMS`]);
  if (!published.includes(`/clusteros-slurm_${version}_`))
    throw new BuildError(
      `Debian's sources give clusteros-slurm ${version}, which ${url} does not have\nhint: read Debian's changelogs of slurm-wlm and pmix, and make a release`,
    );
  console.log(`clusteros-slurm ${version} is up to date.`);
});
