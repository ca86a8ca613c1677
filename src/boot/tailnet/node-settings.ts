// Reads the agent's settings file, /etc/clusteros/node.yaml, and returns the few settings that the boot programs need. Ignores invalid
// settings because the agent reports them.
import { dottedSettings, yamlValue } from '../../api/yaml-value.ts';
import { textOrEmpty } from '../../host/file-text.ts';
import type { Host } from '../../host/host.ts';

export const nodeSettingsFile = '/etc/clusteros/node.yaml';

export interface NodeSettings {
  /** Empty if not set. */
  readonly name: string;
  readonly dataDir: string;
  /** False if node.yaml disables the tailnet. In that case, no program signs in to the tailnet or waits for it. */
  readonly hasTailnet: boolean;
}

/** @param say receives a warning if the file is not valid YAML */
export async function nodeSettings(
  host: Host,
  say: (line: string) => void,
  file: string = nodeSettingsFile,
): Promise<NodeSettings> {
  let settings: unknown;
  try {
    settings = yamlValue(await textOrEmpty(host, file));
  } catch {
    say(`${file} is not valid YAML and will be ignored; run "node-agent info" to see the error`);
  }
  const {
    name,
    dataDir,
    'integrations.tailscale.enabled': tailnet,
  } = Object.fromEntries(dottedSettings(settings));
  return {
    name: typeof name === 'string' ? name : '',
    dataDir: typeof dataDir === 'string' ? dataDir : '/var/lib/clusteros',
    hasTailnet: tailnet !== false,
  };
}
