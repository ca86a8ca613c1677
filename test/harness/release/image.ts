// The image that a lab downloads.
import { must } from '../command.ts';
import { buildTools, tailscalePackage } from '../tailnet/tools.ts';
import type { Site } from './site.ts';

/** Builds release 0.3.0 on `site`, and unpacks its image. Returns the path of that, and the output of the build. */
export function releaseImage(site: Site, settings: Readonly<Record<string, string>> = {}) {
  buildTools();
  site.publish('tailscale/debian', [tailscalePackage]);
  const TAILSCALE_URL = `file://${site.folder}/tailscale`;
  const output = site.release({ VERSION: '0.3.0', IMAGE: '1', TAILSCALE_URL, ...settings });
  must('sh', ['-c', 'pigz -dc release/*.raw.gz >image'], { cwd: site.folder, timeoutMs: 1_800_000 });
  return { image: `${site.folder}/image`, output };
}
