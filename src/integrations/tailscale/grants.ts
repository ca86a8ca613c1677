// Writes the rules that a cluster needs in a tailnet whose policy does not allow everything (tailscale.com/kb/1324/grants). Pure.

/**
 * Returns the entries for the list `grants` of the policy, one per line.
 * @param machines tags and tailnet addresses
 * @param ports what people use on them, such as `22` or `30000-32767`
 */
export function grantsFor(machines: readonly string[], ports: readonly (string | number)[] = []): string[] {
  const ofPeople = { src: ['autogroup:member'], dst: machines, ip: ports.map(each => `tcp:${each}`) };
  // srun, MPI and NCCL use any port.
  const between = { src: machines, dst: machines, ip: ['*'] };
  return [between, ...(ports.length > 0 ? [ofPeople] : [])].map(each => JSON.stringify(each));
}

/** Returns the entry that lets these people reach the ports of their own jobs. Each machine's firewall keeps them from those of others. */
export function grantsForJobs(machines: readonly string[], logins: readonly string[]): string[] {
  // In headscale's policy, a plain name ends with @.
  const src = logins.map(login => (login.includes('@') ? login : `${login}@`));
  return src.length === 0 ? [] : [JSON.stringify({ src, dst: machines, ip: ['tcp:1024-65535'] })];
}
