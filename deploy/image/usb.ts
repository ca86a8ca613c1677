// `make usb`: copies the disk image from `make image` to dist/cluster-os-usb.img and adds the files from SETTINGS=FOLDER and WITH_KEY=1 to
// its settings partition. Builds the disk image only if it does not exist, so creating a stick usually takes only seconds.
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, rmSync, statSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { workFolder } from '../package/folders.ts';
import { updateSums } from '../package/sums.ts';
import { BuildError, endWithBuildError, requirePrograms, run, sizeOf, step, warn } from '../package/tools.ts';
import { imageNameOf, usbNameOf } from './layout.ts';
import { programTimeoutMs } from './limits.ts';
import { putSettings } from './settings-partition.ts';
import { type UsbSettings, usbSettings } from './usb-settings.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

await endWithBuildError(async () => {
  // Check the settings first, because the build takes minutes.
  const settings = await usbSettings(root, process.env);
  const { architecture, out, files, secrets } = settings;
  const [imageName, usbName] = [imageNameOf(architecture), usbNameOf(architecture)];
  if (secrets.length > 0) saySecrets(usbName, secrets);
  const packed = join(out, `${imageName}.raw.gz`);
  const raw = join(out, `${imageName}.raw`);
  requirePrograms({ mcopy: 'mtools', ...(existsSync(raw) ? {} : { pigz: 'pigz' }) });
  if (!existsSync(raw) && !existsSync(packed)) {
    console.log(
      `${imageName}.raw does not exist in ${out} yet. Building it first, which takes a few minutes.`,
    );
    makeImage();
  }
  const image = existsSync(raw) ? raw : packed;
  const isPrivate = (statSync(image).mode & 0o077) === 0;
  const work = workFolder(join(root, 'build/cluster-os-image'));
  const stick = join(work, usbName);
  try {
    await step(
      [usbName, ...files.keys()].join(', '),
      () => makeStick(image, stick, settings, isPrivate),
      () => sizeOf(stick),
    );
    mkdirSync(out, { recursive: true });
    run('mv', ['--force', '--target-directory', out, stick], { timeoutMs: programTimeoutMs });
  } finally {
    // Delete an incomplete stick image, because it may contain a key.
    rmSync(work, { recursive: true });
  }
  await updateSums(out, [join(out, usbName)]);
  const file = relative(process.cwd(), join(out, usbName));
  console.log(
    `Created ${usbName} in ${out} from ${basename(image)}. To write it to a stick, run "deploy/image/write-usb --image ${file} /dev/sdX".`,
  );
  if (secrets.length > 0) saySecrets(usbName, secrets);
  if (isPrivate)
    warn(
      `${basename(image)} contains the cluster key, because it was built with WITH_KEY=1.`,
      `${usbName} now contains the key too, and the machine does not wipe it.`,
      'To build an image without the key, run "make image".',
    );
});

/**
 * Builds the image without the cluster key. The key belongs on the settings partition, where it is wiped after import.
 */
function makeImage(): void {
  const env = { ...process.env, WITH_KEY: '', FORMATS: 'raw' };
  const { status } = spawnSync(process.execPath, [join(root, 'deploy/image/build.ts')], {
    env,
    stdio: 'inherit',
  });
  if (status !== 0)
    throw new BuildError(
      `cannot build the image for the stick: "make image" failed with exit code ${status}`,
    );
}

function makeStick(image: string, stick: string, { files, secrets }: UsbSettings, isPrivate: boolean): void {
  const options = { timeoutMs: programTimeoutMs };
  if (image.endsWith('.gz'))
    run('sh', ['-c', 'umask 077; exec pigz --decompress --stdout -- "$0" > "$1"', image, stick], options);
  else run('cp', ['--sparse=always', '--reflink=auto', '--', image, stick], options);
  chmodSync(stick, isPrivate || secrets.length > 0 ? 0o600 : 0o644);
  putSettings(stick, files);
}

function saySecrets(usbName: string, names: readonly string[]): void {
  warn(
    `${usbName} contains secrets: ${names.join(', ')}. Any computer can read them until a machine`,
    'has booted from the stick. Never publish the file, and keep the stick safe.',
  );
}
