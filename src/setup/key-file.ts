// Reads the file with public SSH keys that a new user has sent. Pure.
import type { Problem } from '../boot/exit.ts';
import { textFrom } from '../boot/import/files.ts';
import { isPublicKey, keyTypeOf } from '../model/public-key.ts';

/** Converts the public keys that PuTTYgen saves (RFC 4716) to lines of authorized_keys. */
const fromRfc4716 = (text: string) =>
  text.replace(/---- BEGIN SSH2 PUBLIC KEY ----\n(.*?)---- END SSH2 PUBLIC KEY ----/gs, (_, body: string) => {
    const whole = body.replaceAll('\\\n', '');
    const encoded = whole.replace(/^.*:.*$|\s/gm, '');
    return `${keyTypeOf(encoded)} ${encoded} ${/^Comment: "?([^"\n]*)/m.exec(whole)?.[1] ?? ''}`;
  });

/** Returns one line for each key, or what is wrong with the file. Accepts UTF-16. */
export function keysFrom(bytes: Uint8Array, file: string): readonly string[] | Problem {
  const text = textFrom(bytes);
  if (typeof text !== 'string') return text;
  if (text.startsWith('PuTTY-User-Key-File'))
    return { why: 'is a private key of PuTTY', fix: `run "puttygen ${file} -L -o key.pub", and use key.pub` };
  if (text.includes('PRIVATE KEY')) return { why: 'is a private key', fix: `use ${file}.pub` };
  const [, rsa] = /^-----BEGIN (RSA |)PUBLIC KEY/m.exec(text) ?? [];
  if (rsa !== undefined)
    return {
      why: 'is in PEM format',
      fix: `run "ssh-keygen -i -m ${rsa ? 'PEM' : 'PKCS8'} -f ${file} > key.pub", and use key.pub`,
    };
  const lines = fromRfc4716(text)
    .split('\n')
    .map(line => line.trim().replace(/\s+/g, ' '));
  const keys = lines.filter(line => line !== '' && !line.startsWith('#'));
  const wrong = keys.find(line => !isPublicKey(line));
  const fix = 'ask for the file that ends in .pub. It has one line, such as "ssh-ed25519 AAAA... ada@laptop"';
  if (wrong !== undefined)
    return { why: `has an incomplete or invalid key on line ${lines.indexOf(wrong) + 1}`, fix };
  return keys.length === 0 ? { why: 'contains no SSH keys', fix } : keys;
}
