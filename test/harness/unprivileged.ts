/**
 * Put these arguments before a command so that file permissions apply to it, even if root runs the tests. They drop root's capabilities
 * (capabilities(7)) instead of changing the user, because another user cannot read a checkout in /root.
 */
export const unprivileged: readonly string[] =
  process.getuid?.() === 0 ? ['setpriv', '--bounding-set=-all'] : [];
