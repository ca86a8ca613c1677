// A file name is bytes, and need not be UTF-8. A raw path has one character for each byte, so it survives strings and JSON.

export const rawOf = (path: string) => Buffer.from(path).toString('latin1');
export const bytesOf = (raw: string) => Buffer.from(raw, 'latin1');

/** The well-formed sequences of UTF-8 beyond ASCII (RFC 3629, section 4), or else one byte. */
export const utf8Sequence =
  /[\xC2-\xDF][\x80-\xBF]|(?:\xE0[\xA0-\xBF]|[\xE1-\xEC\xEE\xEF][\x80-\xBF]|\xED[\x80-\x9F])[\x80-\xBF]|(?:\xF0[\x90-\xBF]|[\xF1-\xF3][\x80-\xBF]|\xF4[\x80-\x8F])[\x80-\xBF]{2}|[\x80-\xFF]/g;

/** The API and the log carry only UTF-8. In their paths, each other byte is a private-use character: this one plus the byte. */
const escapeBase = 0x10_fe00;
const escapes = /[\u{10FE80}-\u{10FEFF}]/gu;

/** Returns a raw path as the API takes it. A path in UTF-8 stays as it is, unless it could be mistaken for one that is not. */
export const escapedPath = (raw: string) =>
  raw.replace(utf8Sequence, bytes => {
    const text = bytesOf(bytes).toString();
    if (text !== '\uFFFD' && text.search(escapes) < 0) return text;
    return String.fromCodePoint(
      ...bytesOf(bytes)
        .values()
        .map(byte => escapeBase + byte),
    );
  });

/** The reverse of {@link escapedPath}. */
export const unescapedPath = (path: string) =>
  path.replace(/\P{ASCII}/gu, each =>
    each.search(escapes) < 0 ? rawOf(each) : String.fromCharCode((each.codePointAt(0) ?? 0) - escapeBase),
  );

/** A path of the API, for people. */
export const shownPath = (path: string) => bytesOf(unescapedPath(path)).toString();
