// The shell line that installs ClusterOS from a release, and the files that name that release on a machine. Pure.

/** The package clusteros-archive-keyring installs these files. */
export const releaseFiles = {
  source: '/etc/apt/sources.list.d/clusteros.sources',
  keyring: '/usr/share/keyrings/clusteros-archive-keyring.gpg',
  scriptSum: '/usr/share/clusteros-archive-keyring/install.sha256',
  /** The lines of sources.list(5) for the sources from which the release was built, and their keys. */
  debianSources: '/etc/apt/clusteros-debian.list',
  debianKeys: '/usr/share/clusteros-archive-keyring/debian-keys.asc',
};

export interface InstallScript {
  /** The address of the release. */
  readonly url: string;
  /** Of install.sh, in hexadecimal. */
  readonly sha256?: string | undefined;
}

/**
 * With a checksum, the line runs the script only if it is unchanged. The script has the keys that verify everything else.
 * @param variables such as `NAME=value `, for the script's environment
 */
export function installLine({ url, sha256 }: InstallScript, verb: string, variables = ''): string {
  if (sha256 === undefined) return `curl -fsSL ${url}/install.sh | ${variables}sh -s ${verb}`;
  const check = `echo "${sha256}  $f" | sha256sum --quiet -c`;
  return `f=$(mktemp) && curl -fsSL ${url}/install.sh >$f && ${check} && ${variables}sh $f ${verb}`;
}

/** Whether anybody on the network could change a download from this address. */
export const needsChecksum = (url: string): boolean => !url.startsWith('https:');
