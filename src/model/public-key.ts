// Recognises a complete public SSH key. sshd silently skips any other line. Pure.

/** The number of fields in a key of each type, including the type. */
const fieldCounts: Readonly<Record<string, number>> = {
  'ssh-ed25519': 2,
  'ssh-rsa': 3,
  'ecdsa-sha2-nistp256': 3,
  'ecdsa-sha2-nistp384': 3,
  'ecdsa-sha2-nistp521': 3,
  'sk-ssh-ed25519@openssh.com': 3,
  'sk-ecdsa-sha2-nistp256@openssh.com': 4,
};
export const keyTypes = Object.keys(fieldCounts);

/** Returns the type of a key in base64; undefined if the key is incomplete. */
export function keyTypeOf(encoded: string): string | undefined {
  const blob = Buffer.from(encoded, 'base64');
  // Like sshd, reject a key that is missing its trailing "=" padding. The padding is easily lost when a key is copied.
  if (blob.toString('base64') !== encoded) return undefined;
  // The blob consists of length-prefixed fields, starting with the type (RFC 4253, section 6.6).
  const fields: string[] = [];
  let at = 0;
  while (at + 4 <= blob.length) {
    const start = at + 4;
    at = start + blob.readUInt32BE(at);
    fields.push(blob.toString('latin1', start, at));
  }
  const [type = ''] = fields;
  return at === blob.length && fields.length === fieldCounts[type] ? type : undefined;
}

/** Whether a line has the form TYPE KEY COMMENT, with a complete key. */
export function isPublicKey(line: string): boolean {
  const [type, encoded = ''] = line.split(' ');
  return keyTypeOf(encoded) === type;
}
