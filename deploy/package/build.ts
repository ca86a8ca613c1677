// `make package`: builds Debian packages from this checkout into dist/. Settings come from the environment: ARCH=amd64|arm64, VERSION=1.2.3
// (default: from package.json), RELEASE=1 (smaller packages, takes a minute longer), SOURCE_DATE_EPOCH (default: date of the commit),
// OUT=FOLDER (default: dist).
import { fileURLToPath } from 'node:url';
import { buildPackages } from './packages.ts';
import { packageSettings } from './settings.ts';
import { updateSums } from './sums.ts';
import { endWithBuildError, step } from './tools.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

await endWithBuildError(async () => {
  const settings = packageSettings(root, process.env);
  const { version, architecture, out } = settings;
  console.log(`Building ClusterOS ${version} packages for ${architecture}`);
  const files = await buildPackages(settings);
  await step('SHA256SUMS', () => updateSums(out, files));
  console.log(`Created the packages in ${out}. To install ClusterOS, run "apt-get install ${files[0]}".`);
});
