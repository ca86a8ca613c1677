// Creates an SSH public key in the format of ssh-keygen, without a comment: type and key, each preceded by its length (RFC 4253, 6.6).
/** @param byte value of all 32 bytes of the key */
export function publicKey(byte: number): string {
  const fields = [Buffer.from('ssh-ed25519'), Buffer.alloc(32, byte)];
  const blob = Buffer.concat(fields.flatMap(field => [Buffer.from([0, 0, 0, field.length]), field]));
  return `ssh-ed25519 ${blob.toString('base64')}`;
}
